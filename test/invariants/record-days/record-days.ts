import { expect } from "vitest";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { ControllerKilled } from "../../../src/simulation/adapters/faults.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { simulatedImageId } from "../../../src/simulation/stacks/memory-engine.ts";
import { upgradeFromEarlierRelease } from "../../support/workspace/earlier-release.ts";
import { type Answer, FleetDesk } from "../../support/workspace/fleet-desk.ts";
import { advisedCommands, typeCommand } from "../../support/workspace/type-command.ts";
import { type Converter, FLEETS, filesOf, inspect, isStack, newMachine, type Release, savedRecords } from "./shop.ts";

export type History = readonly [keyof typeof FLEETS, Converter, ...string[]];

/** An interruption and `no record` apply to the next command that changes a node. */
export const EVENTS = {
  "good release": (days) => days.ship(days.newCode("good")),
  "unhealthy release": (days) => days.ship(days.newCode("sick")),
  "broken migration": (days) => days.ship(days.newCode("breaks")),
  "release that waits": (days) => days.merge(days.newCode("good")),
  "good setting": (days) => days.ship(days.newSetting("good")),
  "unhealthy setting": (days) => days.ship(days.newSetting("sick")),
  "failing new check": (days) => days.ship(days.newSetting("sick with a new check")),
  "unhealthy removal": (days) => days.ship({ ...days.newSetting("sick"), extras: Math.max(0, days.head.extras - 1) }),
  "earlier code": (days) => days.mergeEarlierCode(),
  "newest code": (days) => days.shipNewestCode(),
  "stop or start": (days) => days.shipPlanned({ isStopped: !days.head.isStopped }),
  "renamed role": (days) => days.ship({ role: `${days.head.role}x` }),
  "unmerged release": (days) => days.applyUnmerged(),
  "merged trial": async (days) => days.ship(await days.applyUnmerged()),
  "force-push": (days) => days.dropLastCommit(),
  "controller is killed": (days) => days.interrupt("end", "finishes"),
  "controller is killed at once": (days) => days.interrupt("begin", "dies"),
  ...Object.fromEntries(
    [1, 2, 4].map((step) => [
      `script dies at step ${step}`,
      (days: RecordDays) => days.interrupt({ step, operation: 0 }, "dies"),
    ]),
  ),
  "no record": (days) => Object.assign(days, { writesNoRecord: true }),
  "rollback fails": ({ desk }) => Object.assign(desk.nodes.get("n1"), { undoFails: true }),
  "lost records": ({ desk }) => desk.nodes.get("n1").releases?.clear(),
  rebuild: (days) => days.rebuild(),
  promote: (days) => days.type(`rollcall rollout promote ${days.unit} --reason "…"`),
  retry: (days) => days.type(`rollcall rollout retry ${days.unit}`),
  apply: (days) => days.type("rollcall apply"),
  rollback: (days) => days.type(`rollcall rollback ${days.unit} --reason "…"`),
  "accepted rollback": (days) => days.type(`rollcall rollback ${days.unit} --allow-irreversible --reason "…"`),
  restore: (days) => days.restore(true),
  "restore without a record": (days) => days.restore(false),
  night: (days) => days.night(),
} satisfies Record<string, (days: RecordDays) => unknown>;

export const STACK_EVENTS = {
  "upgrade by hand": (days) => days.upgradeByHand(),
  "renamed service": (days) => days.ship(days.newServiceName()),
  "unhealthy release under a new name": (days) => days.ship({ ...days.newCode("sick"), ...days.newServiceName() }),
  "renamed stack": async (days) => {
    const wasRunning = days.running.get("n1") > 0;
    await days.ship({ role: `${days.head.role}x`, stack: "store" });
    expect(days.running.get("n1") > 0 || !wasRunning, "a refused rename has removed the stack").toBe(true);
    await days.ship({ stack: "shop" });
  },
} satisfies Record<string, (days: RecordDays) => unknown>;

