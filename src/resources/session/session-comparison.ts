import { type NodeFacts, STABLE_AFTER_MS, type UnitFact } from "../../model/node/node-facts.ts";
import { agentService } from "../../model/node/terminals.ts";
import type { CompareContext, Finding, ResourceSpec } from "../contract.ts";
import { overridingFiles } from "../overriding-files.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { sharedObstacle } from "./session-guard.ts";

export interface ComparedSession extends ResourceSpec {
  readonly name: string;
  readonly state: "started" | "stopped" | "disabled";
  readonly fleet: string;
  readonly projection: string;
  readonly home: string;
}

/** So many restarts in a row, the last one less than a minute ago, are no accident any more. */
const RESTARTS_IN_A_ROW = 3;

/** Whether the agent's service runs as it is declared, and the session of its name is that of this very run (DESIGN §3.6). */
export function compareSession(spec: ComparedSession, facts: NodeFacts, context: CompareContext): Finding | null {
  const obstacle = sharedObstacle(spec.home, facts);
  if (obstacle !== null) return obstacle;
  const key = agentService(spec.name);
  const unit = facts.units.get(key);
  if (unit === undefined || !unit.reachable) return unsatisfiable("not-observed");
  const [overriding] = overridingFiles(unit, context);
  if (overriding !== undefined) return unsatisfiable("ownership-mismatch", overriding);
  const found = facts.terminals?.sessions.find(({ name }) => name === spec.name);
  const because = [...changedFiles(context), ...(facts.pending.get(key)?.because ?? [])];
  const isEnding = because.length > 0 || spec.state !== "started";
  if (found !== undefined && isForeign(found, spec, unit, isEnding)) return unsatisfiable("ownership-mismatch");
  if (spec.state !== "started") return toStop(spec.state, unit);
  if (!isUp(unit)) return restart(["missing-session", ...downReasons(unit)], because);
  if (because.length > 0) return restart(["projection-drift", "restart-due"], because);
  // The holder's resource brings the socket back; until then nobody knows what is there.
  if (facts.terminals?.server === "silent") return unsatisfiable("missing-session", "server-silent");
  if (found === undefined) return restart(["missing-session"], []);
  if (isCrashLooping(unit)) return restart(["missing-session", "crash-loop"], []);
  return found.projection === spec.projection ? null : restart(["projection-drift"], []);
}

type Session = NonNullable<NodeFacts["terminals"]>["sessions"][number];

/** A session that an earlier run of the agent left behind goes by itself; of one that runs there is only one. */
function isForeign({ fleet, run }: Session, spec: ComparedSession, unit: UnitFact, isEnding: boolean): boolean {
  // After an adoption, or when the fleet gets its first id, the agent's own session carries the previous id until it restarts.
  if (isEnding && fleet !== "" && (run === unit.invocation || !isUp(unit))) return false;
  return (spec.fleet !== "" && fleet !== spec.fleet) || (isUp(unit) && run !== unit.invocation);
}

function isUp({ activeState }: UnitFact): boolean {
  return activeState === "active" || activeState === "reloading";
}

/** `failed` does not run; what is about to start again does. */
function toStop(state: "stopped" | "disabled", { activeState }: UnitFact): Finding | null {
  if (["inactive", "failed", ""].includes(activeState)) return null;
  const reason = state === "disabled" ? "disabled-running" : "unexpected-session";
  return { verb: "stop", severity: "drift", reasons: [reason, activeState], params: {} };
}

/** All files of the agent are read when it starts. */
function changedFiles({ siblings, changingIds }: CompareContext): readonly string[] {
  return siblings.flatMap((one) => (declaredPath(one) !== null && changingIds.has(one.spec.id) ? one.spec.id : []));
}

function downReasons({ loadState, activeState, result }: UnitFact): readonly string[] {
  if (loadState === "not-found" || loadState === "") return ["not-found"];
  return [activeState === "activating" ? "inactive" : activeState, ...(result === "success" ? [] : [result])];
}

/** An agent may end and be started again; it may not do nothing else. During a visit's health wait it may not end at all. */
function isCrashLooping({ replaced, restarts, activeForMs }: UnitFact): boolean {
  const isFresh = activeForMs !== null && activeForMs < STABLE_AFTER_MS;
  return replaced || (restarts >= RESTARTS_IN_A_ROW && isFresh);
}

/** Never a start, which does nothing where the service runs and only its session is gone. */
function restart(reasons: readonly [string, ...string[]], because: readonly string[]): Finding {
  const causes = because.length === 0 ? {} : { because: [...new Set(because)] };
  return { verb: "start", severity: "drift", reasons, params: { restart: true, ...causes } };
}
