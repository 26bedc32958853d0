import { type NodeFacts, UNIT_RESULT_PREFIX, type UnitFact } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { LINE_SEPARATOR } from "../../model/node/quoted-output.ts";
import { haltedPartsOf } from "../../plan/isolation/faults.ts";
import { declaredServices, startedServices } from "../../resources/declared-services.ts";
import { hasCrashed } from "../../resources/unit-state.ts";
import { readHaltedServices } from "../../shell/baseline/baseline.ts";
import { CAUSE_LINE } from "../../shell/failures/excerpt.ts";
import { isRunning } from "../../shell/services/health-wait.ts";
import { healthCheckIds, healthCheckPasses, isSteady } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";

type Redact = (text: string) => string;

/** How many lines of a log go into a message, and how many characters of each. */
const LINES = 3;
const WIDTH = 240;
const PYTHON_HEADING = "Traceback (most recent call last):";
const ERROR_LINE =
  /\b(emerg|alert|crit(ical)?|fatal|panic|\w*error|\w*exception|invalid|unknown|unrecognized|denied|cannot|could not|unable|bad)\b/i;
const WARNING_LINE = /\bWARNING\b/;
/** Structured logs have fields such as `error="<nil>"` in lines that report nothing wrong. */
const ROUTINE_LINE = /\blevel"?[=:]"?(info|debug)\b/i;
/** The lines with which systemd gives up on a unit. They follow the cause, and its result says the same. */
const CLOSING_LINE =
  /^(\S+: (Failed with result '|\w+ process exited, code=|Start request repeated too quickly)|Failed to start \S+\.[a-z]+( - .*)?\.$)/;

/**
 * Returns the lines of a program's output that most likely name the cause, or the last lines if none looks like an
 * error. systemd's result always follows them.
 */
export function errorSummary(output: readonly string[], redact: Redact): string {
  const all = [
    ...new Set(
      redact(output.join("\n"))
        .split("\n")
        .map((line) => line.trim()),
    ),
  ].filter((line) => line !== "" && line !== PYTHON_HEADING);

  const result = all.filter((line) => line.startsWith(UNIT_RESULT_PREFIX)).slice(-1);
  const logged = all.filter((line) => !result.includes(line) && !(result.length > 0 && CLOSING_LINE.test(line)));
  // A service prints the same warnings at every start, and a long one would displace the error.
  const others = logged.filter((line) => !WARNING_LINE.test(line));
  const lines = others.some(isError) ? others : logged;
  const cause = lines.findIndex((line) => CAUSE_LINE.test(line));
  const error = lines.findIndex(isError);
  const lastStart = Math.max(0, lines.length - LINES);
  const start = cause === -1 || lastStart === 0 ? Math.min(error === -1 ? lastStart : error, lastStart) : cause;
  const chosen = lines.slice(start, start + LINES);

  // The stack trace may be the old process's, so the last error or line follows it.
  const later = cause === -1 ? [] : lines.slice(start + LINES);
  if (later.length > 0) chosen.splice(-1, 1, later.findLast(isError) ?? later.at(-1) ?? "");
  return [...chosen, ...result]
    .map((line) => (line.length > WIDTH ? `${line.slice(0, WIDTH)}…` : line))
    .join(LINE_SEPARATOR);
}

function isError(line: string): boolean {
  return ERROR_LINE.test(line) && !ROUTINE_LINE.test(line);
}

/** The advice with which `mount` follows its errors. */
const MOUNT_ADVICE = /^\s+dmesg\(1\) may have|^mount: \(hint\)|^\s+the old version; use/;

/** Returns the error of a failed program's stack trace, or else its last line that says something about the failure. */
export function lastMessage(lines: readonly string[]): string {
  return (
    lines.findLast((line) => CAUSE_LINE.test(line)) ??
    lines.findLast((line) => !MOUNT_ADVICE.test(line)) ??
    lines.at(-1) ??
    ""
  );
}

/** Describes the first required health check that fails, or returns null if all pass. */
export function describeFailedHealthCheck(
  { work, facts }: ObservedNode,
  redact: Redact,
): { readonly unit: string; readonly message: string; readonly output: string } | null {
  const halted = readHaltedServices(work.baseline, facts);
  for (const role of work.everyRole) {
    const isChanged = work.roles.some(({ name }) => name === role.name);
    if (!isChanged && haltedPartsOf(role.resources, halted, facts).length > 0) continue;

    const mustPass = (id: string): boolean =>
      isChanged
        ? work.health?.tolerated.has(id) !== true
        : work.health?.passed.has(id) === true || work.health?.required?.has(id) === true;
    const id = healthCheckIds([role]).find((candidate) => mustPass(candidate) && !healthCheckPasses(candidate, facts));
    if (id === undefined) continue;

    const result = facts.checks.get(id);
    const output = result?.kind === "ran" ? errorSummary([result.output], redact) : "";
    const cause = result?.kind === "ran" ? output || `exit status ${result.exit}` : "it was not run";
    return { unit: role.unit, message: `${role.unit} is unhealthy: ${id} failed: ${cause}`, output };
  }
  return null;
}

/** Describes the first service of the changed roles that had a daemon before and has none now, or returns null. */
export function describeLostDaemon(before: NodeFacts, { work, facts }: ObservedNode): string | null {
  const lost = work.roles.flatMap(startedServices).find(({ key, state }) => {
    const earlier = state(before);
    const hasRun = work.health?.running?.has(key) || (earlier !== null && isSteady(earlier));
    return hasRun && state(facts)?.lacksDaemon;
  });
  return lost === undefined ? null : `${lost.name.name} did not stay up: it is still active, but its daemon has exited`;
}

/** Says of a restarted init script in a role without checks that nothing proves that its daemon runs. */
export function describeUnwatchedScript(before: NodeFacts, { work, facts }: ObservedNode): string {
  const script = work.roles
    .flatMap((role) => (healthCheckIds([role]).length === 0 ? startedServices(role) : []))
    .find(({ key }) => {
      const { type, remainAfterExit, subState, invocation } = facts.units.get(key) ?? {};
      return (
        type === "forking" &&
        remainAfterExit &&
        subState === "running" &&
        invocation !== before.units.get(key)?.invocation
      );
    });
  return script === undefined
    ? ""
    : `${script.name.name} has a process, but systemd cannot tell whether that is its daemon, so give its role a health check`;
}

/** Describes the service of another role whose failure has ended the health wait, or returns null. */
export function describeEndedWait({ work, facts }: ObservedNode, redact: Redact): string | null {
  const { endedWait } = facts;
  if (endedWait === undefined) return null;
  const service = work.everyRole.flatMap(declaredServices).find(({ key }) => key === endedWait);
  const log = errorSummary(facts.units.get(endedWait)?.said ?? service?.state(facts)?.log ?? [], redact);
  return `${endedWait} did not stay up${log === "" ? "" : `: ${log}`}`;
}

/**
 * Describes the first dependent service that the steps left broken, or returns null. systemd propagates a restart to
 * dependent units but reports success even if they fail.
 */
export function describeBrokenDependent(
  steps: readonly Step[],
  before: NodeFacts,
  after: ObservedNode,
  redact: Redact,
): string | null {
  const operations = steps.flatMap((step) => step.operations);
  const stopped = new Set(
    operations.flatMap((operation) => (operation.do === "stop-unit" ? unitKey(operation.unit) : [])),
  );

  for (const operation of operations) {
    if (operation.do !== "start-unit" && operation.do !== "restart-unit" && operation.do !== "reload-unit") continue;
    const names = [before, after.facts].flatMap(({ units }) => units.get(unitKey(operation.unit))?.dependents ?? []);
    for (const name of names) {
      const key = unitKey({ name, user: operation.unit.user });
      const now = after.facts.units.get(key);
      if (now === undefined || stopped.has(key) || !wasBroken(before.units.get(key), now)) continue;
      const log = errorSummary(now.said, redact);
      return `${name}, which depends on ${operation.unit.name}, did not stay up${log === "" ? "" : `: ${log}`}`;
    }
  }
  return null;
}

function wasBroken(before: UnitFact | undefined, now: UnitFact): boolean {
  if (before !== undefined && hasCrashed(before)) return false;
  return hasCrashed(now) || (before !== undefined && isRunning(before) && now.activeState === "inactive");
}
