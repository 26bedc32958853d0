import { isConverged } from "../../model/node/drift-report.ts";
import { NO_HEALTH_DATA, type StepResult } from "../../model/node/node-facts.ts";
import { type Step, stepName } from "../../model/node/node-operation.ts";
import type { NodeOutcome, OutcomeCode } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { STALE_SECRET, staleSecretAdvice } from "../../model/secret/managed-secret.ts";
import { rotatedSecrets, secretChange } from "../../observed/recorded-items.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { type BlockedRole, blockedRoles, impossibleEdits, isGuarding } from "../../plan/drift/requirements.ts";
import { actedOn } from "../../plan/drift/steps.ts";
import { authorityStatus, fleetName } from "../../plan/status/authority.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { rolesAtWork } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import { showableOutput } from "../node/program-output.ts";
import type { RunContext } from "../node/run-context.ts";
import type { EarlierPasses } from "./passes.ts";
import { brokenDependent, errorSummary, failedHealthCheck } from "./service-failures.ts";

/** What a run did to a node, as its outcome tells it. */
export interface Done {
  readonly before: ObservedNode;
  readonly after: ObservedNode;
  readonly steps: readonly Step[];
  readonly results: readonly StepResult[];
  readonly earlier?: EarlierPasses | null;
  /** The record of what is rollcall's was read back as the run was to leave it. */
  readonly recorded: boolean;
  /** Masks secrets, before anything is cut short. */
  readonly redact: (text: string) => string;
}

/** Failed steps that say nothing against the change. */
const SOFT: ReadonlyMap<string, OutcomeCode> = new Map([
  [NO_HEALTH_DATA, "health-unknown"],
  ["fetch-later", "not-fetched"],
]);

/** What became of a node after its steps: a failed one, else what was read back (DESIGN §3.2). */
export function verdict(given: Done): NodeOutcome {
  const done = { ...given, redact: outputFilter(given.after, given.redact) };
  const { after, steps, results } = done;
  const blocked = blockedText([...notBegun(done.before), ...leftOut(steps, results)]);
  const failed = results.find((result) => result.state === "failed" || result.state === "cut-off");
  if (failed !== undefined) {
    const code = SOFT.get(failed.code ?? "failed") ?? "failed";
    return outcome(after, code, failedStep(done, failed), blocked);
  }
  const enforced = after.entries.filter(
    (entry) => entry.role.mode === "enforce" && !isHealthCheck(entry.resource.spec),
  );
  if (!isConverged(enforced.map((entry) => entry.item))) {
    const first =
      enforced.find(isGuarding) ??
      impossibleEdits(enforced)[0] ??
      enforced.find((entry) => entry.finding.severity !== "warn" && !blocked.roles.has(entry.role.name));
    return outcome(after, "not-converged", first === undefined ? "" : stillDiffers(first, done), blocked);
  }
  const { earlier, before, redact } = done;
  const ran = [...(earlier?.steps ?? []), ...results.flatMap(({ index }) => steps[index] ?? [])];
  const broken = brokenDependent(ran, (earlier ?? before).facts, after, redact) ?? failedHealthCheck(after, redact);
  if (broken !== null) return outcome(after, "not-converged", broken, blocked);
  if (!done.recorded) {
    return outcome(after, "failed", `${STATE_DIRECTORY}/owned could not be written; is its disk full or read-only?`);
  }
  return outcome(
    after,
    "converged",
    [...rotatedSecrets(before.entries.map(({ item }) => item)).map(secretChange), remarks(after)]
      .filter((words) => words !== "")
      .join("; "),
  );
}

/** What a node's programs print is redacted, or withheld if the run could not recognize one of the node's secrets in it. */
export function outputFilter({ work }: ObservedNode, redact: Done["redact"]): Done["redact"] {
  return (text) => {
    const shown = showableOutput(work, text);
    return shown === text ? redact(text) : shown;
  };
}

/** The same of a node that was only read. */
export function verdictAsRead(read: ObservedNode, { secrets }: Pick<RunContext, "secrets">): NodeOutcome {
  const redact = (text: string): string => secrets.redact(text);
  return verdict({ before: read, after: read, steps: [], results: [], recorded: true, redact });
}

/** What people should know of a node that is as declared: for the message of an outcome. */
export function remarks(observed: ObservedNode): string {
  return [recordTrouble(observed), adoptionWords(observed), stillUnhealthy(observed)]
    .filter((words) => words !== "")
    .join("; ");
}

function stillUnhealthy({ entries, work }: ObservedNode): string {
  const id = entries.map(({ resource }) => resource.spec.id).find((one) => work.health?.tolerated.has(one));
  return id === undefined ? "" : `still unhealthy: ${id} already failed before this change`;
}

function adoptionWords({ work, facts }: ObservedNode): string {
  const { node, fleet } = work;
  if (node.adopt === null) return "";
  if (facts.authority !== null && authorityStatus(node, fleet, facts.authority) === "takeover")
    return `managed by ${fleetName(facts.authority)} until the next run takes it over`;
  return `the takeover is done; remove its line: rollcall node adopt ${node.name} --remove`;
}

/** Entries of the node's record that are not believed. */
function recordTrouble({ facts, reading }: ObservedNode): string {
  const rejected = facts.owned.rejected + reading.rejected;
  if (rejected === 0) return "";
  const lines = rejected === 1 ? "1 entry is" : `${rejected} entries are`;
  return `${lines} ignored in ${STATE_DIRECTORY}/owned: not written by rollcall`;
}

