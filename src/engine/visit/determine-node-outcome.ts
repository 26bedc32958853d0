import { abbreviateList } from "../../kit/text.ts";
import { formatCommand } from "../../model/next-step.ts";
import { isConverged } from "../../model/node/drift-report.ts";
import { type FailureCause, withCause } from "../../model/node/failure-cause.ts";
import { ENGINE_RESTARTED } from "../../model/node/failure-messages.ts";
import { NO_HEALTH_DATA, type StepResult } from "../../model/node/node-facts.ts";
import { type Step, stepName } from "../../model/node/node-operation.ts";
import type { NodeOutcome, OutcomeCode } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { nodeDataWarning } from "../../model/node/planned-container.ts";
import type { ProbeAnswers } from "../../model/node/probe.ts";
import { LOG_INTRODUCTION, type QuotedOutput } from "../../model/node/quoted-output.ts";
import { itemName } from "../../model/node/resource-name.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { STALE_SECRET, staleSecretAdvice } from "../../model/secret/managed-secret.ts";
import { describeSecretChange, hasReason, rotatedSecrets } from "../../observed/recorded-items.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { type BlockedRole, blockedRoles } from "../../plan/drift/requirements.ts";
import { findStops, isChange, isStoppingError, listStoppedChanges } from "../../plan/drift/stops.ts";
import { WITHHELD } from "../../plan/drift/withheld.ts";
import { isInCrashLoop } from "../../plan/isolation/faults.ts";
import { authorityStatus, fleetName } from "../../plan/status/authority.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { listClosedPorts } from "../node/closed-ports.ts";
import { affectedRoles } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import { showableOutput } from "../node/program-output.ts";
import type { RunContext } from "../node/run-context.ts";
import { describeIneffectiveSettings } from "./changed-settings.ts";
import { describeLeftovers } from "./describe-leftovers.ts";
import { describeStoppedChanges, describeStoppedRevocations, nodeErrorOf } from "./describe-stop.ts";
import { describeStayingData } from "./left-data.ts";
import type { EarlierPasses } from "./passes.ts";
import {
  describeBrokenDependent,
  describeEndedWait,
  describeFailedHealthCheck,
  describeLostDaemon,
  describeUnwatchedScript,
  errorSummary,
  lastMessage,
} from "./service-failures.ts";
import { describeUnverifiedResources } from "./unverified-resources.ts";

/** The steps that a run applied to a node, with their results and the node's state before and after. */
export interface AppliedStepResults {
  readonly before: ObservedNode;
  readonly after: ObservedNode;
  readonly steps: readonly Step[];
  readonly results: readonly StepResult[];
  readonly earlier?: EarlierPasses | null;
  /** Whether the node's list of managed resources was read back as expected. */
  readonly recorded: boolean;
  /** What the probes said directly after the steps, if `after` is a later reading. */
  readonly answers?: ProbeAnswers | undefined;
  /** Masks secrets. It must be called before text is truncated. */
  readonly redact: (text: string) => string;
}

/** Maps step failures that are not the change's fault to their outcomes. */
const SOFT: ReadonlyMap<string, OutcomeCode> = new Map([
  [NO_HEALTH_DATA, "health-unknown"],
  ["fetch-later", "not-fetched"],
]);

/** Determines a node's outcome: the first failed step if there is one, and otherwise the state that was read back. */
export function determineNodeOutcome(done: AppliedStepResults): NodeOutcome {
  const judged = judgeSteps(done);
  const changes = listReportedChanges(done);
  return changes.length === 0
    ? judged
    : { ...judged, message: [judged.message, ...changes].filter(Boolean).join("; ") };
}

/** Returns what the steps that have started say about their own changes. */
function listReportedChanges({ after, steps, results, earlier, redact }: AppliedStepResults): readonly string[] {
  const started = results.filter(({ state }) => state !== "skipped").flatMap(({ index }) => steps[index] ?? []);
  const keys = new Set([...(earlier?.steps ?? []), ...started].map(({ role, resource }) => `${role} ${resource}`));
  return after.work.roles
    .flatMap(({ name, resources }) => resources.filter(({ spec }) => keys.has(`${name} ${spec.id}`)))
    .flatMap(({ spec }) => resourceType(spec.type).reporting?.changes?.(spec, after.facts) ?? [])
    .map((text) => redact(text));
}

