import { type NodeFacts, UNIT_RESULT_PREFIX, type UnitFact } from "../../model/node/node-facts.ts";
import { agentServiceName } from "../../model/node/terminals.ts";
import type { CompareContext, ResourceFinding, ResourceSpec } from "../contract.ts";
import { findUndeclaredDropIns } from "../overriding-files.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { isBetweenRuns, isCrashLooping } from "../unit-state.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { findErrorBlockingAgents } from "./session-guard.ts";

export interface ComparedSession extends ResourceSpec {
  readonly name: string;
  readonly state: "started" | "stopped" | "disabled";
  readonly fleet: string;
  readonly projection: string;
  readonly home: string;
}

/**
 * Checks that an agent's service is in the declared state, and that its tmux session belongs to the current service
 * invocation.
 */
export function compareSession(
  spec: ComparedSession,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const obstacle = findErrorBlockingAgents(spec.home, facts);
  if (obstacle !== null) return obstacle;

  const key = agentServiceName(spec.name);
  const unit = facts.units.get(key);
  if (unit === undefined || !unit.reachable) return unsatisfiableFinding("not-observed");

  const [overriding] = findUndeclaredDropIns(unit, context);
  if (overriding !== undefined) return unsatisfiableFinding("ownership-mismatch", overriding);

  const found = facts.terminals?.sessions.find(({ name }) => name === spec.name);
  const because = [...changedFiles(context), ...(facts.pending.get(key)?.because ?? [])];
  const isEnding = because.length > 0 || spec.state !== "started";
  if (found !== undefined && isForeign(found, spec, unit, isEnding)) return unsatisfiableFinding("ownership-mismatch");
  if (spec.state !== "started") return toStop(spec.state, unit);
  if (isBetweenRuns(unit) && because.length === 0) return null;
  if (!isUp(unit)) return restart(["missing-session", ...downReasons(unit), ...lastExit(unit)], because);
  if (because.length > 0) return restart(["projection-drift", "restart-due"], because);

  // The tmux server's own resource restores the socket. Until then, the state of the session is unknown.
  if (facts.terminals?.server === "silent") return unsatisfiableFinding("missing-session", "server-silent");
  if (found === undefined) return restart(["missing-session"], []);
  if (isCrashLooping(unit)) return restart(["missing-session", "crash-loop", ...lastExit(unit)], []);
  return found.projection === spec.projection ? null : restart(["projection-drift"], []);
}

/** Returns how the agent's process last ended, if the journal says so. */
function lastExit({ said }: UnitFact): readonly string[] {
  const [, how, status] = /, (exited|killed|dumped) (\d{1,3})\b/.exec(said.at(-1) ?? "") ?? [];
  if (status === undefined || !said.at(-1)?.startsWith(UNIT_RESULT_PREFIX)) return [];
  return [how === "exited" ? `exit status ${status}` : `signal ${status}`];
}

type Session = NonNullable<NodeFacts["terminals"]>["sessions"][number];

/**
 * Returns whether a tmux session belongs to another fleet or invocation. A leftover session of a stopped agent is not
 * foreign, because it ends on its own.
 */
function isForeign({ fleet, run }: Session, spec: ComparedSession, unit: UnitFact, isEnding: boolean): boolean {
  // After an adoption, or when the fleet gets its first id, the agent's own session carries the previous id until it restarts.
  if (isEnding && fleet !== "" && (run === unit.invocation || !isUp(unit))) return false;
  return (spec.fleet !== "" && fleet !== spec.fleet) || (isUp(unit) && run !== unit.invocation);
}

function isUp({ activeState }: UnitFact): boolean {
  return activeState === "active" || activeState === "reloading";
}

/** Returns a `stop` finding if the agent is running or about to restart. A failed agent counts as stopped. */
function toStop(state: "stopped" | "disabled", { activeState }: UnitFact): ResourceFinding | null {
  if (["inactive", "failed", ""].includes(activeState)) return null;
  const reason = state === "disabled" ? "disabled-running" : "unexpected-session";
  return { verb: "stop", severity: "drift", reasons: [reason, activeState], params: {} };
}

/** Returns the ids of the agent's files that are about to change. The agent reads all of them when it starts. */
function changedFiles({ siblings, changingIds }: CompareContext): readonly string[] {
  return siblings.flatMap((resource) =>
    declaredPath(resource) !== null && changingIds.has(resource.spec.id) ? resource.spec.id : [],
  );
}

function downReasons({ loadState, activeState, result }: UnitFact): readonly string[] {
  if (loadState === "not-found" || loadState === "") return ["not-found"];
  return [activeState === "activating" ? "inactive" : activeState, ...(result === "success" ? [] : [result])];
}

/**
 * Returns a finding that restarts the agent. A plain start would do nothing if the service runs and only its session is
 * gone.
 */
function restart(reasons: readonly [string, ...string[]], because: readonly string[]): ResourceFinding {
  const causes = because.length === 0 ? {} : { because: [...new Set(because)] };
  return { verb: "start", severity: "drift", reasons, params: { restart: true, ...causes } };
}
