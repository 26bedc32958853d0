import { expect } from "vitest";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { dataFilePath } from "../../../src/model/data/data-status.ts";
import { contentText } from "../../../src/model/text-content.ts";
import { ControllerKilled, type Fault } from "../../../src/simulation/adapters/faults.ts";
import { runAutomaticRollback } from "../../../src/simulation/adapters/undo.ts";
import { putFile, removeFile } from "../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { simulatedImageId } from "../../../src/simulation/stacks/memory-engine.ts";
import { stopStack } from "../../../src/simulation/stacks/stack-operations.ts";
import type { Answer } from "../../support/workspace/fleet-desk.ts";
import { advisedCommands, typeCommand } from "../../support/workspace/type-command.ts";
import { MigratingFleet, type MigratingOptions } from "./migrating-fleet.ts";

const [UNIT, STACK] = ["role:shop", "compose:shop"];

function afterPush<Item>(list: Item[], listen: (item: Item) => void): void {
  const value = (item: Item): void => {
    list[list.length] = item;
    listen(item);
  };
  Object.defineProperty(list, "push", { value });
}

/** The schema of the data on one machine. The job only migrates forwards, and a snapshot brings its schema back. */
class Data {
  version = 1;
  hasLostWrites = false;
  checked = { start: 0, pair: "" };
  readonly #node: MemoryNode;
  readonly #snapshots = new Map<string, number>();
  #requested: string | undefined;

  readonly #refusingTags = new Set<number>();

