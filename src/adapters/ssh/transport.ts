import { randomBytes } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { ExpectedError } from "../../kit/expected-error.ts";
import { haveCommonHostKey, lookUpHostIdentity } from "../../kit/ssh/known-hosts.ts";
import { plural } from "../../kit/text.ts";
import type { FileContent } from "../../model/file-content.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import type { ConfirmedVisit } from "../../model/node/rollback-state.ts";
import type {
  ChangeResult,
  ConfirmChangeResult,
  NodeFailure,
  Observation,
  Transport,
  WaitCondition,
} from "../../ports/transport.ts";
import { BOOT_SECONDS, BOOTING, bootScript } from "../../shell/boot.ts";
import { parseVerdict } from "../../shell/change-script.ts";
import { lastStderrLine, loginCommand, replyFailure, type ScriptReply } from "../../shell/reply.ts";
import { changeScript, confirmScript, maxReplyBytes, observeScript, parseNodeFacts } from "../../shell/requests.ts";
import { longestStepSeconds, stepsPerProgress } from "../../shell/runner.ts";
import { parseSlowStep, slowStepScript } from "../../shell/slow-step.ts";
import { removeUploadsScript, UPLOAD_SECTION, uploadScript, uploadsOf } from "../../shell/upload.ts";
import { changeResult, stateDirectoryFailure } from "./change-result.ts";
import { isConnectFailure } from "./connect-failure.ts";
import type { ConnectionPool } from "./connection-pool.ts";
import { type ConnectionOptions, openConnections } from "./connections.ts";
import type { UnopenedSession } from "./link.ts";
import { readingLimits } from "./reading-limits.ts";
import { runScript, type ScriptRequest } from "./run-script.ts";

/**
 * Implements the `Transport` port over SSH, with one connection per node and one script per call. Node failures are
 * returned as outcomes, but a missing or unusable key aborts the run on first use.
 */
export async function sshTransport(options: ConnectionOptions): Promise<Transport> {
  const opened = await openConnections(options);
  if (opened.kind === "trouble") return withoutKeys(opened.message);

  const { pool, knownHosts } = opened;
  const unlessTimedOut = skipLateNodes();
  const confirmPaced = pacedConfirmations(pool);
  return {
    observe: (target, queries, patience) =>
      unlessTimedOut(target, () =>
        patience === undefined ? observe(pool, target, queries) : observeWhenBack(pool, target, queries, patience),
      ),
    confirm: (target, visit) => unlessTimedOut(target, () => confirmPaced(target, visit)),
    change: (target, request, onStep) => unlessTimedOut(target, () => change(pool, target, request, onStep)),
    isSameHost: (one, other) =>
      haveCommonHostKey(
        lookUpHostIdentity(knownHosts, one.address, one.port),
        lookUpHostIdentity(knownHosts, other.address, other.port),
      ),
    close: () => pool.close(),
  };
}

/**
 * Returns a wrapper that skips a node for the rest of the run once it has exceeded its time limit, so that it delays
 * the run only once.
 */
function skipLateNodes() {
  const late = new Map<string, NodeFailure>();
  return async <Answer extends Observation | ChangeResult | ConfirmChangeResult>(
    { name }: NodeTarget,
    call: () => Promise<Answer>,
  ): Promise<Answer | NodeFailure> => {
    const known = late.get(name);
    if (known !== undefined) return known;
    const answer = await call();
    if (answer.kind === "failure" && answer.isLate === true) late.set(name, answer);
    return answer;
  };
}

async function observe(pool: ConnectionPool, target: NodeTarget, queries: NodeQueries): Promise<Observation> {
  const answer = await runWithoutSteps(pool, target, queries, (setting) => observeScript(queries, setting));
  return "kind" in answer ? answer : { kind: "observed", facts: parseNodeFacts(answer.sections, queries) };
}