function judgeSteps(given: AppliedStepResults): NodeOutcome {
  const done = { ...given, redact: outputFilter(given.after, given.redact) };
  const { after, steps, results } = done;
  const blocked = blockedText([...notBegun(done.before), ...leftOut(steps, results)]);

  const failed = results.find((result) => result.state === "failed" || result.state === "cut-off");
  if (failed !== undefined) return outcomeOfFailedStep(failed, done, blocked);

  const enforced = after.entries.filter(
    (entry) => entry.role.mode === "enforce" && !isHealthCheck(entry.resource.spec),
  );
  if (!isConverged(enforced.map((entry) => entry.item))) {
    const stop = findStops(enforced, affectedRoles(after.work)).final[0] ?? enforced.find(isStoppingError);
    if (stop !== undefined) return outcomeOfStop(stop, done, blocked);

    const first = enforced.find((entry) => entry.finding.severity !== "warn" && !blocked.roles.has(entry.role.name));
    if (first === undefined) return outcome(after, "not-converged", "", blocked);
    const differing = outcome(after, "not-converged", stillDiffers(first, done), blocked);
    return quoting(differing, { output: serviceLogSummary(first, done) });
  }

  const { earlier, before, redact } = done;
  const ran = [...(earlier?.steps ?? []), ...results.flatMap(({ index }) => steps[index] ?? [])];
  const broken =
    describeLostDaemon((earlier ?? before).facts, after) ??
    describeBrokenDependent(ran, (earlier ?? before).facts, after, redact);
  if (broken !== null) return outcome(after, "not-converged", broken, blocked);

  const unhealthy = describeFailedHealthCheck(after, redact);
  if (unhealthy !== null) {
    const message = [describeEndedWait(after, redact), unhealthy.message].filter(Boolean).join("; ");
    const failure = { ...outcome(after, "not-converged", message, blocked), unhealthyUnit: unhealthy.unit };
    return quoting(failure, { output: unhealthy.output });
  }

  if (!done.recorded) {
    const message = `${STATE_DIRECTORY}/owned could not be written; is its disk full or read-only?`;
    return withCause(outcome(after, "failed", message), { nodeFault: "disk-full" });
  }

  return outcome(
    after,
    "converged",
    [
      ...rotatedSecrets(before.entries.filter(({ item }) => !hasReason(item, WITHHELD)).map(({ item }) => item)).map(
        describeSecretChange,
      ),
      ...before.entries.flatMap(({ finding }) => nodeDataWarning(finding) ?? []),
      ...stepWarnings(done),
      ...listClosedPorts(after),
      describeLeftovers(before, after),
      describeClaim(after),
      describeStayingData(after.work),
      describeUnwatchedScript((earlier ?? before).facts, after),
      ...remarksOf(after).map((text) => given.redact(text)),
      ...settingsWarnings(done),
      describeNodeWarnings(after),
    ]
      .filter((words) => words !== "")
      .join("; "),
  );
}

function outcomeOfFailedStep(failed: StepResult, done: AppliedStepResults, blocked: BlockedText): NodeOutcome {
  const { after } = done;
  const code = SOFT.get(failed.code ?? "failed") ?? "failed";
  const { message, quoted } = failedStep(done, failed);
  const revocations = describeStoppedRevocations(listSkippedChanges(done));
  const failure = quoting(outcome(after, code, [message, revocations].filter(Boolean).join("; "), blocked), quoted);
  if (failed.code === "edited-since" || failed.code === "backup-missing")
    return withCause(failure, { refusal: failed.code });

  const nodeFault = nodeFaultOf(failed);
  return nodeFault === undefined ? failure : withCause(failure, { nodeFault });
}

