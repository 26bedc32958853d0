import type { ChangeRequest } from "../../../src/model/node/node-operation.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { LOOPING_SERVICE, secretOn } from "./world/programs.ts";

/** A node notices a crash at its next look, which is a second later. */
const SLACK_MS = 2000;

/** Checks the promptness law during one command, on the clocks of the machines. */
export class Promptness {
  readonly breaches: string[] = [];
  /** For each node, how long it has waited while its two roles had different secrets. */
  readonly #gapMs = new Map<string, number>();
  /** For each node, the invocations that had failed before this command, and so say nothing about its changes. */
  readonly #failedBefore = new Map<string, readonly unknown[]>();

  /** Call this before a request, and its result after the answer, with the time that the node has waited. */
  watch(name: string, node: MemoryNode, { steps }: ChangeRequest): (waitedMs: number) => void {
    const steady = [...node.runtime].flatMap(([key, { subState, crash }]) =>
      subState === "running" && !crash ? key : [],
    );
    const failedBefore = this.#failedBefore.get(name) ?? failedInvocations(node);
    this.#failedBefore.set(name, failedBefore);
    // The other roles of a joint visit still need their wait.
    const isOfOneRole = new Set(steps.map(({ role }) => role)).size === 1;
    const wasSplit = isSplit(node);
    return (waitedMs) => {
      for (const [key, { activeState, crash, restarts, invocation }] of node.runtime) {
        const lifeMs = crash?.afterMs ?? 0;
        const hasFailed = activeState === "failed" && !failedBefore.includes(invocation);
        if (hasFailed && crash && isOfOneRole && waitedMs > lifeMs + SLACK_MS)
          this.breaches.push(`${name} kept waiting after systemd had given up ${key}`);
        if (key === LOOPING_SERVICE && steady.includes(key) && restarts >= 3 && waitedMs > 3 * lifeMs + SLACK_MS)
          this.breaches.push(`${name} kept waiting after the third crash of ${key}`);
      }
      const gapMs = this.#gapMs.get(name) ?? 0;
      if (wasSplit && !isSplit(node) && steps.length > 0 && gapMs > SLACK_MS)
        this.breaches.push(`${name} waited between two roles that share a new secret`);
      this.#gapMs.set(name, isSplit(node) ? gapMs + waitedMs : 0);
    };
  }
}

function failedInvocations(node: MemoryNode) {
  return [...node.runtime.values()].filter(({ activeState }) => activeState === "failed").map((one) => one.invocation);
}

function isSplit(node: MemoryNode): boolean {
  const [one, other] = ["a", "b"].map((role) => secretOn(node, role));
  return one !== undefined && other !== undefined && one !== other;
}
