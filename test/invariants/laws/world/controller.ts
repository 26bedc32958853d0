import type { FileContent } from "../../../../src/model/file-content.ts";
import type { ChangeRequest, Step } from "../../../../src/model/node/node-operation.ts";
import type { NodeQueries } from "../../../../src/model/node/node-query.ts";
import type { ChangeResult, Transport } from "../../../../src/ports/transport.ts";
import type { Fault, FaultBoundary, OrphanedRunFate } from "../../../../src/simulation/adapters/faults.ts";
import { BETWEEN_CONTACTS_MS, MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import type { StoreFault } from "../../../../src/simulation/adapters/observed/store-faults.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { inOneProcess } from "../../../support/simulation/one-process.ts";
import { Promptness } from "../promptness.ts";
import { effectOf } from "./declared.ts";
import { nameOf } from "./kind.ts";

/** When the controller is killed: during its n-th change of a node, or around its n-th call to the store. */
export type Death =
  | {
      readonly node: string;
      readonly nth: number | readonly number[];
      /** A number means after the first operation of the step with that index. */
      readonly at: FaultBoundary | number;
      readonly orphan: OrphanedRunFate;
      /** Whether only the link to the node is cut, while the controller keeps running. */
      readonly isCut?: boolean;
      /** Whether the node then stays unreachable. */
      readonly staysOff?: boolean;
    }
  | { readonly store: StoreFault["on"]; readonly nth: number; readonly at: "before" | "after" };

export function deathOnNode(death: Death | null): Fault[] {
  if (death === null || !("node" in death)) return [];
  const { node, nth, orphan, at, isCut = false } = death;
  const moment = typeof at === "number" ? { step: at, operation: 1 } : at;
  const fault = isCut ? "link-lost" : "controller-killed";
  return [nth].flat().map((one) => ({ node, on: { kind: "change", nth: one }, fault, orphan, at: moment }));
}

export function deathAtStore(death: Death | null): StoreFault[] {
  if (death === null || !("store" in death)) return [];
  return [{ on: death.store, nth: death.nth, fault: "controller-killed", at: death.at }];
}

/** Returns faults that refuse every push from number `from` on, counting from 1. With null, all pushes succeed. */
export function refusals(from: number | null): StoreFault[] {
  const pushes = from === null ? [] : Array.from({ length: 30 }, (_, index) => index + from - 1);
  return pushes.map((nth) => ({ on: "record", nth, fault: "refused", message: "protected" }));
}

/** A store that calls a hook before each push. */
export class WatchedStore extends MemoryStore {
  before: (moment: string) => Promise<void> = async () => {};

  override async record(...args: Parameters<MemoryStore["record"]>): ReturnType<MemoryStore["record"]> {
    await this.before(`push ${this.calls("record") + 1}`);
    return super.record(...args);
  }
}

/** Callbacks through which the simulated fleet observes one controller's traffic. */
export interface Witness {
  /** Called when the node has answered these queries. */
  readonly read: (node: string, queries: NodeQueries) => void;
  /** Called when steps of this role are sent to the node. */
  readonly sent: (node: string, role: string) => void;
  /** Called when any request is about to reach a node that is up. */
  readonly requested: (node: string, request: ChangeRequest) => void;
  /** Called with the answer to each request that reached a node. */
  readonly answered: (node: string, request: ChangeRequest, answer: ChangeResult) => void;
  /** Called for each read-only contact, even if the node is unreachable. */
  readonly looked: (node: string) => void;
  /** Called when the answer to a change is lost. Returns whether the node stays unreachable. */
  readonly lost: (node: string) => boolean;
  /** Called just before the node is changed. */
  readonly before: (node: string, steps: readonly Step[]) => Promise<void>;
}

/**
 * One controller's transport to the nodes. It is killed together with its store. A step that writes a `cuts` file drops
 * the link and makes the machine unreachable.
 */
export class Controller implements Transport {
  readonly #inner: MemoryTransport;
  readonly #up: Map<string, MemoryNode>;
  readonly #faults: Fault[];
  readonly #alive: Transport;
  readonly #witness: Witness;
  readonly promptness = new Promptness();
  #atWork = 0;
  /** The highest number of nodes that were changed at the same time. */
  mostAtWork = 0;
  /** Every requested change. `nth` counts from 0 for each node. */
  readonly changes: { readonly node: string; readonly nth: number; readonly steps: readonly Step[] }[] = [];

  /** `up` holds the reachable nodes, and loses a node when a change cuts it off. */
  constructor(up: Map<string, MemoryNode>, store: MemoryStore, faults: Fault[], witness: Witness) {
    this.#inner = new MemoryTransport(up, faults);
    this.#up = up;
    this.#faults = faults;
    this.#alive = inOneProcess(this.#inner, store);
    this.#witness = witness;
  }

  async observe(...args: Parameters<Transport["observe"]>): ReturnType<Transport["observe"]> {
    const [{ name }, queries] = args;
    this.#witness.looked(name);
    const answer = await this.#alive.observe(...args);
    if (answer.kind === "observed") this.#witness.read(name, queries);
    return answer;
  }

  async change(...args: Parameters<Transport["change"]>): ReturnType<Transport["change"]> {
    const [{ name }, { steps, queries }] = args;
    this.changes.push({ node: name, nth: this.#inner.calls(name).change, steps });
    this.mostAtWork = Math.max(this.mostAtWork, ++this.#atWork);
    await this.#witness.before(name, steps);
    const at = this.#up.has(name) ? steps.findIndex(cutsOff) : -1;
    if (at >= 0) {
      const moment = { step: at, operation: steps[at]?.operations.length ?? 0 };
      const on = { kind: "change" as const, nth: this.#inner.calls(name).change };
      this.#faults.push({ node: name, on, fault: "link-lost", at: moment, orphan: "dies" });
    }
    if (this.#up.has(name)) this.#witness.requested(name, args[1]);
    for (const { role } of steps) this.#witness.sent(name, nameOf(role));
    const node = this.#up.get(name);
    const judgeWait = node && this.promptness.watch(name, node, args[1]);
    const beganMs = (node?.nowMs ?? 0) + BETWEEN_CONTACTS_MS + (node?.delayMs ?? 0);
    const answer = await this.#alive.change(...args).finally(() => this.#atWork--);
    if (answer.kind === "changed") judgeWait?.(node.nowMs - beganMs);
    this.#witness.answered(name, args[1], answer);
    if (answer.kind === "failure" && (this.#witness.lost(name) || at >= 0)) this.#up.delete(name);
    if (answer.kind === "changed") this.#witness.read(name, queries);
    return answer;
  }

  async confirm(...args: Parameters<Transport["confirm"]>): ReturnType<Transport["confirm"]> {
    return this.#alive.confirm(...args);
  }

  isSameHost(...places: Parameters<Transport["isSameHost"]>): boolean {
    return this.#inner.isSameHost(...places);
  }

  close(): Promise<void> {
    return this.#inner.close();
  }
}

function cutsOff({ operations }: Step): boolean {
  return operations.some(
    (operation) => operation.do === "write-file" && effectOf(textOf(operation.content)) === "cuts",
  );
}

export function textOf(content: FileContent): string {
  return new TextDecoder().decode(content.bytes());
}