/** Describes the error at which a role has ended, and the role's changes that did not run. */
function outcomeOfStop(stop: DriftEntry, done: AppliedStepResults, blocked: BlockedText): NodeOutcome {
  const { after, steps, earlier } = done;
  const ran = new Set([...(earlier?.steps ?? []), ...steps].map(({ resource }) => resource));
  const stopped = after.entries.filter(
    (entry) => entry.role.name === stop.role.name && isChange(entry) && !ran.has(entry.resource.spec.id),
  );

  const message = [stillDiffers(stop, done), describeStoppedChanges(stopped)].filter(Boolean).join("; ");
  const failure = quoting(outcome(after, "not-converged", message, blocked), { output: serviceLogSummary(stop, done) });
  const nodeError = nodeErrorOf(stop);
  return nodeError === undefined ? failure : withCause(failure, { nodeError });
}

/** Returns the changes that a failed step has kept from starting, including those of later passes. */
function listSkippedChanges({ before, steps, results, earlier }: AppliedStepResults): readonly DriftEntry[] {
  const started = results.filter(({ state }) => state !== "skipped").flatMap(({ index }) => steps[index] ?? []);
  const ids = new Set([...(earlier?.steps ?? []), ...started].map(({ resource }) => resource));
  return before.entries.filter((entry) => isChange(entry) && !ids.has(entry.resource.spec.id));
}

/**
 * Returns a filter that redacts program output, or withholds it if it may contain a secret that the run does not know.
 */
export function outputFilter(
  { work }: ObservedNode,
  redact: AppliedStepResults["redact"],
): AppliedStepResults["redact"] {
  return (text) => {
    const shown = showableOutput(work, text);
    return shown === text ? redact(text) : shown;
  };
}

/** Determines the outcome of a node that was read without applying any steps. */
export function outcomeWithoutSteps(read: ObservedNode, { secrets }: Pick<RunContext, "secrets">): NodeOutcome {
  const redact = (text: string): string => secrets.redact(text);
  return determineNodeOutcome({ before: read, after: read, steps: [], results: [], recorded: true, redact });
}

/** Returns warnings about a node, for inclusion in its outcome message. */
export function describeNodeWarnings(observed: ObservedNode): string {
  return [
    describeRejectedEntries(observed),
    describeAdoption(observed),
    stillUnhealthy(observed),
    describeWithheld(observed),
  ]
    .filter((words) => words !== "")
    .join("; ");
}

export function stepWarnings({
  steps,
  results,
  earlier,
}: Pick<AppliedStepResults, "steps" | "results" | "earlier">): readonly string[] {
  const needed = results.filter(({ wasNotNeeded }) => !wasNotNeeded).flatMap(({ index }) => steps[index] ?? []);
  return [...(earlier?.steps ?? []), ...needed].flatMap(({ warning }) => warning ?? []);
}

function settingsWarnings({ after, answers = after.facts.probes, redact }: AppliedStepResults): readonly string[] {
  return describeIneffectiveSettings(after.work, answers)
    .slice(0, 5)
    .map((text) => redact(text).slice(0, 400));
}

function remarksOf({ work, facts }: ObservedNode): readonly string[] {
  const resources = work.only === null ? [] : work.roles.flatMap((role) => role.resources);
  return resources.flatMap((resource) => remarksOn(resource, facts));
}

function remarksOn(resource: DriftEntry["resource"], facts: ObservedNode["facts"]): readonly string[] {
  return resourceType(resource.spec.type).reporting?.remarks?.(resource, facts) ?? [];
}

function describeClaim(observed: ObservedNode): string {
  const why = describeUnverifiedResources(observed);
  return why === "" ? "" : `only claimed: ${why}`;
}

function describeWithheld({ entries }: ObservedNode): string {
  const names = entries.filter(({ finding }) => finding.reasons.includes(WITHHELD)).map(({ item }) => itemName(item));
  return names.length === 0 ? "" : `not restored, because the waiting change replaces it: ${abbreviateList(names)}`;
}

function stillUnhealthy({ entries, work }: ObservedNode): string {
  const id = entries.map(({ resource }) => resource.spec.id).find((candidate) => work.health?.tolerated.has(candidate));
  return id === undefined ? "" : `still unhealthy: ${id} already failed before this change`;
}

