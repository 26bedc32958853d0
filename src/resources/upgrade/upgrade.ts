import * as z from "zod";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { replayService } from "../../simulation/from-report.ts";
import type { NodeResources } from "../capabilities/managed-service.ts";
import type { Action, ResourceFinding } from "../contract.ts";
import type { PathWrite } from "../path-write.ts";
import type { ResourceType } from "../resource-type.ts";
import {
  dependentValidations,
  serverValidationsOf,
  validationsOfDependents,
  validationsOfServer,
  withServerValidations,
} from "../systemd-unit/unit-validations.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { MINUTE, UPGRADE_ACTIONS, type UpgradePhase } from "./actions.ts";
import { healthQueries, isServiceUnhealthy } from "./current-health.ts";
import { actionsBeforeFirstStart, compareBeforeFirstStart } from "./first-start.ts";
import { reinstallOfPrevious } from "./lost-backup.ts";
import type { ServiceRuntime, ServiceStatus } from "./runtimes/contract.ts";
import { runtimeOf } from "./runtimes/index.ts";
import { UPGRADE_DOCS } from "./upgrade-docs.ts";
import { HEALTH_UNKNOWN, ROLLBACK_HEALTH_WAIT_MS, UPGRADE_ACTION_NAMES, type UpgradeSpec } from "./upgrade-spec.ts";

/**
 * The `upgrade` resource type, which replaces a running service in place through eight actions, each with a timeout and
 * a rollback.
 */
export const upgrade: ResourceType<UpgradeSpec> = {
  type: "upgrade",
  summary: "A new version of a running service, or new configs for the version that runs.",
  query: "checksums of program and configs, the state of the service, and the version of the running process",
  docs: UPGRADE_DOCS,
  // This type is generated from a parcel and a profile, and cannot be declared in a role.
  schema: z.custom<UpgradeSpec>(() => false),
  shownKeys: ["version"],
  problems: () => [],
  needs: ({ program, kept }) => ({ paths: [program, ...kept] }),
  assets: (spec) => (spec.direction === "install" ? [] : runtimeOf(spec.runtime).assets(spec)),
  stands: () => true,
  removal: () => null,
  writes: ({ spec }) => {
    const source = spec.artifacts.map(({ url, sha256 }) => `${url} sha256:${sha256}`).join(" or ");
    const program: PathWrite = { path: spec.program, effect: { kind: "fetched", source, isTree: false } };
    const configs = spec.configs.map(
      ({ path, content }): PathWrite => ({ path, effect: { kind: "content", content } }),
    );
    return runtimeOf(spec.runtime).assets(spec).includes(`path:${spec.program}`) ? [program, ...configs] : configs;
  },
  queries: (spec) => {
    const own = runtimeOf(spec.runtime).queries(spec);
    return { ...own, checks: [...own.checks, ...healthQueries(spec)] };
  },
  observe: ({ spec }, facts) => {
    const { version, differs, obstacle } = statusOf(spec, facts);
    return { version, differs: obstacle === null ? differs : [obstacle] };
  },
  compare: ({ spec }, facts, { everyResource = [] }) =>
    spec.direction === "install" ? compareBeforeFirstStart(spec, facts) : compare(spec, facts, everyResource),
  actions: ({ spec }, finding, facts) => {
    const { verb, reasons } = finding;
    if (spec.direction === "install") return actionsBeforeFirstStart(spec, facts);

    // An attempt whose health is unknown continues in the directory in which it began.
    const own = {
      ...spec,
      isRepair: spec.isRepair === true && spec.direction === "forward" && !reasons.includes(HEALTH_UNKNOWN),
    };
    const actions = buildUpgradeActions(runtimeOf(spec.runtime), reinstallOfPrevious(own, facts) ?? own, facts);
    // Only the health check runs. The other actions are kept without operations, so that a rollback can still undo
    // them.
    if (verb === "run")
      return actions.map((action) => (action.name === WATCH ? action : { ...action, operations: [] }));

    const validations = dependentValidations(serverValidationsOf(finding));
    return actions.map((action) =>
      action.name === "verify_artifact" ? { ...action, operations: [...action.operations, ...validations] } : action,
    );
  },
  describe: ({ version }, { verb }) => (verb === "install" ? `${version}, before the first start` : ""),
  parcel: {
    profile: ({ profile }) => profile,
    presupposes: (spec) =>
      spec.direction === "install" ? { units: [], files: [] } : runtimeOf(spec.runtime).presupposes(spec),
    forVisit: (spec, { undoes, isCanary, overwritesEdits = false, isRepair = false }) => {
      if (spec.direction === "install") return spec;

      // A rollback restores a version that already ran, so a short health wait is enough.
      const waitMs = undoes ? ROLLBACK_HEALTH_WAIT_MS : spec.health.waitMs * (isCanary ? 2 : 1);
      return {
        ...spec,
        overwritesEdits,
        isRepair,
        direction: undoes ? "back" : "forward",
        health: { ...spec.health, waitMs },
      };
    },
    evidence: ({ spec }, facts) => {
      const { version, notes = [] } = statusOf(spec, facts);
      if (spec.direction === "install") return `${spec.program} was installed with its role`;
      return [version === null ? `${spec.program} is the declared one` : `runs ${version}`, ...notes].join("; ");
    },
  },
  simulation: { replay: replayService },
  disruption: { interrupts: ({ verb }) => (verb === "upgrade" ? "restart" : null) },
};

