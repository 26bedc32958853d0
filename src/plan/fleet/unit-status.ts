import type { DesiredState } from "../../desired/desired-state.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import { parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import type { Cell, PendingReason } from "../status/cell.ts";
import { missingSecretsText } from "../status/missing-secrets.ts";
import type { FleetPlan, UnitNext, UnitPlan, UnitStage } from "./fleet-plan.ts";
import { planFleet } from "./planner.ts";

/** How a unit stands and what to do next. Whoever tells people of a unit prints this value and adds no words of its own. */
export interface UnitStatus {
  readonly standing: UnitStatusCode;
  /** One line: why, and which nodes; may be empty. */
  readonly detail: string;
  /** The command that moves it on, or two joined by ", or "; empty where none is needed or none helps. */
  readonly hint: string;
}

type Pending = Extract<Cell, { state: "pending" }>;

/** How all units stand now. Who did not answer is taken to stay silent: a run that would only meet silence is no progress. */
export function currentPlan(state: DesiredState, observedState: ObservedState, now: Date): FleetPlan {
  return planFleet(state, observedState, now, { heal: state.fleet.drift.heal, silentStay: true, keepsHours: true });
}

/** `plan`: of a {@link currentPlan}. */
export function unitStatus({ unit, cells, next }: Pick<UnitPlan, "unit" | "cells" | "next">): UnitStatus {
  if (!unit.enforced) return { standing: "observed", detail: "", hint: "" };
  switch (next.kind) {
    case "start":
      return { standing: "due", detail: BECAUSE[next.because], hint: "rollcall reconcile" };
    case "stopped":
      return { standing: stoppedAs(next.state), detail: next.detail, hint: next.hint };
    case "out-of-hours":
      return { standing: next.kind, detail: `goes on ${next.opens}, or now`, hint: "rollcall reconcile" };
    case "waiting":
      if (next.stage !== undefined) return stageStatus(unit.id, next.stage);
      return { standing: "waiting", detail: `${waitsFor(next.on, unit)}${besideNote(unit, next)}`, hint: "" };
    default:
      return settled(unit.id, cells);
  }
}

function stageStatus(unit: string, { name, state, detail }: UnitStage): UnitStatus {
  return {
    standing: state === "blocked" ? "waiting" : "staged",
    detail: `${name} ${detail}`,
    hint: state === "approval" ? `rollcall rollout promote ${unit}` : "",
  };
}

/** Runs have nothing more to do about it as things are. */
export function isSettled({ standing }: Pick<UnitStatus, "standing">): boolean {
  return SETTLED.has(standing);
}

const SETTLED: ReadonlySet<UnitStatusCode> = new Set([
  "applied",
  "observed",
  "no-targets",
  "claimed",
  "drift",
  "down",
  "not-qualified",
]);

const BECAUSE: Readonly<Record<Extract<UnitNext, { kind: "start" }>["because"], string>> = {
  first: "not applied yet",
  changed: "desired state changed",
  joined: "not applied everywhere yet",
  heal: "to be checked and repaired",
  leaving: "to be released from nodes that no longer declare it",
};

function stoppedAs(state: string): UnitStatusCode {
  if (state === "rolled_back") return "rolled-back";
  return state === "paused" || state === "canceled" ? state : "failed";
}

/** What comes first may fail just because this is still there. */
function besideNote({ id, kind, targets }: Unit, { on, nodes }: Extract<UnitNext, { kind: "waiting" }>): string {
  const waiting = new Set(nodes);
  const isLeaving = targets.every(({ node, action }) => action === "release" || !waiting.has(node));
  const isMoving = on.every((one) => one.startsWith(`${id} on `));
  if (kind !== "role" || !isLeaving || isMoving) return "";
  return `; if both cannot run side by side, remove ${id} in a pull request of its own`;
}

/** Units that must come first, nodes that must recover, and secrets that the last run did not have. */
function waitsFor(on: readonly string[], unit: Unit): string {
  const units = on.filter((one) => parseUnit(one) !== undefined);
  const secrets = on.filter((one) => unit.secrets.includes(one));
  const others = on.filter((one) => !units.includes(one) && !secrets.includes(one));
  return [
    ...(units.length === 0 ? [] : [`${units.join(", ")} must come first`]),
    ...(secrets.length === 0 ? [] : [missingSecretsText(secrets)]),
    ...others.map((one) => `waits for ${one}`),
  ].join("; ");
}

/** No node of it is to be visited: what is left is told by its most telling nodes. */
function settled(unit: string, cells: readonly Cell[]): UnitStatus {
  const pending = cells.filter((cell): cell is Pending => cell.state === "pending");
  const [first, ...others] = LEFT.flatMap((standing) => {
    const own = pending.filter(({ reason }) => (LEFT_BY[reason] ?? "due") === standing);
    return own.length === 0 ? [] : [{ standing, own }];
  });
  if (first !== undefined) {
    const more = others.map(({ standing, own }) => `${own.length} ${standing}`);
    const detail = [detailOf(first), ...more].join("; ");
    return { standing: first.standing, detail, hint: hintOf(unit, first.own) };
  }
  const claimed = cells.filter(({ state }) => state === "claimed").map(({ node }) => node);
  if (claimed.length > 0) return { standing: "claimed", detail: `${abbreviateList(claimed)}: not verified`, hint: "" };
  if (cells.some(({ state }) => state === "applied")) return { standing: "applied", detail: "", hint: "" };
  return { standing: "no-targets", detail: cells.length === 0 ? "" : "every node declines it", hint: "" };
}

/** The most telling first. */
const LEFT = [
  "failed",
  "drift",
  "due",
  "unsupported",
  "not-qualified",
  "silent",
  "down",
] as const satisfies readonly UnitStatusCode[];

const LEFT_BY: Partial<Record<PendingReason, (typeof LEFT)[number]>> = {
  failed: "failed",
  "proof-lost": "drift",
  unhealthy: "failed",
  drained: "failed",
  "stale-secret": "failed",
  "not-repeated": "drift",
  "unsupported-os": "unsupported",
  "not-qualified": "not-qualified",
  "cut-off": "silent",
  unreachable: "silent",
  "never-reported": "silent",
  stale: "silent",
  down: "down",
  disabled: "down",
};

function detailOf({ standing, own }: { readonly standing: UnitStatusCode; readonly own: readonly Pending[] }): string {
  const names = abbreviateList(own.map(({ node }) => node));
  const [only = "", ...others] = new Set(own.map(({ detail }) => detail));
  if (others.length > 0 || only === "") return names;
  // As a run tells of it: `n1 unreachable: no route to host`.
  return standing === "silent" ? `${names} ${only}` : `${names}: ${only}`;
}

/** One command for all of them, where theirs differ in the node alone. */
function hintOf(unit: string, cells: readonly Pending[]): string {
  const [{ node, hint } = { node: "", hint: "" }] = cells;
  if (cells.length === 1 || !hint.endsWith(` ${node}`)) return hint;
  const head = hint.slice(0, -node.length - 1);
  const alike = cells.filter((cell) => cell.hint === `${head} ${cell.node}`);
  return commandFor(
    head,
    alike.map((cell) => cell.node),
    unit,
  );
}

/** It runs as it is printed: `head` is all of it but the nodes. */
export function commandFor(head: string, nodes: readonly string[], unit: string): string {
  // `node show` takes one.
  if (head.split(" ")[1] === "node") return `${head} ${nodes[0]}`;
  if (nodes.length <= MAX_NAMED) return [head, ...nodes].join(" ");
  return head.endsWith(` ${unit}`) ? head : `${head} --unit ${unit}`;
}

const MAX_NAMED = 8;
