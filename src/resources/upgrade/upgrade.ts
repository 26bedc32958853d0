import * as z from "zod";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { replayService } from "../../simulation/from-report.ts";
import type { Action, Finding, ResourceType } from "../contract.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { MINUTE, type Phase, UPGRADE_ACTIONS } from "./actions.ts";
import { healthChecks, isServiceUnhealthy } from "./current-health.ts";
import type { Runtime, ServiceStatus } from "./runtimes/contract.ts";
import { runtimeOf } from "./runtimes/index.ts";
import { UPGRADE_DOCS } from "./upgrade-docs.ts";
import { ACTION_NAMES, GLANCE_MS, UNSEEN, type UpgradeRecord } from "./upgrade-record.ts";

/** A new version of a running service, in place (DESIGN §3.5): eight actions, each with its time-out and its way back. */
export const upgrade: ResourceType<UpgradeRecord> = {
  type: "upgrade",
  appliesOnce: true,
  replay: replayService,
  summary: "A new version of a running service, or new configs for the version that runs.",
  query: "checksums of program and configs, the state of the service, and the version of the running process",
  docs: UPGRADE_DOCS,
  // Made from a parcel and a profile, never read from a role's manifest.
  schema: z.custom<UpgradeRecord>(() => false),
  problems: () => [],
  needs: ({ program, kept }) => ({ paths: [program, ...kept] }),
  claims: (record) => runtimeOf(record.runtime).claims(record),
  stands: () => true,
  removal: () => null,
  queries: (record) => {
    const own = runtimeOf(record.runtime).queries(record);
    return { ...own, checks: [...own.checks, ...healthChecks(record)] };
  },
  observe: ({ record }, facts) => {
    const { version, differs, obstacle } = statusOf(record, facts);
    return { version, differs: obstacle === null ? differs : [obstacle] };
  },
  compare: ({ record }, facts) => compare(record, facts),
  actions: ({ record }, { verb }, facts) => {
    const actions = actionsOf(runtimeOf(record.runtime), record, facts);
    // Nothing is done to the service, and all of it can still be taken back.
    return verb === "run" ? actions.map((one) => (one.name === WATCH ? one : { ...one, operations: [] })) : actions;
  },
  presupposes: (record) => runtimeOf(record.runtime).presupposes(record),
  interrupts: ({ verb }) => (verb === "upgrade" ? "restart" : null),
  forVisit: (record, { undoes, isCanary, overwritesEdits = false }) => {
    // Nobody waits a second time for what ran there before.
    const waitMs = undoes ? GLANCE_MS : record.health.waitMs * (isCanary ? 2 : 1);
    return { ...record, overwritesEdits, direction: undoes ? "back" : "forward", health: { ...record.health, waitMs } };
  },
  evidence: ({ record }, facts) => {
    const { version, notes = [] } = statusOf(record, facts);
    return [version === null ? `${record.program} is the declared one` : `runs ${version}`, ...notes].join("; ");
  },
};

function statusOf(record: UpgradeRecord, facts: NodeFacts): ServiceStatus {
  return runtimeOf(record.runtime).status(record, facts);
}

function compare(record: UpgradeRecord, facts: NodeFacts): Finding | null {
  const { obstacle, differs, version, notes = [] } = statusOf(record, facts);
  const reason = notes.length === 0 ? {} : { reason: notes.join("; ") };
  if (obstacle !== null) return { ...unsatisfiable(obstacle), params: { version, ...reason } };
  if (differs.length === 0)
    return record.direction === "forward" && isServiceUnhealthy(record, facts) ? unsatisfiable("unhealthy") : null;
  if (differs.every((reason) => reason === UNSEEN))
    return { verb: "run", severity: "drift", reasons: differs, params: { version } };
  const to = record.direction === "back" ? "the version before" : record.version;
  const [service = ""] = runtimeOf(record.runtime).claims(record);
  const params = {
    ...{ from: version, to, program: record.program, service: service.slice(service.indexOf(":") + 1) },
    ...reason,
  };
  return { verb: "upgrade", severity: "drift", reasons: differs, params };
}

const WATCH = "watch_health";

/** The same for every runtime; a test adds one of its own. */
export function actionsOf(runtime: Runtime, own: UpgradeRecord, facts: NodeFacts): readonly Action[] {
  const actions = ACTION_NAMES.map((name): Action => {
    const { phase, timeoutMs, operations, undo } = UPGRADE_ACTIONS[name];
    return {
      ...{ name, phase },
      operations: operations(runtime, own),
      // A profile only ever gives more time: a service that is still flushing must not be cut short.
      timeoutMs: Math.max(own.timeouts[name] ?? 0, timeoutMs(runtime, own, facts)),
      undo: undo(runtime, own),
    };
  });
  const watch: Action = {
    ...{ name: WATCH, phase: "VERIFYING" satisfies Phase },
    operations: runtime.watch(own),
    timeoutMs: own.health.waitMs + 2 * MINUTE,
    undo: [],
  };
  return [...actions, watch];
}