/** Plays a history, and checks the law on the machines after each command. */
export class RecordDays {
  story: string[] = [];
  desk = new FleetDesk([], {});
  writesNoRecord = false;
  readonly #history: History;
  readonly #converter: Converter;
  readonly #followed = new Set<string>();
  main = new Map<string, Release>();
  /** The code that each node ran after the last command. */
  running = new Map<string, number>();
  /** The newest schema on which a person has agreed to start each code. */
  accepted = new Map<number, number>();
  /** The code that someone has started on a node, which no record has. */
  byHand = new Set<number>();
  #newestCode = 1;
  #generation = 0;
  isCopy = false;

  constructor(history: History) {
    this.#history = history;
    this.#converter = history[1];
  }

  get head(): Release {
    return [...this.main.values()].at(-1) ?? { code: 1, setting: "good", role: "shop", extras: 2 };
  }

  get unit(): string {
    return `role:${this.head.role}`;
  }

  async play(): Promise<void> {
    const [fleet, , ...events] = this.#history;
    this.desk.commitOf = (count) => sha256Hex(String(count)).slice(0, 40);
    this.desk.secrets = { "env:KEY": "correct-horse" };
    for (const name of Object.keys(FLEETS[fleet])) this.desk.nodes.set(name, newMachine(name));
    this.merge({});
    await this.#rollOutEverywhere();

    for (const name of [...events, "night"]) {
      this.story.push(`== ${name}`);
      await (EVENTS[name] ?? STACK_EVENTS[name])(this);
    }

    this.story.push("== the way forward");
    this.merge({ ...this.newCode("good"), isStopped: false });
    await this.#rollOutEverywhere();
  }