async function runWithoutSteps(
  pool: ConnectionPool,
  target: NodeTarget,
  queries: NodeQueries,
  scriptOf: (setting: { readonly boundary: string }) => string,
  useNewConnection = false,
): Promise<{ readonly sections: ReadonlyMap<string, string> } | NodeFailure> {
  const boundary = newBoundary();
  const limits = { ...readingLimits(queries, target), maxBytes: maxReplyBytes(queries) };

  const exchange = { boundary, script: scriptOf({ boundary }), ...limits, onStep: () => {} };
  const reply = await withUploads(pool, target, uploadsOf(queries.payloads, exchange.script), () =>
    ask(pool, target, exchange, useNewConnection),
  );
  if ("kind" in reply) return reply;

  const failure = replyFailure(reply, target.become, false);
  return failure === undefined ? { sections: reply.frame.sections } : { kind: "failure", ...failure };
}

/** The least time that a node gets for a reboot. A longer `visit_timeout` extends it. */
const BOOT_MS = 600_000;
/** The polling interval while a connection is open, when polls are cheap. */
const POLL_MS = 1000;
/**
 * `ufw limit` rejects the sixth connection within 30 seconds, and each rejected attempt extends the ban. These pauses
 * allow four attempts in that time, which leaves one for the confirmation.
 */
const FIRST_RECONNECT_MS = 4000;
const RECONNECT_MS = 10_000;
const RATE_LIMIT = { connections: 5, windowMs: 31_000 };
/** A short idle timeout for polls, because a rebooting machine can go silent in the middle of a reply. */
const BOOT_SILENCE_MS = 5000;

async function observeWhenBack(
  pool: ConnectionPool,
  target: NodeTarget,
  queries: NodeQueries,
  patience: WaitCondition,
): Promise<Observation> {
  const longestMs = patience.until === "booted" ? Math.max(BOOT_MS, target.visitTimeoutMs) : patience.withinMs;
  const end = performance.now() + longestMs;
  const stepTimeoutMs = Math.min(BOOT_SILENCE_MS, target.stepTimeoutMs);
  const impatient: NodeTarget = { ...target, stepTimeoutMs, connectsOnce: true };

  const failures: NodeFailure[] = [];
  let pauseMs = POLL_MS;
  for (;;) {
    await setTimeout(Math.min(pauseMs, Math.max(POLL_MS, end - performance.now())));
    const observation = await observe(pool, impatient, NO_QUERIES);
    if (observation.kind === "observed") {
      if (isBack(observation.facts, patience)) return observeAfterBoot(pool, target, queries);
      pauseMs = POLL_MS;
    } else {
      // A host key error means that a different machine is answering, so waiting will not help.
      if (observation.outcome.startsWith("host-key-")) return observation;
      // A transfer may take hours, which is no reason to wait that long for a node that is gone.
      if (patience.until === "idle") return observation;
      failures.push(observation);
      pauseMs = failures.length === 1 ? FIRST_RECONNECT_MS : RECONNECT_MS;
    }
    if (performance.now() >= end) return waitFailure(observation, failures, longestMs);
  }
}

function isBack({ identity, undone, busy }: NodeFacts, patience: WaitCondition): boolean {
  if (patience.until === "booted") return identity.bootId !== patience.bootId;
  if (patience.until === "idle" && busy) return false;
  return ![...undone.values()].some(({ state }) => state === "armed" || state === "undoing");
}

/**
 * Picks the failure to report after waiting. An earlier login failure wins, because sshd later drops such clients and
 * hides the cause.
 */
function waitFailure(last: Observation, failures: readonly NodeFailure[], waitedMs: number): NodeFailure {
  if (last.kind === "observed")
    return {
      kind: "failure",
      outcome: "timed-out",
      message: `not back within ${plural(Math.ceil(waitedMs / 60_000), "minute")}`,
    };
  if (last.outcome !== "unreachable") return last;
  return failures.findLast(({ outcome }) => outcome === "auth-failed") ?? last;
}

/**
 * Waits for the boot to finish before checking the node, since sshd starts before other services. After the timeout it
 * checks anyway.
 */
async function observeAfterBoot(pool: ConnectionPool, target: NodeTarget, queries: NodeQueries): Promise<Observation> {
  const end = performance.now() + BOOT_SECONDS * 1000;
  while (performance.now() < end) {
    const answer = await runWithoutSteps(pool, { ...target, connectsOnce: true }, NO_QUERIES, bootScript);
    const hasFailed = "kind" in answer;
    if (!hasFailed && !answer.sections.has(BOOTING)) break;
    await setTimeout(hasFailed ? RECONNECT_MS : POLL_MS);
  }
  return observe(pool, target, queries);
}