function statusOf(spec: UpgradeSpec, facts: NodeFacts): ServiceStatus {
  return runtimeOf(spec.runtime).status(spec, facts);
}

function compare(spec: UpgradeSpec, facts: NodeFacts, resources: NodeResources): ResourceFinding | null {
  const { obstacle, differs, version, isCrashing = false, notes = [] } = statusOf(spec, facts);
  const reason = notes.length === 0 ? {} : { reason: notes.join("; ") };
  if (obstacle !== null) return { ...unsatisfiableFinding(obstacle), params: { version, ...reason } };

  const isUnhealthy = spec.direction === "forward" && (isCrashing || isServiceUnhealthy(spec, facts));
  if (differs.length === 0) return isUnhealthy ? unsatisfiableFinding("unhealthy") : null;
  if (differs.every((reason) => reason === HEALTH_UNKNOWN))
    return { verb: "run", severity: "drift", reasons: differs, params: { version } };

  const to = spec.direction === "back" ? (spec.previous?.version ?? "the version before") : spec.version;
  const [service = ""] = runtimeOf(spec.runtime).assets(spec);
  const params = {
    from: version,
    to,
    program: spec.program,
    service: service.slice(service.indexOf(":") + 1),
    ...(spec.artifacts.length === 0 && { configs_only: true }),
    ...reason,
  };

  // A proxy that stops for the upgrade would not start again with files that it refuses, and neither in the rollback.
  // If the upgrade replaces its own files, the present ones say nothing.
  const validations = runtimeOf(spec.runtime)
    .presupposes(spec)
    .units.flatMap((unit) => [
      ...(spec.configs.length === 0 ? validationsOfServer(unit, resources, facts) : []),
      ...validationsOfDependents(unit, resources, facts),
    ]);
  return withServerValidations({ verb: "upgrade", severity: "drift", reasons: differs, params }, validations);
}

const WATCH = "watch_health";

/** Builds the actions of an upgrade for a runtime. It is exported so that tests can supply their own runtime. */
export function buildUpgradeActions(runtime: ServiceRuntime, own: UpgradeSpec, facts: NodeFacts): readonly Action[] {
  const actions = UPGRADE_ACTION_NAMES.map((name): Action => {
    const { phase, timeoutMs, operations, undo } = UPGRADE_ACTIONS[name];
    const usual = timeoutMs(runtime, own, facts);
    return {
      name,
      phase,
      operations: operations(runtime, own),
      // From the stop on, a profile can only extend a timeout, because a service that is flushing data must not be killed.
      timeoutMs: phase === "PREPARING" ? (own.timeouts[name] ?? usual) : Math.max(own.timeouts[name] ?? 0, usual),
      undo: undo(runtime, own),
    };
  });

  const watch: Action = {
    name: WATCH,
    phase: "VERIFYING" satisfies UpgradePhase,
    operations: runtime.watch(own),
    timeoutMs: own.health.waitMs + 2 * MINUTE,
    undo: [],
  };
  return [...actions, watch];
}