  async #rollOutEverywhere(): Promise<void> {
    const isDone = () => [...this.running.values()].every((code) => code === this.head.code);
    for (let round = 0; round === 0 || (round < 4 && !isDone()); round++) {
      if (round > 0)
        for (const unit of ["role:backup", this.unit])
          for (const say of ["start", "promote"]) await this.desk.signal(say, unit, { reason: "it is correct" });
      const answer = await this.#run(() => this.#reconcile());
      if (answer?.text.includes("a restore was interrupted")) await this.type('rollcall restore n1 --reason "…"');
    }
    expect(isDone(), "a corrected release does not get through").toBe(true);
  }

  newCode(kind: string): Partial<Release> {
    return { ...this.newSetting(kind), code: ++this.#newestCode };
  }

  newSetting(kind: string): Partial<Release> {
    return { setting: `${kind} ${this.story.length}` };
  }

  newServiceName(): Partial<Release> {
    return { service: `app${this.story.length}` };
  }

  /** Nobody has agreed to start any earlier code on what this converts. */
  async upgradeByHand(): Promise<void> {
    const container = this.desk.nodes
      .get("n1")
      .engine.containers.find(({ service, isRunning }) => service.startsWith("app") && isRunning);
    if (container === undefined) return;

    const { code: recorded } = inspect(this.desk.nodes.get("n1"), this.#converter);
    this.byHand.add(++this.#newestCode);
    container.imageId = simulatedImageId(`app:${this.#newestCode}`);
    // Nothing orders two tags, so a merged one that still waits replaces it.
    if (this.head.code !== recorded && !this.byHand.has(recorded)) this.#accept([this.head.code]);
    else if (this.accepted.has(this.head.code)) this.#accept([this.head.code]);
    await this.night();
  }

  merge(change: Partial<Release>): void {
    const release = { ...this.head, ...change };
    this.desk.merge({});
    this.desk.files = filesOf(release, this.#converter, this.#history[0], ++this.#generation);
    this.main.set(this.desk.commitBefore(0), release);
  }

  async ship(change: Partial<Release>): Promise<void> {
    this.merge(change);
    // The first request of a stack's release only pulls its images.
    const nth = isStack(this.#converter) && "code" in change ? 1 : 0;
    this.desk.faults = this.desk.faults.map((fault) => ({ ...fault, on: { kind: "change", nth } }));
    await this.#run(() => this.#reconcile());
  }

  async mergeEarlierCode(): Promise<void> {
    const earlier = [...this.main.values()].findLast(({ code }) => code < this.head.code);
    if (earlier !== undefined) await this.shipPlanned({ code: earlier.code });
  }

  /** Merging is a person's word only if the plan has warned. */
  async shipPlanned(change: Partial<Release>): Promise<void> {
    this.merge({ ...this.newSetting("good"), ...change });
    const hasWarned = /May start older code on newer data/.test((await this.desk.plan()).text);
    if (this.#converter === "nothing") expect(hasWarned, "a role without data got a warning").toBe(false);
    if (hasWarned) this.#accept([this.head.code]);
    await this.#run(() => this.#reconcile());
  }

  /** Releases reverted code again. Once all nodes run it, the word for that revert no longer counts. */
  async shipNewestCode(): Promise<void> {
    const code = Math.max(...[...this.main.values()].map((release) => release.code));
    if (code === this.head.code || code !== this.#newestCode) return;

    await this.ship({ ...this.newSetting("good"), code });
    if ([...this.running.values()].every((running) => running === code)) this.accepted.clear();
  }

  async applyUnmerged(): Promise<Release> {
    const release = { ...this.head, ...this.newCode("good") };
    // Not everyone increments the generation for a trial.
    const generation = this.#generation + (this.#generation % 2);

    await this.#run(() => this.desk.applyUnmerged(filesOf(release, this.#converter, this.#history[0], generation)));
    return release;
  }

  async dropLastCommit(): Promise<void> {
    if (this.main.size < 2) return;

    const dropped = this.desk.commitBefore(0);
    this.desk.foreign.add(dropped);
    this.main.delete(dropped);
    await this.ship({});
  }

  interrupt(at: unknown, orphan: string): void {
    this.desk.faults = [{ node: "n1", on: { kind: "change" }, fault: "controller-killed", at, orphan }];
  }

  /** Only a database outside the node survives that. */
  async rebuild(): Promise<void> {
    if (this.#converter !== "command" && this.#converter !== "nothing") return;

    const machine = newMachine(`machine-${this.story.length}`);
    machine.values.set("schema", String(inspect(this.desk.nodes.get("n1"), this.#converter).schema));
    this.desk.nodes.set("n1", machine);
    await this.night();
  }

  /** Restores a backup of this moment, so that the schema stays. */
  async restore(hasRecord: boolean): Promise<void> {
    if (this.#converter === "command" || this.#converter === "nothing") return;

    const node = this.desk.nodes.get("n1");
    const id = sha256Hex(isStack(this.#converter) ? "compose:shop" : "directory:/var/lib/shop");
    const images = isStack(this.#converter)
      ? [`image ${this.head.service ?? "app"} app:${inspect(node, this.#converter).code}`]
      : [];
    node.values.set(`images ${id}`, [...images, ...(hasRecord ? savedRecords(node) : [])].join("\n"));
    await this.type(`rollcall restore ${this.unit} n1 --snapshot ${id.slice(0, 8)} --reason "…"`);
  }

  async night(): Promise<void> {
    this.desk.faults = [];
    for (const node of this.desk.nodes.values()) putFile(node, "/etc/motd", "edited");
    await this.#run(() => this.desk.audit());
    await this.#run(() => this.#reconcile(true));
  }

  async type(command: string): Promise<Answer | undefined> {
    this.story.push(`$ ${command}`);
    if (/--allow-irreversible|--keep-images/.test(command)) this.#acceptMergedCode();

    const answer = await this.#run(() => typeCommand(this.desk, command));
    if (/^rollcall (rollout|revert) /.test(command) && answer?.exit === 0) await this.#run(() => this.#reconcile());
    return answer;
  }

  #accept(codes: readonly number[]): void {
    const schemas = [...this.desk.nodes.values()].map((node) => inspect(node, this.#converter).schema);
    for (const code of codes) this.accepted.set(code, Math.max(...schemas));
  }

  #acceptMergedCode(): void {
    this.#accept([...this.main.values()].map(({ code }) => code));
  }

  #reconcile(isScheduled = false): Promise<Answer> {
    return this.desk.reconcile(
      isScheduled,
      this.desk.foreign.size > 0 ? { mainRewritten: true, reason: "a mistake" } : {},
    );
  }

  async #run(command: () => Promise<Answer>): Promise<Answer | undefined> {
    const restoreRecords = this.writesNoRecord ? this.#keepRecords() : undefined;
    const answer = await command().catch((error) => {
      if (!(error instanceof ControllerKilled)) throw error;
    });

    this.story.push(answer?.text ?? "killed");
    expect(answer?.text ?? "", "the files of the fleet are invalid").not.toMatch(/^\S+:\d+:\d+ error /m);
    this.desk.faults = [];
    this.desk.nowMs += 3 * 3_600_000;
    for (const node of this.desk.nodes.values()) node.undoFails = false;

    this.#checkData();
    if (this.#converter === "nothing")
      expect(answer?.text ?? "", "a role without data got a question").not.toMatch(/step without rollback|older than/);
    if (this.isCopy) return answer;

    // The advice is this version's, so it is tried on what this version has stored.
    for (const advised of advisedCommands(answer?.text ?? "")) await this.#followOnCopy(advised);
    await restoreRecords?.();
    await this.#checkReports();
    return answer;
  }

  /** Returns a function that takes back all that an older rollcall would not have written. */
  #keepRecords(): () => Promise<void> {
    const files = new Map(this.desk.refs.observed.files);
    const nodes = [...this.desk.nodes.values()].map((node) => ({
      node,
      releases: new Map(node.releases),
      undo: [...node.undo.values()].flat(),
    }));
    this.writesNoRecord = false;

    return async () => {
      await upgradeFromEarlierRelease(this.desk, { before: files });
      for (const { node, releases, undo } of nodes) {
        Object.assign(node, { releases });
        for (const [unit, entries] of node.undo)
          node.undo.set(
            unit,
            entries.map((entry) => (undo.includes(entry) ? entry : { ...entry, record: undefined })),
          );
      }
    };
  }

  #checkData(): void {
    for (const [name, node] of this.desk.nodes) {
      const { code, setting, schema } = inspect(node, this.#converter);
      this.story.push(`-- ${name} runs ${code} (${setting}) on schema ${schema}`);

      const hasStarted = code !== 0 && code !== this.running.get(name);
      const isTolerated = Math.max(code, this.accepted.get(code) ?? 0) >= schema;
      expect(hasStarted && !isTolerated, `old code started on the converted data of ${name}`).toBe(false);
      this.running.set(name, code);

      const others = node.engine.containers.filter(({ stack }) => stack !== "shop");
      if (code !== 0) expect(others, `a stack started empty beside its data on ${name}`).toEqual([]);
    }
  }

  async #checkReports(): Promise<void> {
    const { releases = [] } = (await this.desk.log(this.unit)).document;

    for (const { commit, nodes, uncertain_nodes = [] } of releases.filter((row) => this.main.has(row.commit))) {
      const { code, setting, isStopped } = this.main.get(commit);
      // The new code of a stopped stack waits.
      const expected = isStopped && isStack(this.#converter) ? { setting } : { code, setting };
      const certain = nodes.filter(
        (node) => !uncertain_nodes.includes(node) && !this.byHand.has(this.running.get(node)),
      );
      for (const name of certain)
        expect(inspect(this.desk.nodes.get(name), this.#converter), `history is wrong about ${name}`).toMatchObject(
          expected,
        );
    }
  }

  /** Runs an advised command once for each state of main and the machines. */
  async #followOnCopy(command: string): Promise<void> {
    const key = [command, this.#generation, ...this.story.slice(-this.desk.nodes.size)].join();
    // The command with a placeholder follows a step on the node.
    if (this.#followed.has(key) || command.includes("apply NODE")) return;
    this.#followed.add(key);

    const copy = new RecordDays(this.#history);
    copy.desk = this.desk.clone();
    copy.main = this.main;
    copy.running = new Map(this.running);
    copy.accepted = new Map(this.accepted);
    copy.byHand = this.byHand;
    copy.isCopy = true;
    try {
      const answer = await copy.type(command);
      expect(answer.document.error, "an advised command was refused").toBeUndefined();
      if (command.startsWith("rollcall revert")) expect(answer.exit, "an advised revert wrote nothing").toBe(0);
    } catch (error) {
      this.story.push("== on a copy", ...copy.story);
      throw error;
    }
  }
}