/**
 * Returns a `confirm` function that waits out a firewall's rate limit, which repeated connections can trigger, instead
 * of reporting a lockout.
 */
function pacedConfirmations(pool: ConnectionPool): Transport["confirm"] {
  const connected = new Map<string, readonly number[]>();
  return async (target, visit) => {
    const now = performance.now();
    const recent = (connected.get(target.name) ?? []).filter((at) => now - at < RATE_LIMIT.windowMs);
    const answer = await confirm(pool, target, visit);
    if (!visit.useNewConnection) return answer;
    if (answer.kind !== "failure") connected.set(target.name, [...recent, now]);

    // The run's main connection also counts towards the firewall's rate limit.
    const mayBeLimited = recent.length + 1 >= RATE_LIMIT.connections;
    const isUnreachable = answer.kind === "failure" && answer.outcome === "unreachable";
    if (!isUnreachable || !mayBeLimited) return answer;

    await setTimeout(RATE_LIMIT.windowMs);
    return confirm(pool, target, visit);
  };
}

async function change(
  pool: ConnectionPool,
  target: NodeTarget,
  request: ChangeRequest,
  onStep: (index: number) => void,
): Promise<ChangeResult> {
  const boundary = newBoundary();
  const script = changeScript(request, { boundary });
  const limits = {
    idleTimeoutMs: longestSilenceMs(request),
    longestMs: target.visitTimeoutMs + longestWaitMs(request),
    maxBytes: maxReplyBytes(request.queries, request.steps.length),
  };

  const reply = await withUploads(pool, target, uploadsOf(request, script), () =>
    ask(pool, target, { boundary, script, ...limits, onStep }),
  );
  if ("kind" in reply) return reply;

  const failure = replyFailure(reply, target.become, true);
  if (failure !== undefined) return withCauseOfDelay({ kind: "failure", ...failure }, pool, target);

  const { sections } = reply.frame;
  return changeResult(
    parseVerdict(sections),
    request,
    () => parseNodeFacts(sections, request.queries),
    lastStderrLine(reply),
  );
}

/** The node has already used up its time, so it gets only a little more to say why. */
const CAUSE_OF_DELAY_MS = 10_000;

async function withCauseOfDelay(failure: NodeFailure, pool: ConnectionPool, target: NodeTarget): Promise<NodeFailure> {
  if (failure.outcome !== "in-work") return failure;

  const visitTimeoutMs = Math.min(CAUSE_OF_DELAY_MS, target.visitTimeoutMs);
  const impatient: NodeTarget = { ...target, visitTimeoutMs, connectsOnce: true };
  const answer = await runWithoutSteps(pool, impatient, NO_QUERIES, slowStepScript);
  const cause = "kind" in answer ? null : parseSlowStep(answer.sections);
  return cause === null ? failure : { ...failure, message: `it waits for ${cause}; ${failure.message}` };
}

async function confirm(pool: ConnectionPool, target: NodeTarget, visit: ConfirmedVisit): Promise<ConfirmChangeResult> {
  const scriptOf = (setting: { readonly boundary: string }) => confirmScript(visit, setting);
  const answer = await runWithoutSteps(pool, target, NO_QUERIES, scriptOf, visit.useNewConnection);
  if ("kind" in answer) return answer;
  return { kind: answer.sections.get("confirm")?.trim() === "confirmed" ? "confirmed" : "late" };
}

/** Uploads large files before the script that reads them, and removes them afterwards unless the script may still be running. */
async function withUploads(
  pool: ConnectionPool,
  target: NodeTarget,
  contents: readonly FileContent[],
  run: () => Promise<ScriptReply | NodeFailure>,
): Promise<ScriptReply | NodeFailure> {
  if (contents.length === 0) return run();

  // The first failure skips the remaining uploads and the script.
  let failure: NodeFailure | null = null;
  for (const content of contents) failure ??= await upload(pool, target, content);
  const reply = failure ?? (await run());

  const hasEnded = "kind" in reply ? reply.outcome === "failed" : reply.end === "complete";
  if (hasEnded) await runWithoutSteps(pool, target, NO_QUERIES, (setting) => removeUploadsScript(contents, setting));
  return reply;
}