function describeAdoption({ work, facts }: ObservedNode): string {
  const { node, fleet } = work;
  if (node.adopt === null) return "";
  if (facts.authority !== null && authorityStatus(node, fleet, facts.authority) === "takeover")
    return `managed by ${fleetName(facts.authority)} until the next run takes it over`;
  return `the takeover is done; remove its line: ${formatCommand("node adopt", node.name, "--remove")}`;
}

/** Describes the invalid entries that were ignored in the node's list of managed resources. */
function describeRejectedEntries({ facts, reading }: ObservedNode): string {
  const rejected = facts.owned.rejected + reading.rejected;
  if (rejected === 0) return "";
  const lines = rejected === 1 ? "1 entry is" : `${rejected} entries are`;
  return `${lines} ignored in ${STATE_DIRECTORY}/owned: not written by rollcall`;
}

/** Returns the roles that had changes to make but were blocked from starting. */
function notBegun({ entries, work }: ObservedNode): readonly BlockedRole[] {
  const roles = affectedRoles(work);
  const waiting = listStoppedChanges(entries, roles);
  return blockedRoles(roles, entries).filter(({ role }) => waiting.some((entry) => entry.role.name === role));
}

/** Returns the roles whose steps were skipped because a role that they require failed. */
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
  const isEngineAtFault = code === "not-converged" && of.facts.wasEngineRestarted;
  const parts = [isEngineAtFault ? ENGINE_RESTARTED : "", message, blocked?.text ?? ""].filter((part) => part !== "");
  const result = { node: of.work.node.name, outcome: code, message: parts.join("; ") };
  return isEngineAtFault ? withCause(result, { nodeFault: "engine-restarted" }) : result;
}

function quoting(failure: NodeOutcome, quoted: QuotedOutput): NodeOutcome {
  return quoted.output === "" ? failure : { ...failure, quoted };
}

function nodeFaultOf({ code, wasDiskFull }: StepResult): FailureCause["nodeFault"] {
  if (code === "engine-restarted") return code;
  return code === "disk-full" || wasDiskFull ? "disk-full" : undefined;
}

function failedStep(done: AppliedStepResults, failed: StepResult): { message: string; quoted: QuotedOutput } {
  const { steps, results } = done;
  const step = steps[failed.index];
  const role = step?.role;
  const skipped = results.filter(({ index, state }) => state === "skipped" && steps[index]?.role === role).length;
  const entry = done.before.entries.find(
    ({ resource, role: own }) => own.name === role && resource.spec.id === step?.resource,
  );
  const logged = failed.code === "unit-failed" && entry !== undefined ? serviceLogSummary(entry, done) : "";

  const refusal = step?.refusal?.code === failed.code ? step.refusal.message : null;
  const printed = refusal === null ? describeOutput(failed, done.redact) : { detail: refusal, output: "" };
  const { detail, output, namesSubject }: StepOutput = logged === "" ? printed : { detail: logged, output: logged };
  const rest = skipped === 0 ? "" : `; ${skipped} later ${skipped === 1 ? "step" : "steps"} not run`;
  const code = failed.state === "cut-off" ? "interrupted" : (failed.code ?? "failed");
  const name = `${step === undefined ? "?" : stepName(step)}: ${code}`;
  return {
    message: `${name}${detail === "" ? "" : `: ${detail}`}${rest}`,
    quoted: { output, code, ...(namesSubject && { step: `${name}: ` }) },
  };
}

interface StepOutput {
  readonly detail: string;
  /** The part of the detail that consists of a program's lines. */
  readonly output: string;
  readonly namesSubject?: true;
}

function describeOutput({ code, detail }: StepResult, redact: AppliedStepResults["redact"]): StepOutput {
  if (code === "unit-failed" || code === "config-refused") {
    const output = errorSummary([detail], redact);
    return { detail: output, output };
  }

  const lines = redact(detail).trim().split("\n");
  if (code !== "container-failed") return { detail: lastMessage(lines), output: "" };

  // The first line says what happened to which container, and its log follows.
  const [what = "", ...log] = lines;
  const output = errorSummary(log, (text) => text);
  return { detail: log.length === 0 ? what : `${what}; ${LOG_INTRODUCTION}${output}`, output, namesSubject: true };
}