/** Roles that were not begun, and that had something to do. */
function notBegun({ entries, work }: ObservedNode): readonly BlockedRole[] {
  const roles = rolesAtWork(work);
  const acted = new Set(actedOn(entries, roles));
  const waiting = entries.filter(
    (entry) => !acted.has(entry) && entry.finding.verb !== "noop" && entry.role.mode === "enforce",
  );
  return blockedRoles(roles, entries).filter(({ role }) => waiting.some((entry) => entry.role.name === role));
}

/** Roles whose steps the node left out because a step of a role that they require failed. */
function leftOut(steps: readonly Step[], results: readonly StepResult[]): readonly BlockedRole[] {
  const rolesWith = (...states: StepResult["state"][]): Set<string> =>
    new Set(results.filter(({ state }) => states.includes(state)).flatMap(({ index }) => steps[index]?.role ?? []));
  const failed = rolesWith("failed", "cut-off");
  return [...rolesWith("skipped")].flatMap((role) => {
    if (failed.has(role)) return [];
    const needs = steps.find((step) => step.role === role)?.needs ?? [];
    const because = needs.find((name) => failed.has(name));
    return because === undefined ? [] : [{ role, because, why: "failed" as const }];
  });
}

interface BlockedText {
  readonly roles: ReadonlySet<string>;
  readonly text: string;
}

function blockedText(blocked: readonly BlockedRole[]): BlockedText {
  const lines = blocked.map(({ role, because, why }) => {
    const reason = why === "failed" ? "failed" : "differs; its role only observes";
    return `blocked: role ${role}, because ${because} ${reason}`;
  });
  return { roles: new Set(blocked.map(({ role }) => role)), text: lines.join("; ") };
}

function outcome(of: ObservedNode, code: OutcomeCode, message: string, blocked?: BlockedText): NodeOutcome {
  const parts = [message, blocked?.text ?? ""].filter((part) => part !== "");
  return { node: of.work.node.name, outcome: code, message: parts.join("; ") };
}

function failedStep(done: Done, failed: StepResult): string {
  const { steps, results } = done;
  const step = steps[failed.index];
  const role = step?.role;
  const skipped = results.filter(({ index, state }) => state === "skipped" && steps[index]?.role === role).length;
  const entry = done.before.entries.find(
    ({ resource, role: own }) => own.name === role && resource.spec.id === step?.resource,
  );
  const logged = failed.code === "unit-failed" && entry !== undefined ? logOf(entry, done) : "";
  const isLog = failed.code === "unit-failed" || failed.code === "config-refused";
  const printed = isLog
    ? errorSummary([failed.detail], done.redact)
    : (done.redact(failed.detail).trim().split("\n").at(-1) ?? "");
  const detail = logged === "" ? printed : logged;
  const rest = skipped === 0 ? "" : `; ${skipped} later ${skipped === 1 ? "step" : "steps"} not run`;
  const code = failed.state === "cut-off" ? "interrupted" : (failed.code ?? "failed");
  return `${step === undefined ? "?" : stepName(step)}: ${code}${detail === "" ? "" : `: ${detail}`}${rest}`;
}

function stillDiffers(entry: DriftEntry, done: Done): string {
  if (entry.finding.reasons.includes(STALE_SECRET)) return staleSecretAdvice(rotatedSecrets([entry.item]));
  const logged = logOf(entry, done);
  const how = done.steps.length === 0 ? "differs" : "still differs after apply";
  const why = entry.finding.reasons.map((reason) =>
    done.steps.length === 0 ? reason : (AFTER_STEPS[reason] ?? reason),
  );
  const differs = `${entry.item.resource.id} ${how}: ${why.join(", ")}${explanation(entry)}`;
  return logged === "" ? differs : `${differs}; its log ends with: ${logged}`;
}

/** The code of an obstacle does not say what to do about it, but its type's documentation does. */
function explanation({ resource, finding }: DriftEntry): string {
  const documented = resourceType(resource.spec.type).docs.reasons.find(
    ({ severity, codes }) => severity === "error" && codes.includes(finding.reasons[0] ?? ""),
  );
  return finding.severity === "error" && documented !== undefined ? ` (${documented.means})` : "";
}

/** What a reason means where all steps went well. */
const AFTER_STEPS: Readonly<Record<string, string>> = {
  "verify-fails": "verify-fails; either apply does something else, or verify reads the wrong place",
  "unless-fails":
    "unless-fails; either run does not make the check pass, or the check reads a changed resource that run_on must list",
  "live-value": "live-value; the kernel adjusted the value, or a later parameter reset it",
};

/** What a failed service said last itself; nothing of what systemd says about it (DESIGN §3.2). */
export function logOf({ resource }: DriftEntry, { after, redact }: Pick<Done, "after" | "redact">): string {
  const [unit] = resourceType(resource.spec.type).queries(resource.spec).units;
  if (unit === undefined) return "";
  const { units } = after.facts;
  const names = [unit.name, ...(units.get(unitKey(unit))?.parts ?? [])];
  return errorSummary(
    names.flatMap((name) => units.get(unitKey({ name, user: unit.user }))?.said ?? []),
    redact,
  );
}