  constructor(node: MemoryNode, original?: Data) {
    this.#node = node;
    afterPush(node.engine.jobRuns, () => this.#migrate());
    afterPush(node.journal, ({ operation }) => operation.do === "own" && this.#follow(operation));
    if (original === undefined) this.backUp();
    else this.#copy(original);
  }

  #copy(original: Data): void {
    Object.assign(this, original);
    this.#requested = original.#requested;
    for (const [id, version] of original.#snapshots) this.#snapshots.set(id, version);
    for (const tag of original.#refusingTags) this.crashOnNewer(tag);
  }

  backUp(id = sha256Hex(STACK)): void {
    this.#snapshots.set(id, this.version);
    this.#node.values.set(`images ${id}`, `image app app:${this.version}`);
  }

  /** A request that has gone without an opening has been restored. */
  readRequest(): void {
    const file = this.#node.files.get(dataFilePath(STACK, "request"));
    const restored = file === undefined ? this.#snapshots.get(this.#requested) : undefined;
    if (restored !== undefined) {
      this.backUp(sha256Hex(`replaced ${STACK}`));
      this.version = restored;
    }
    this.#requested = file && contentText(file.content).split(/\s/)[1];
  }

  /** Makes a version refuse a later schema. */
  crashOnNewer(tag: number): void {
    this.#refusingTags.add(tag);
    const { crashing } = this.#node.engine;
    const get = crashing.get.bind(crashing);
    crashing.get = (id) => {
      this.readRequest();
      return id === simulatedImageId(`app:${tag}`) && this.version > tag ? { afterMs: 0, says: "too new" } : get(id);
    };
  }

  #migrate(): void {
    this.readRequest();
    const { imageId } = this.#node.engine.containers.find(({ service }) => service === "migrate");
    for (let tag = this.version; tag < 50; tag++) if (simulatedImageId(`app:${tag}`) === imageId) this.version = tag;
  }

  #follow({ name, input }): void {
    if (name === "try-stack" || input.command === "accept") this.#requested = undefined;
    if (name === "restore-stack-data" && this.#requested === undefined) this.hasLostWrites = true;
    this.readRequest();
    if (name === "close-stack") this.#snapshots.set(this.#requested, this.version);
    if (input.command === "save") this.backUp();
  }
}

export const FLEETS = {
  "one node": { n1: "production" },
  "two nodes": { n1: "production", n2: "production" },
  stages: { n1: "staging", n2: "production" },
};

export const ROLES = {
  plain: {},
  drained: { drain: { out: "take out", in: "put back" }, rollout: { max_unavailable: "1" } },
  print: { rollout: { on_failure: "print" } },
};

/** An interruption applies to the next command. */
export const EVENTS = {
  "good release": (days) => days.release(),
  "crashing release": (days) => days.release((tag) => days.fleet.crashes(tag)),
  "release that crashes on the last node": (days) =>
    days.release((tag) => days.lastNode.engine.crashing.set(simulatedImageId(`app:${tag}`), { afterMs: 0, says: "" })),
  "release that fails once open": (days) => days.release((tag) => days.fleet.late.add(tag)),
  "mistyped tag": (days) => days.release((tag) => days.lastNode.engine.registry.set(`app:${tag}`, null)),
  "refused release": (days) => days.release(undefined, { services: { cron: { image: "cron:1", restart: "always" } } }),
  "release while the backup is damaged": (days) => days.releaseWhileDamaged(),
  "revert that cannot read the data": (days) => days.revert(),
  "release whose drain.in fails": (days) => days.releaseWithout("put back"),
  "release whose drain.out fails": (days) => days.releaseWithout("take out"),
  "release that misses a node": (days) => {
    days.desk.faults = [{ node: "n1", fault: "unreachable" }];
    return days.release();
  },
  "stopped containers": ({ lastNode }) => stopStack(lastNode, "shop"),
  apply: (days) => days.run(days.desk.apply()),
  "other setting": (days) => days.ship({ greeting: `hello-${days.story.length}` }),
  "other secret": (days) => {
    days.desk.secrets = { ...days.desk.secrets, "env:TOKEN": `token-number-${days.story.length}` };
    return days.run(days.desk.reconcile());
  },
  "toggle the key": ({ fleet: { options } }) => {
    options.stack = "rollback_data" in options.stack ? {} : { rollback_data: "true" };
  },
  "checks recover": ({ fleet }) => fleet.late.clear(),
  "controller is killed": (days) => days.interrupt({ fault: "controller-killed", at: "end", orphan: "finishes" }),
  "controller is killed during the pull": (days) =>
    days.interrupt({ fault: "controller-killed", at: "end", orphan: "dies", on: { kind: "change", nth: 0 } }),
  "link is lost": (days) => days.interrupt({ fault: "link-lost", at: "end", orphan: "finishes" }),
  ...Object.fromEntries(
    [1, 3, 4, 5, 6].map((step) => [
      `script dies at step ${step}`,
      (days: ReleaseDays) => days.interrupt({ fault: "link-lost", at: { step, operation: 0 }, orphan: "dies" }),
    ]),
  ),
  freeze: ({ desk }) => desk.freeze("an incident"),
  unfreeze: ({ desk }) => desk.unfreeze(),
  cancel: ({ desk }) => desk.signal("cancel", UNIT, { reason: "it is wrong" }),
  retry: async (days) => {
    await days.desk.signal("retry", UNIT);
    await days.run(days.desk.reconcile());
  },
  night: (days) => days.night(),
  restart: (days) => days.run(days.desk.restart(UNIT)),
  rollback: (days) => days.rollBack(false),
  "rollback --with-data": (days) => days.rollBack(true),
  "printed restore": (days) => days.finishRestores(),
  "restore the backup": (days) =>
    days.run(days.desk.restore("n1", { unit: UNIT, snapshot: sha256Hex(STACK).slice(0, 8) })),
  "restore --as-is": (days) =>
    days.fleet.hasRequest("n1") || days.run(days.desk.restore("n1", { unit: UNIT, isEmpty: true })),
} satisfies Record<string, (days: ReleaseDays) => unknown>;

export type History = readonly [keyof typeof FLEETS, keyof typeof ROLES, ...string[]];

/** Plays a history, and checks after each command that no open stack is older than its data, or is advised to be. */
export class ReleaseDays {
  readonly story: string[] = [];
  readonly fleet: MigratingFleet;
  readonly desk: MigratingFleet["desk"];
  readonly lastNode: MemoryNode;
  readonly #history: History;
  readonly #data = new Map<string, Data>();
  #count = 1;
  /** The tags of the commits whose rollout has completed. */
  readonly #verified = new Map<string, number>();

  readonly #followed = new Set<string>();
  readonly #isCopy: boolean;

  constructor(history: History, original?: ReleaseDays) {
    this.#isCopy = original !== undefined;
    this.#history = history;
    this.fleet = original?.fleet.clone() ?? new MigratingFleet(FLEETS[history[0]]);
    this.desk = this.fleet.desk;
    this.desk.commitOf = (count) => sha256Hex(String(count)).slice(0, 40);
    this.lastNode = [...this.desk.nodes.values()].at(-1);
    for (const [name, node] of this.desk.nodes) this.#data.set(name, new Data(node, original?.#data.get(name)));
  }

  async play(): Promise<void> {
    const [, role, ...events] = this.#history;
    await this.ship({ role: ROLES[role] });
    for (const name of [...events, "night"]) {
      this.story.push(`== ${name}`);
      await EVENTS[name](this);
    }
    this.story.push("== the way forward");
    await this.desk.unfreeze();
    await this.finishRestores();
    this.fleet.merge({ tag: String(++this.#count), services: {} });
    // The hold of a rollback and a cancellation each need a start.
    for (const reason of ["it is correct", "it may go on"]) await this.desk.signal("start", UNIT, { reason });
    await this.run(this.desk.reconcile());
    for (const name of this.#data.keys()) expect(this.fleet.tagOn(name), "no way forward").toBe(String(this.#count));
  }

  release(prepare?: (tag: string) => unknown, more: Partial<MigratingOptions> = {}): Promise<unknown> {
    const tag = String(++this.#count);
    prepare?.(tag);
    // The first request of a release only pulls its images.
    this.desk.faults = this.desk.faults.map((one) => ({ ...one, on: one.on && { nth: 1, ...one.on } }));
    return this.ship({ tag, services: {}, ...more });
  }

  async releaseWithout(command: string): Promise<void> {
    const { program } = this.lastNode;
    this.lastNode.program = (...call) => (call[1].endsWith(command) ? { exitCode: 1, output: "no" } : program(...call));
    await this.release();
    this.lastNode.program = program;
  }

  /** A node in memory has no snapshots to damage, only the record that a drill leaves. */
  async releaseWhileDamaged(): Promise<void> {
    const { journal } = this.lastNode;
    const earlier = journal.length;
    putFile(this.lastNode, dataFilePath(STACK, "damaged"), "1\n");
    await this.release();
    removeFile(this.lastNode, dataFilePath(STACK, "damaged"));

    const operations = journal.slice(earlier).map(({ operation }) => operation.do === "own" && operation.name);
    expect(operations, "a release relied on a damaged backup").not.toContain("close-stack");
  }

  revert(): Promise<unknown> {
    const tag = [...this.#verified.values()].at(-1);
    for (const data of this.#data.values()) data.crashOnNewer(tag);
    return this.ship({ tag: String(tag), services: {}, stack: { rollback_data: "true" } });
  }

  ship(options: Partial<MigratingOptions>): Promise<unknown> {
    this.fleet.merge(options);
    return this.run(this.desk.reconcile());
  }

  interrupt(how: object): void {
    this.desk.faults = [{ node: "n1", on: { kind: "change" }, ...how } as Fault];
  }

  async night(): Promise<void> {
    this.desk.faults = [];
    for (const [name, data] of this.#data) if (!this.fleet.hasRequest(name)) data.backUp();
    await this.run(this.desk.audit());
    await this.run(this.desk.reconcile(true));
  }

  /** Follows the first `--to` that a refusal prints. */
  async rollBack(withData: boolean): Promise<void> {
    const text = await this.run(this.desk.rollBack(UNIT, { withData }));
    const to = /next: rollcall rollback .*--to (\S+)/.exec(text)?.[1];
    if (to !== undefined) await this.run(this.desk.rollBack(UNIT, { withData, to }));
  }

  async finishRestores(): Promise<void> {
    for (const name of this.#data.keys()) {
      if (!this.fleet.hasRequest(name)) continue;
      const text = await this.run(this.desk.restore(name));
      // A rollback that was killed before it was recorded has changed nothing, and can be given up.
      const hasBegun = this.desk.nodes.get(name).files.get(dataFilePath(STACK, "begun")) !== undefined;
      if (text.includes("other-images") && !hasBegun)
        await this.run(this.desk.restore(name, { unit: UNIT, isEmpty: true }));
    }
  }

  async run(command: Promise<Answer>): Promise<string> {
    const { text } = await command.catch((error) => {
      if (error instanceof ControllerKilled) return { text: "killed" };
      throw error;
    });
    this.story.push(text);
    this.desk.faults = [];
    this.desk.nowMs += 3 * 3_600_000;
    for (const node of this.desk.nodes.values()) {
      node.nowMs += 60_000;
      runAutomaticRollback(node);
    }
    for (const name of this.#data.keys()) this.#check(name, text);
    if (!this.#isCopy) for (const advised of advisedCommands(text)) await this.#followOnCopy(advised);
    return text;
  }

  /** Runs an advised command once for each state of main and the machines. */
  async #followOnCopy(command: string): Promise<void> {
    const key = [command, this.desk.commitBefore(0), ...this.story.slice(-this.#data.size)].join();
    if (this.#followed.has(key)) return;
    this.#followed.add(key);

    const copy = new ReleaseDays(this.#history, this);
    const answer = await typeCommand(copy.desk, command);
    try {
      // Only a restore can read its snapshot, so it may still ask which images shall run. Each answer must then work.
      if (
        /^rollcall restore (?!.*--(to|keep-images) )/.test(command) &&
        answer.document.error?.code === "other-images"
      ) {
        const choices = advisedCommands(answer.text);
        expect(choices).not.toEqual([]);
        for (const choice of choices) await this.#followOnCopy(choice);
        return;
      }
      expect(answer.document.error, "an advised command was refused").toBeUndefined();
      // The advice for these flags says that they start a release on other data.
      if (/--allow-irreversible|--keep-images/.test(command)) return;
      // Stages can return to different releases. The revert then only writes files, and warns against their merge.
      if (/may start older code on newer data.*which was rolled back/s.test(answer.text)) return;
      if (command === `rollcall revert ${UNIT}`) copy.#checkRevert();

      await copy.run(Promise.resolve(answer));
      if (/^rollcall (rollout|revert) /.test(command)) await copy.run(copy.desk.reconcile());
    } catch (error) {
      this.story.push(`== on a copy: ${command}`, answer.text, ...copy.story);
      throw error;
    }
  }

  #check(name: string, text: string): void {
    const data = this.#data.get(name);
    data.readRequest();
    const tag = Number(this.fleet.tagOn(name));
    this.story.push(`-- ${name} runs ${tag} on ${data.version}${this.fleet.hasRequest(name) ? ", closed" : ""}`);
    expect(data.hasLostWrites, "data went back unasked").toBe(false);
    if (Number.isNaN(tag) || this.fleet.hasRequest(name)) return;
    // Without the key, the old application keeps running while a job fails, so only its start counts.
    const { start } = this.desk.nodes.get(name).engine.containers.find(({ service }) => service === "app");
    const pair = `${tag} on ${data.version}`;
    if (start !== data.checked.start && pair !== data.checked.pair)
      expect(tag, "a version started on other data").toBe(data.version);
    data.checked = { start, pair };
    const main = this.desk.commitBefore(0);
    if (
      /role:shop +applied|correct drain\.in|already failed before this change/.test(text) &&
      String(tag) === this.fleet.options.tag
    )
      this.#verified.set(main, tag);
  }

  /** Reads the tag that a revert has written. */
  #checkRevert(): void {
    const tag = Number(/app:(\d+)/.exec(this.desk.files["host-roles/shop/files/shop/compose.yaml"])[1]);
    for (const [name, { version }] of this.#data)
      if (!this.fleet.hasRequest(name)) expect(tag, "a downgrade was advised").toBeGreaterThanOrEqual(version);
  }
}
