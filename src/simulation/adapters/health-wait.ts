import { type CrashWatch, LEAST_WATCH_MS, MOST_CRASHES, watchAfterRollback } from "../../model/node/crash-watch.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ChangeRequest, HealthWait } from "../../model/node/node-operation.ts";
import { withProcessesStartedSince } from "../../model/node/watched-processes.ts";
import { planHealthWait } from "../../shell/services/health-wait.ts";
import type { MemoryNode } from "../memory-node.ts";
import { advanceTime, willChange } from "../passing-time.ts";
import { containerFact } from "../stacks/read-stacks.ts";
import { answerQueries } from "./answers.ts";
import type { NodeRun } from "./node-run.ts";

const POLL_MS = 1000;
const SUSPICIOUS_POLL_MS = 250;

/** One line of `rc_list_services`. */
interface Process {
  readonly id: string;
  readonly service: string;
  readonly state: "up" | "restarting" | "failed" | "ended";
  readonly invocation: string;
  readonly restarts: number;
  /** The image of a container, or the id of a unit. */
  readonly program: string;
}

/** Simulates `renderHealthWait` in `src/shell` on the node's clock, and then reads the node. */
export function factsAfterWait(
  node: MemoryNode,
  request: ChangeRequest,
  run: Pick<NodeRun, "steps" | "undo">,
): NodeFacts {
  const plan = planHealthWait(request);
  if (plan === null) return answerQueries(node, request.queries);

  const { ms, checks, deferral = [] } = plan.wait;
  const pass = (keys: readonly string[] = []): boolean =>
    request.queries.checks.every(({ key, step }) => !keys.includes(key) || node.resultOf(step.run).exitCode === 0);
  const hasFailed = run.steps.some(({ state }) => state === "failed");
  if (!hasFailed && (deferral === "always" || !pass(deferral)))
    return { ...answerQueries(node, request.queries), isWaitDeferred: true };

  const watch = new SimulatedWatch(node, plan.wait, hasFailed ? watchAfterRollback(plan.watch) : plan.watch);
  if (!hasFailed || run.undo !== null || !plan.skipsAfterFailure) {
    watch.awaitChecks(() => pass(hasFailed ? checks?.onFailure : checks?.onSuccess), checks?.timeoutMs);
    if (checks?.slower) watch.awaitChecks(() => pass(checks.slower?.keys), checks.slower.timeoutMs);
    if ((plan.marksRestarts && watch.hasStarted) || (checks?.alwaysWaits && !checks.isTakeover && !hasFailed))
      watch.stayUp(ms);
  }

  const facts = answerQueries(node, request.queries);
  const marked = plan.marksRestarts ? withProcessesStartedSince(facts, watch.running) : facts;
  return watch.culprit === null ? marked : { ...marked, endedWait: watch.culprit };
}

/** Mirrors `watch-services.sh`. */
class SimulatedWatch {
  culprit: string | null = null;
  running: ReadonlySet<string> = new Set();
  hasStarted = false;
  readonly #node: MemoryNode;
  readonly #wait: HealthWait;
  readonly #watch: CrashWatch;
  readonly #beganMs: number;
  readonly #first: readonly Process[];
  #list: readonly Process[];
  #crashed: { readonly service: string; readonly isWaiting: boolean } | null = null;
  #recovered: readonly Process[] = [];
  #isSuspicious = false;

  constructor(node: MemoryNode, wait: HealthWait, watch: CrashWatch) {
    this.#node = node;
    this.#wait = wait;
    this.#watch = watch;
    this.#beganMs = node.nowMs;
    this.#first = this.#list = listProcesses(node);
    this.#noteRunning();
  }

