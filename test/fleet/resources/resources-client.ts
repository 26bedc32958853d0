import { randomBytes } from "node:crypto";
import type { NodeFacts, StepResult } from "../../../src/model/node/node-facts.ts";
import type { NodeOperation, Step } from "../../../src/model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../../src/model/node/node-query.ts";
import { parseVerdict } from "../../../src/shell/change-script.ts";
import { frameReader } from "../../../src/shell/framing.ts";
import { changeScript, observeScript, parseNodeFacts } from "../../../src/shell/requests.ts";
import { uploadsOf } from "../../../src/shell/upload.ts";
import type { FleetNode } from "../fleet-node.ts";

/** Runs rollcall's query and operation scripts on a real node, without ssh. */
export class ResourcesClient {
  readonly #node: FleetNode;
  readonly #stepTimeoutMs: number;
  #epoch = 0;
  /** The fence that the node last reported. It is undefined after a change that did not finish. */
  #fence: NodeFacts["fence"] | undefined;

  constructor(node: FleetNode, stepTimeoutMs = 30_000) {
    this.#node = node;
    this.#stepTimeoutMs = stepTimeoutMs;
  }

  async observe(queries: Partial<NodeQueries>, shell = "/bin/sh"): Promise<NodeFacts> {
    const all = { ...NO_QUERIES, ...queries };
    const boundary = randomBytes(16).toString("hex");
    const facts = parseNodeFacts(await this.#sections(observeScript(all, { boundary }), boundary, shell), all);
    this.#fence = facts.fence;
    return facts;
  }

  /** Runs each operation as an independent step. */
  async act(...operations: readonly NodeOperation[]): Promise<readonly StepResult[]> {
    const steps = operations.map((operation, index): Step => {
      const role = `r${index}`;
      return { role, resource: `${operation.do}:${index}`, needs: [role], operations: [operation] };
    });
    return (await this.change(steps)).steps;
  }

  async change(
    steps: readonly Step[],
    queries: NodeQueries = NO_QUERIES,
    healthWaitMs = 0,
  ): Promise<{ readonly steps: readonly StepResult[]; readonly facts: NodeFacts }> {
    const fence = this.#fence === undefined ? (await this.observe({})).fence : this.#fence;
    this.#fence = undefined;
    const boundary = randomBytes(16).toString("hex");
    this.#epoch = Math.max(this.#epoch, fence?.epoch ?? 0) + 1;
    const request = {
      runId: `test-${this.#epoch}`,
      fence: { epoch: this.#epoch, seen: fence },
      steps,
      queries,
      stepTimeoutMs: this.#stepTimeoutMs,
      healthWait: { ms: healthWaitMs, known: [] },
    };
    const script = changeScript(request, { boundary });
    // The transport uploads large content before it sends the script.
    for (const { sha256, bytes } of uploadsOf(request, script))
      await this.#node.exec(`umask 077; mkdir -p /var/lib/rollcall/uploads; cat >/var/lib/rollcall/uploads/${sha256}`, {
        stdin: bytes(),
      });
    const sections = await this.#sections(script, boundary);
    const verdict = parseVerdict(sections);
    if (verdict?.kind !== "ran") throw new Error(`the change did not run: ${JSON.stringify(verdict)}`);
    const facts = parseNodeFacts(sections, queries);
    this.#fence = facts.fence;
    return { steps: verdict.outcome.steps, facts };
  }

  async #sections(script: string, boundary: string, shell = "/bin/sh"): Promise<ReadonlyMap<string, string>> {
    const { code, stdout, stderr } = await this.#node.exec(`exec ${shell} -s`, { stdin: script, timeoutMs: 90_000 });
    const reader = frameReader(boundary);
    reader.push(Buffer.from(stdout, "utf8").toString("latin1"));
    const { status, sections } = reader.frame();
    if (status !== 0) throw new Error(`no end mark (exit ${code}): ${stdout.slice(-500)}\n${stderr.slice(-2000)}`);
    return sections;
  }
}

/** Returns `done` or the failure code for each step. */
export function outcomes(steps: readonly StepResult[]): string[] {
  return steps.map(({ state, code, detail }) => (state === "done" ? state : (code ?? `${state}: ${detail}`)));
}