async function upload(pool: ConnectionPool, target: NodeTarget, content: FileContent): Promise<NodeFailure | null> {
  const boundary = newBoundary();
  const reply = await ask(pool, target, {
    boundary,
    script: uploadScript(content, { boundary }),
    upload: content,
    idleTimeoutMs: target.stepTimeoutMs,
    longestMs: target.visitTimeoutMs,
    maxBytes: maxReplyBytes(NO_QUERIES),
    onStep: () => {},
  });
  if ("kind" in reply) return reply;

  const failure = replyFailure(reply, target.become, false);
  if (failure !== undefined) return { kind: "failure", ...failure, message: `an upload failed: ${failure.message}` };

  const result = reply.frame.sections.get(UPLOAD_SECTION)?.trim();
  return result === "received" ? null : stateDirectoryFailure(result === "full", lastStderrLine(reply));
}

/** Sends one script. A pooled connection that died while it was idle is replaced. */
async function ask(
  pool: ConnectionPool,
  target: NodeTarget,
  exchange: Omit<ScriptRequest, "command" | "openTimeoutMs">,
  useNewConnection = false,
): Promise<ScriptReply | NodeFailure> {
  const conversation = { ...exchange, command: loginCommand(target.become), openTimeoutMs: target.connectTimeoutMs };
  for (;;) {
    const lease = await (useNewConnection ? pool.leaseAgain(target) : pool.lease(target));
    if (isConnectFailure(lease)) return { kind: "failure", outcome: lease.outcome, message: lease.message };

    const reply = await runScript(lease.link, conversation);
    if (!("kind" in reply)) {
      lease.giveBack(reply.end === "complete" || reply.end === "exited" ? "fine" : "broken");
      return reply;
    }

    lease.giveBack("broken");
    if (!lease.reused || reply.why === "refused") return unopenedFailure(reply, target);
  }
}

function unopenedFailure(unopened: UnopenedSession, target: NodeTarget): NodeFailure {
  const { name, connectTimeoutMs } = target;
  switch (unopened.why) {
    case "no-answer": {
      const message = `${name} accepted the login but started no session within ${connectTimeoutMs / 1000} s; nothing was changed`;
      return { kind: "failure", outcome: "timed-out", message };
    }
    case "link-lost":
      return {
        kind: "failure",
        outcome: "unreachable",
        message: "the connection was lost after the login; nothing was changed",
      };
    case "refused": {
      const message = `its sshd runs no commands for this account (${unopened.detail}); see MaxSessions and ForceCommand`;
      return { kind: "failure", outcome: "unsupported-node", message };
    }
  }
}

/**
 * Returns how long a change may produce no output, allowing for slow steps and for an older run that must stop first.
 */
function longestSilenceMs(request: ChangeRequest): number {
  const operations = Math.max(1, ...request.steps.map((step) => step.operations.length));
  const rounds = Math.max(2, operations * stepsPerProgress(request));
  return 1000 * longestStepSeconds(request) * rounds + longestWaitMs(request);
}

/** A health check can have so many retries that a timer would overflow. */
const MAX_STEP_WAIT_MS = 24 * 3_600_000;

function longestWaitMs({ steps, healthWait }: ChangeRequest): number {
  const inSteps = steps.reduce((sum, { waitMs = 0 }) => sum + waitMs, 0);
  return Math.min(inSteps, MAX_STEP_WAIT_MS) + (healthWait?.ms ?? 0);
}

function newBoundary(): string {
  return randomBytes(16).toString("hex");
}

const IN_WORKFLOWS = `workflows read the key from the secret ROLLCALL_SSH_KEY; ${formatCommand("doctor", "--repo")} checks that it is set`;

function withoutKeys(message: string): Transport {
  const end = () => Promise.reject(new ExpectedError(message, { code: "ssh-key-unusable", hint: IN_WORKFLOWS }));
  return {
    observe: end,
    change: end,
    confirm: end,
    isSameHost: () => false,
    close: async () => {},
  };
}
