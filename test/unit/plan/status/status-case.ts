import { z } from "zod";
import type { Node } from "../../../../src/desired/desired-state.ts";
import type { Marker } from "../../../../src/model/observed/marker.ts";
import type { Heartbeat } from "../../../../src/model/observed/node-record.ts";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { foldRollout } from "../../../../src/plan/rollout/fold-rollout.ts";
import { findPausedOrCancelledRollout } from "../../../../src/plan/rollout/holder.ts";
import type { Rollout } from "../../../../src/plan/rollout/rollout.ts";
import { drainCause } from "../../../../src/plan/status/drain-cause.ts";
import { openVisitsOf } from "../../../../src/plan/status/open-visits.ts";
import type { StatusContext } from "../../../../src/plan/status/status.ts";
import { readDrainRecords } from "../../../../src/plan/waves/drain-record.ts";
import type { Unit } from "../../../../src/units/contract.ts";
import { digestOf, heartbeat, item, MACHINE, marker, NO_RECORD, report } from "../../../support/plan/recorded.ts";
import { begin, created, fail, logOf, signal, succeed, wave } from "../../../support/plan/rollout/rollout-log.ts";

const NODE: Node = {
  name: "web-01",
  class: "server",
  os: "linux",
  address: "192.0.2.1",
  port: 22,
  user: "deploy",
  become: "sudo",
  transport: "ssh2",
  jump: null,
  aliases: [],
  roles: ["edge"],
  profiles: [],
  labels: {},
  vars: {},
  machineId: null,
  agents: [],
  declines: [],
  claims: [],
  adopt: null,
  down: null,
};

const over = z.record(z.string(), z.unknown());

/**
 * A case in test/fixtures/cases/status/*.yaml: what is known about `role:edge` on web-01, and the expected board cell.
 */
export const statusCase = z.strictObject({
  name: z.string(),
  provable: z.boolean().default(true),
  repeats: z.boolean().default(true),
  enforced: z.boolean().default(true),
  by_hand: z.string().optional(),
  refusal: z.strictObject({ detail: z.string(), hint: z.string() }).optional(),
  heal: z.boolean().default(false),
  release: z.boolean().default(false),
  node: over.default({}),
  /** Omit this for a node that has no marker. */
  marker: over.optional(),
  /** Use null for a node that has no report. */
  report: z
    .strictObject({
      machine_id: z.string().nullable().optional(),
      digests: z.record(z.string(), z.string()).optional(),
      /** The id of the marker that the report was compared with. It defaults to the current marker. */
      against: z.string().optional(),
      items: z
        .array(
          z.strictObject({
            id: z.string(),
            role: z.string().optional(),
            severity: z.string().optional(),
            reasons: z.array(z.string()).optional(),
            params: z.record(z.string(), z.unknown()).optional(),
            at: z.string().optional(),
          }),
        )
        .default([]),
    })
    .nullable()
    .prefault({}),
  heartbeat: over.nullable().default({}),
  /**
   * The events in the rollout's log, such as `begin web-01` or `pause`. The rollout has three waves of one node each.
   */
  log: z.array(z.string()).optional(),
  /** Secrets that the last run did not have. */
  missing: z.array(z.string()).default([]),
  /** The node name under which the machine has since been visited. */
  visited_as: z.string().optional(),
  /** The expected fields of the cell. */
  cell: over,
});
export type StatusCase = z.output<typeof statusCase>;

type UnitCase = Pick<StatusCase, "provable" | "repeats" | "enforced" | "release" | "by_hand" | "refusal">;

export function unitOf({ provable, repeats = true, enforced, release, by_hand, refusal }: UnitCase): Unit {
  const isCommand = !provable || !repeats || Boolean(by_hand) || Boolean(refusal);
  const command = {
    kind: "command",
    provable,
    mustFailFirst: false,
    byHand: by_hand ?? null,
    refusal: refusal ? { detail: refusal.detail, advice: [{ do: "run", command: refusal.hint }] } : null,
    startsByHand: false,
    escapes: [],
    supersedes: [],
  } as const;
  return {
    ...(isCommand ? command : { kind: "role" }),
    rollback: null,
    notes: [],
    onFailure: "print",
    reboot: "never",
    confirmWaitMs: 180_000,
    id: "role:edge",
    title: "Edge.",
    version: 3,
    digest: digestOf("2"),
    spec: digestOf("3"),
    secrets: [],
    enforced,
    risk: "risky",
    strategy: "waves",
    policy: { canary: null, concurrent: false, failureThreshold: 0.2 },
    pace: { parallel: 10, interrupts: false, hours: null },
    targets: [
      { node: "web-01", action: release ? "release" : "converge", digest: digestOf("1"), class: "server", os: "linux" },
    ],
    requires: [],
  };
}