  get #elapsedMs(): number {
    return this.#node.nowMs - this.#beganMs;
  }

  awaitChecks(pass: () => boolean, timeoutMs = 0): void {
    while (this.culprit === null && !pass() && this.#elapsedMs < timeoutMs) this.#pause();
    if (this.culprit === null) this.#noteRunning();
  }

  #pause(): void {
    const previous = this.#list;
    const endMs = this.#elapsedMs + POLL_MS;
    while (this.culprit === null && this.#elapsedMs < endMs) {
      const nextMs = this.#elapsedMs < LEAST_WATCH_MS ? LEAST_WATCH_MS : this.#elapsedMs + SUSPICIOUS_POLL_MS;
      this.#lookAfter((this.#isSuspicious ? Math.min(nextMs, endMs) : endMs) - this.#elapsedMs, previous);
    }
  }

  stayUp(ms: number): void {
    let isStarting = this.#crashed !== null || this.#isRestartDue();
    let endMs = this.#startStaying(ms);
    while (this.culprit === null && this.#node.nowMs < endMs) {
      const leftMs = endMs - this.#node.nowMs;
      this.#lookAfter(isStarting || willChange(this.#node) ? Math.min(POLL_MS, leftMs) : leftMs);
      const crashed = this.#crashed;
      if (this.culprit !== null) return;
      if (crashed === null && isStarting) endMs = this.#startStaying(ms);
      const startMs = Math.max(this.#watch.startMs, isStarting ? (this.#wait.checks?.timeoutMs ?? 0) : 0);
      if (crashed?.isWaiting && this.#elapsedMs < startMs) endMs = this.#node.nowMs + 2 * POLL_MS;
      else if (crashed !== null) this.culprit = crashed.service;
      isStarting = crashed !== null;
    }
    if (this.culprit === null) this.#forgetRestarts();
  }

  #forgetRestarts(): void {
    for (const { id } of this.#recovered) {
      const runtime = this.#node.runtime.get(id);
      if (runtime !== undefined) this.#node.runtime.set(id, { ...runtime, restarts: 0 });
    }
  }

  #startStaying(ms: number): number {
    if (this.culprit === null) this.#noteRunning();
    return this.#node.nowMs + Math.max(ms, this.#recovered.length === 0 ? 0 : LEAST_WATCH_MS);
  }

  #noteRunning(): void {
    const running = this.#list.filter(({ state }) => state === "up");
    const started = running.filter((process) => this.#isNewStart(process));
    this.running = new Set(running.map(({ invocation }) => invocation));
    this.hasStarted ||= started.length > 0 || this.#isRestartDue();
    this.#recovered = started.filter((running) => running.restarts > 0 && this.#watched(running)?.isOwn);
  }

  #isRestartDue(): boolean {
    const mayStart = (running: Process): boolean =>
      running.state === "restarting" && this.#watched(running)?.isOwn === true;
    return this.#watch.isPatient && this.#list.some(mayStart);
  }

  #lookAfter(ms: number, previous: readonly Process[] = this.#list): void {
    advanceTime(this.#node, ms);
    const list = listProcesses(this.#node);
    const started = list.filter(
      (running) => running.state === "up" && this.#crashes(running) <= 0 && this.#isNewStart(running),
    );
    const mayWait = ({ program }: Process): boolean =>
      this.#watch.isPatient || started.some((running) => running.program !== program);

    const crashing = list.filter(
      (running) =>
        running.state === "restarting" ||
        this.#crashes(running) > this.#crashes(previous.find(({ id }) => id === running.id)),
    );

    const hasHadTime = this.#elapsedMs >= LEAST_WATCH_MS;
    const looping = crashing.find(
      (running) =>
        hasHadTime &&
        !mayWait(running) &&
        (this.#watched(running)?.restarts ?? null) !== null &&
        this.#crashes(running) >= MOST_CRASHES,
    );

    const crashed = crashing.find((running) => this.#watched(running)?.isOwn);
    this.#list = list;
    this.#isSuspicious ||= crashed !== undefined && !mayWait(crashed) && this.#watched(crashed)?.restarts !== null;
    this.#crashed = crashed ? { service: crashed.service, isWaiting: mayWait(crashed) } : null;
    this.culprit =
      (list.find((running) => running.state === "failed" && this.#watched(running)) ?? looping)?.service ?? null;
  }

  #isNewStart({ service, invocation }: Process): boolean {
    const wasCrashing = this.#watch.crashingStacks?.some((stack) => service === `compose:${stack}`);
    return !wasCrashing && !this.#wait.known.includes(invocation);
  }

  #watched({ service }: Process): CrashWatch["services"][number] | undefined {
    return this.#watch.services.find(({ name }) => name === service);
  }

  #crashes(process: Process | undefined): number {
    if (process === undefined) return 0;
    const first = this.#first.find(({ id }) => id === process.id)?.restarts ?? 0;
    const base = Math.min(first, this.#watched(process)?.restarts ?? first);
    return process.restarts - base + Number(process.state === "restarting");
  }
}

const UNIT_STATES: Readonly<Record<string, Process["state"]>> = {
  running: "up",
  "auto-restart": "restarting",
  failed: "failed",
};

/** The simulation counts a restart at the crash, and not at the next start. */
function listProcesses(node: MemoryNode): readonly Process[] {
  const units = Array.from(node.runtime, ([id, { subState, invocation, restarts }]): Process => {
    const state = UNIT_STATES[subState] ?? "ended";
    return { id, service: id, program: id, state, invocation, restarts: restarts - Number(state === "restarting") };
  });

  const containers = node.engine.containers.map((container): Process => {
    const { id, stack, status, invocation, restarts, imageId } = containerFact(node, container);
    const state = status === "running" ? "up" : status === "restarting" ? status : "ended";
    return { id, service: `compose:${stack}`, program: imageId, state, invocation, restarts };
  });
  return [...units, ...containers];
}