function stillDiffers(entry: DriftEntry, done: AppliedStepResults): string {
  if (entry.finding.reasons.includes(STALE_SECRET)) return staleSecretAdvice(rotatedSecrets([entry.item]));

  const logged = serviceLogSummary(entry, done);
  const { id } = entry.item.resource;
  const unchanged =
    logged === "" ? `${id} still differs after apply` : `${id.replace(/^\w+:/, "")} did not start or stay up`;
  const what = done.steps.length === 0 ? `${id} differs` : unchanged;

  const exit = declaredService(entry.resource.spec)?.state(done.after.facts)?.exit;
  const explained: typeof AFTER_STEPS = { ...AFTER_STEPS, ...(exit && { stopped: exit }) };
  const why = entry.finding.reasons.map((reason) => (done.steps.length === 0 ? reason : (explained[reason] ?? reason)));
  const differs = `${what}: ${why.join(", ")}${explainError(entry)}${laterCause(entry, done)}${earlyEndAdvice(entry, done)}`;
  const remarks = declaredService(entry.resource.spec) ? remarksOn(entry.resource, done.after.facts) : [];
  return [differs, ...remarks.map(done.redact), ...(logged === "" ? [] : [LOG_INTRODUCTION + logged])].join("; ");
}

/** A service that exits until something else answers would have needed more time than a crash is given by default. */
function earlyEndAdvice(entry: DriftEntry, { after: { work, facts }, steps }: AppliedStepResults): string {
  // Without patience, a service that is never seen running gets no wait at all.
  const isCutShort = facts.endedWait !== undefined || (steps.length > 0 && work.crashWatch?.isPatient === false);
  const isEarly = isCutShort && !work.roles.some(({ hasOwnTimeout }) => hasOwnTimeout);
  return isEarly && isInCrashLoop(entry)
    ? "; the wait ended early, so set health_timeout if it needs time to settle"
    : "";
}

/** Names the packages and commands that ran after a resource's own step, since they may have changed it again. */
function laterCause({ resource, finding }: DriftEntry, { steps, earlier, before }: AppliedStepResults): string {
  const ran = [...(earlier?.steps ?? []), ...steps].map((step) => step.resource);
  const own = ran.lastIndexOf(resource.spec.id);
  if (own === -1 || !finding.reasons.some((reason) => reason === "content" || reason === "missing")) return "";
  const later = new Set(ran.slice(own + 1));
  const causes = before.work.everyRole
    .flatMap(({ resources }) => resources)
    .filter(({ spec }) => later.has(spec.id) && resourceType(spec.type).sideEffects?.mayCreateAnything)
    .map(({ spec }) => spec.id);
  return causes.length === 0 ? "" : `; it was written, and then changed by ${abbreviateList(causes)}`;
}

/** Returns the resource type's explanation of an error, since the code alone does not tell the user what to do. */
export function explainError({ resource, finding }: DriftEntry): string {
  const documented = resourceType(resource.spec.type).docs.reasons.find(
    ({ severity, codes }) => severity === "error" && codes.includes(finding.reasons[0] ?? ""),
  );
  return finding.severity === "error" && documented !== undefined ? ` (${documented.means})` : "";
}

/** Explanations for drift reasons that remain after every step succeeded. */
const AFTER_STEPS: Readonly<Record<string, string>> = {
  "verify-fails": "verify-fails; either apply does something else, or verify reads the wrong place",
  "verify-passes": "verify-passes; the rollback ran, but has not undone what verify reads",
  "unless-fails":
    "unless-fails; either run does not make the check pass, or the check reads a changed resource that run_on must list",
  "live-value": "live-value; the kernel adjusted the value, or a later parameter reset it",
};

/** Summarizes the last log output of a failed service, and systemd's result. */
export function serviceLogSummary(
  { resource }: DriftEntry,
  { after, redact }: Pick<AppliedStepResults, "after" | "redact">,
): string {
  const state = declaredService(resource.spec)?.state(after.facts);
  if (state) return errorSummary(state.log, redact);
  // An upgrade or an agent's session reads a unit without declaring it.
  const [unit] = resourceType(resource.spec.type).queries(resource.spec).units;
  return errorSummary((unit && after.facts.units.get(unitKey(unit))?.said) ?? [], redact);
}