export function contextOf(given: StatusCase): StatusContext {
  const digits = spelled(given.node);
  const markers =
    given.marker === undefined ? [] : [markerOf({ visited_as: given.visited_as ?? null, ...given.marker })];
  const beat = given.heartbeat === null ? [] : [["web-01", heartbeat(given.heartbeat as Partial<Heartbeat>)] as const];
  const seen = reportOf(given.report);
  const rollout = given.log === undefined ? null : rolloutOf(given.log);
  const nodes = new Map([["web-01", { ...NODE, ...digits } as Node]]);
  const observedState = {
    ...NO_RECORD,
    states: new Map([["web-01", { v: 8 as const, node: "web-01", machine_id: MACHINE, markers }]]),
    reports: new Map(seen === null ? [] : [["web-01", seen]]),
    heartbeats: new Map(beat),
  };
  return {
    nodes,
    observedState,
    rollout,
    open: openVisitsOf(rollout, { nodes, observedState }),
    held: findPausedOrCancelledRollout(rollout === null ? [] : [rollout]),
    damage: null,
    missing: given.missing,
    ignores: () => undefined,
    contested: new Set(),
    drained: readDrainRecords(observedState.states.get("web-01")?.markers ?? []).map((record) =>
      drainCause({ ...record, node: "web-01", servedRole: record.role, idleHosts: [] }, observedState, {
        isCorrected: false,
        unblock: undefined,
      }),
    ),
    brokenBy: new Map(),
    now: new Date("2026-11-30T10:00:00Z"),
    staleMs: 24 * 3_600_000,
    heal: given.heal,
    generation: 42,
  };
}

function markerOf({ proved, ...over }: Record<string, unknown>): Marker {
  const own = spelled(over) as Partial<Marker>;
  return proved === null ? marker({ ...own, proved }) : marker(own, spelled(proved ?? {}));
}

function reportOf(given: StatusCase["report"]) {
  if (given === null) return null;
  const items = given.items.map(({ id, role, severity, at, reasons, params }) =>
    item({
      resource: { type: id.split(":")[0], id },
      ...(role === undefined ? {} : { role }),
      ...(severity === undefined ? {} : { severity: severity as "warn" }),
      ...(at === undefined ? {} : { discovered_at: at }),
      ...(reasons === undefined ? {} : { action_to_apply: { verb: "write" as const, params: { reasons, ...params } } }),
    }),
  );
  const { machine_id, digests } = spelled(given) as { machine_id?: string | null; digests?: Record<string, string> };
  const spelledDigests = digests === undefined ? {} : { digests: spelled(digests) as Record<string, string> };
  const against = given.against === undefined ? {} : { against: { "role:edge": given.against } };
  return report({ items, ...(machine_id === undefined ? {} : { machine_id }), ...spelledDigests, ...against });
}

const WORDS: Readonly<Record<string, (node: string) => RolloutEventBody>> = {
  wave: (number) => wave(Number(number)),
  begin,
  succeed,
  fail: (node) => fail(node, "not-converged"),
  doubt: (node) => fail(node, "inconclusive"),
  lose: (node) => fail(node, "unknown"),
  pause: () => signal("pause"),
  cancel: () => signal("cancel"),
  retry: () => signal("retry"),
  restart: () => ({ event: "start-requested", reason: null }),
  supersede: () => ({ event: "superseded", by: "role:edge@999999999999" }),
};

function rolloutOf(words: readonly string[]): Rollout {
  const waves = [["db-01"], ["db-02"], ["web-01"]];
  const targets = waves.flat().map((node) => ({ node, action: "converge" as const, digest: digestOf("1") }));
  const bodies = words.map((text) => {
    const [word = "", node = ""] = text.split(" ");
    const body = WORDS[word]?.(node);
    if (body === undefined) throw new Error(`no event is called ${word}`);
    return body;
  });
  const rollout = foldRollout(logOf([created(waves, { digest: digestOf("2"), targets }), ...bodies]));
  if (rollout === null) throw new Error("it begins no rollout");
  return rollout;
}

/** Expands each single hex digit to a whole digest. */
function spelled(given: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(given).map(([key, value]) => [
      key,
      typeof value === "string" && /^[0-9a-f]$/.test(value) ? digestOf(value) : value,
    ]),
  );
}
