import type { OperatorSignal } from "../../../src/features/rollouts/signals/rollout-signal.ts";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { type Answer, FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";

export const NAMES = ["n1", "n2", "n3"] as const;
export type Name = (typeof NAMES)[number];
export const PARCELS = ["pa", "pb", "pc"] as const;
export type Id = (typeof PARCELS)[number];

/** Extra manifest keys for the three parcels in each variant of the scenario. */
export const SORTS = {
  plain: () => ({}),
  safe: () => ({ risk: "safe" }),
  manual: (id: Id) => (id === "pb" ? { start: "manual" } : {}),
  after: (id: Id) => (id === "pa" ? {} : { after: [id === "pb" ? "parcel:pa" : "parcel:pb"] }),
  supersedes: (id: Id) => (id === "pc" ? { supersedes: ["pa"] } : {}),
  /** Applying pb undoes pa. */
  undoes: () => ({}),
  /** Each of pa and pb undoes the other. */
  fights: () => ({}),
} as const;
export type Sort = keyof typeof SORTS;

const applyOf = (id: Id) => `timedatectl set-timezone ${id}`;
const checkOf = (id: Id) => `procedure:${id}`;

interface Said {
  readonly units: readonly {
    readonly unit: string;
    readonly applied: readonly Name[];
    readonly pending: readonly unknown[];
  }[];
}

/** Simulates three parcels on three machines. */
export class Day {
  readonly desk: FleetDesk;
  readonly #sort: Sort;
  readonly #off = new Set<Name>();
  readonly #withdrawn = new Set<Id>();
  /** The link to this node is lost in the middle of its next step. */
  cut: Name | null = null;
  /** A hook that fires during the next run, after its first visit. */
  meanwhile: (() => unknown) | null = null;
  #machines = 0;

  constructor(sort: Sort, onFailure: "print" | "rollback") {
    this.#sort = sort;
    const registration = { generation: "2", by: "octocat", at: "2026-11-30", targets: NAMES };
    const parcels = PARCELS.flatMap((id) => {
      const steps = { apply: applyOf(id), verify: `grep -q . /etc/${id}`, rollback: `restore ${id}` };
      const manifest = { id, title: id, targets: ["all"], ...steps, on_failure: onFailure, ...SORTS[sort](id) };
      return [
        [`parcels/${id}/parcel.yaml`, JSON.stringify(manifest)],
        [`parcels/${id}/registration.yaml`, JSON.stringify(registration)],
      ];
    });
    const fleet = JSON.stringify({ version: "3", generation: "2", signatures: "off" });
    const files = { ...fleetFiles(NAMES, 1, "site\n"), ...Object.fromEntries(parcels), "roster/fleet.yaml": fleet };
    this.desk = new FleetDesk(NAMES, files);
    for (const node of this.desk.nodes.values()) this.#undoing(node);
  }

  node(name: Name): MemoryNode {
    const node = this.desk.nodes.get(name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  }

  /** Sets how the parcel's apply or rollback command behaves on the node. */
  behave(name: Name, id: Id, how: "fails" | "does-nothing" | "works" | "rollback-fails"): void {
    const { commands } = this.node(name);
    if (how === "fails") commands.set(applyOf(id), { exitCode: 3, output: "no bus" });
    if (how === "does-nothing") commands.set(applyOf(id), { exitCode: 0, output: "", isIdle: true });
    if (how === "rollback-fails") commands.set(`restore ${id}`, { exitCode: 1, output: "no copy" });
    if (how === "works") commands.clear();
  }

  byHand(name: Name, id: Id, isDone: boolean): void {
    if (isDone) this.node(name).passing.add(checkOf(id));
    else this.node(name).passing.delete(checkOf(id));
  }

  reinstall(name: Name): void {
    this.desk.nodes.set(name, this.#undoing(debianNode({ name: `${name}-${++this.#machines}` })));
  }

  power(name: Name, isOn: boolean): void {
    if (isOn) this.#off.delete(name);
    else this.#off.add(name);
  }

  /** Claims or declines a parcel in the node's file. With null, it removes the entry. */
  say(name: Name, word: "claims" | "declines", id: Id | null): void {
    const said = { unit: `parcel:${id}`, by: "octocat", at: "2026-11-30" };
    const digest = sha256Hex(this.desk.files[`parcels/${id}/parcel.yaml`] ?? "");
    const entry = word === "claims" ? { ...said, digest, note: "did it" } : { ...said, reason: "not here" };
    this.#edit(`roster/nodes/${name}.yaml`, { [word]: id === null ? [] : [entry] });
  }

  /** Withdraws a parcel. With null, it restores all withdrawn parcels. */
  withdraw(id: Id | null): void {
    if (id === null) this.#withdrawn.clear();
    else this.#withdrawn.add(id);
    const said = { reason: "not needed", by: "octocat", at: "2026-11-30" };
    this.#edit("roster/fleet.yaml", { withdrawn: [...this.#withdrawn].map((parcel) => ({ parcel, ...said })) });
  }

  async signal(say: OperatorSignal["say"], id: Id): Promise<void> {
    await this.desk.signal(say, `parcel:${id}`, { reason: "looked at it" });
  }

  async run(run: () => Promise<Answer>): Promise<Answer> {
    const { cut, meanwhile } = this;
    const away = [...this.#off].map((node) => ({ node, fault: "unreachable" as const }));
    const lost = { fault: "link-lost", at: { step: 0, operation: 1 }, orphan: "dies" } as const;
    this.desk.faults = cut === null ? away : [...away, { node: cut, ...lost }];
    [this.cut, this.meanwhile] = [null, null];
    this.desk.afterVisit = meanwhile;
    const answer = await run();
    this.desk.afterVisit = null;
    return answer;
  }

  /** Runs a command that the board suggests. */
  async follow(command = "rollcall reconcile"): Promise<void> {
    const words = command.split(/,? /).slice(1);
    const unit = words.find((word) => word.includes(":")) ?? null;
    const nodes = words.filter((word) => NAMES.some((name) => name === word));
    const verb = words.slice(0, words[0] === "rollout" || words[0] === "parcel" ? 2 : 1).join(" ");
    if (verb === "reconcile") await this.run(() => this.desk.reconcile());
    else if (verb === "apply") await this.run(() => this.desk.apply({ nodes, unit }));
    else if (verb === "parcel withdraw") this.withdraw(PARCELS.find((id) => id === words[2]) ?? null);
    else if (verb === "rollout retry" || verb === "rollout start" || verb === "rollout resume") {
      const acceptAlreadyTrue = words.includes("--accept-already-true");
      const say = words[1] as OperatorSignal["say"];
      await this.desk.signal(say, unit ?? "", { nodes, acceptAlreadyTrue, reason: "looked at it" });
    } else if (verb === "rollback") await this.run(() => this.desk.rollBackParcel([unit ?? "", ...nodes]));
    else if (verb === "audit") await this.run(() => this.desk.audit());
    else if (verb !== "check") throw new Error(`the board says ${command}`);
  }

  /** Removes all faults from the machines and commands. */
  mend(): void {
    for (const name of NAMES) this.node(name).commands.clear();
    this.#off.clear();
    [this.cut, this.meanwhile] = [null, null];
  }

  /** Lists what the board reports as applied although it is not true on the machine. */
  async lies(): Promise<readonly string[]> {
    const { units } = (await this.desk.board()).document as unknown as Said;
    return PARCELS.flatMap((id) => {
      const applied = units.find(({ unit }) => unit === `parcel:${id}`)?.applied ?? [];
      const wrong = applied.filter((name) => !this.#off.has(name) && !this.node(name).passing.has(checkOf(id)));
      return wrong.map((name) => `${id} on ${name}`);
    });
  }

  /** Whether nothing is pending. Claimed and declined parcels are not pending. */
  async isSettled(): Promise<boolean> {
    const { units } = (await this.desk.board()).document as unknown as Said;
    return units.every(({ pending }) => pending.length === 0);
  }

  #edit(path: string, more: object): void {
    this.desk.merge({ [path]: JSON.stringify({ ...JSON.parse(this.desk.files[path] ?? ""), ...more }) });
  }

  #undoing(node: MemoryNode): MemoryNode {
    const { passing } = node;
    const add = passing.add.bind(passing);
    passing.add = (check) => {
      const undoes = this.#sort === "undoes" || this.#sort === "fights";
      if (undoes && check === checkOf("pb")) passing.delete(checkOf("pa"));
      if (this.#sort === "fights" && check === checkOf("pa")) passing.delete(checkOf("pb"));
      return add(check);
    };
    return node;
  }
}
