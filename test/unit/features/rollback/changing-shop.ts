import { parse } from "yaml";
import {
  type Converter,
  editableText,
  filesOf,
  inspect,
  newMachine,
  type Release,
} from "../../../invariants/record-days/shop.ts";
import { upgradeFromEarlierRelease } from "../../../support/workspace/earlier-release.ts";
import { type Answer, FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const SPACES_OUTSIDE_TAGS = / (?![^{]*})/g;
const REWRITTEN = { mainRewritten: true, reason: "squashed" };

interface Declaration extends Release {
  /** Further commands without `undo`, by their ids. */
  readonly commands: Readonly<Record<string, string>>;
  /** The keys of each node that differ from the usual ones. */
  readonly nodes: Readonly<Record<string, object>>;
  readonly hasStages?: true;
  /** Further keys of the role. */
  readonly keys?: object;
}

/** A role that migrates its data, with the ways in which people change it. */
export class Shop {
  readonly desk = new FleetDesk([], {});
  generation = 0;
  #main: Declaration = { code: 1, setting: "good", role: "shop", extras: 0, commands: {}, nodes: { n1: {} } };
  readonly #converter: Converter;

  constructor(converter: Converter = "command") {
    this.#converter = converter;
    this.desk.secrets = { "env:KEY": "correct-horse" };
    for (const name of ["n1", "n2"]) this.desk.nodes.set(name, newMachine(name));
  }

  inspect(name = "n1") {
    return inspect(this.desk.nodes.get(name), this.#converter);
  }

  merge(change: Partial<Declaration> = {}): void {
    this.#main = { ...this.#main, ...change };
    this.desk.merge({});
    this.desk.files = this.#filesOf(this.#main, ++this.generation);
  }

  ship(change: Partial<Declaration> = {}): Promise<Answer> {
    this.merge(change);
    return this.desk.reconcile();
  }

  async applyUnmerged(change: Partial<Declaration>, generation = this.generation + 1): Promise<void> {
    await this.desk.applyUnmerged(this.#filesOf({ ...this.#main, ...change }, generation));
  }

  /** Replaces the history with one commit that has the same files. */
  async squash(): Promise<void> {
    for (let back = 0; back <= this.generation; back++) this.desk.foreign.add(this.desk.commitBefore(back));
    this.desk.merge({});
    await this.desk.reconcile(false, REWRITTEN);
  }

  #filesOf(declared: Declaration, generation: number): Record<string, string> {
    const all = filesOf(declared, this.#converter, declared.hasStages ? "stages" : "one node", generation);
    const { "roster/nodes/n1.yaml": usual, ...files } = all;
    for (const [name, keys] of Object.entries(declared.nodes))
      files[`roster/nodes/${name}.yaml`] = JSON.stringify({
        ...parse(usual),
        name,
        address: `${name}.test`,
        ...keys,
      });

    const path = `host-roles/${declared.role}.yaml`;
    const role = parse(files[path]);
    for (const [id, run] of Object.entries(declared.commands))
      role.resources.push({ type: "command", id, run, creates: `/etc/done-${run.replace(SPACES_OUTSIDE_TAGS, "-")}` });
    return { ...files, [path]: editableText({ ...role, ...declared.keys }) };
  }
}

/** Removes what version 0.7.0 would not have written. */
export async function forgetRecords(desk: FleetDesk): Promise<void> {
  await upgradeFromEarlierRelease(desk);
  for (const node of desk.nodes.values()) node.releases.clear();
}

export async function heal(desk: FleetDesk): Promise<Answer> {
  desk.nowMs += 86_400_000;
  await desk.audit();
  return desk.reconcile(true);
}
