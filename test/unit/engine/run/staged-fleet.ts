import { expect } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { repositoryPackage } from "../../../../src/simulation/packages/package-repository.ts";
import { unplanned } from "../../../invariants/laws/foresight.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const STAGES = [
  { name: "staging", match: ["s"] },
  { name: "production", approval: "manual" },
];
const TMUX = [repositoryPackage({ name: "tmux", version: "3.3a-3", architecture: "amd64", files: [] })];
export const file = (path, content, more = {}) => ({ type: "file", path, content, ...more });

/** A fleet with the staging node `s` and the production nodes `p1` and `p2`. */
export class Staged {
  desk = new FleetDesk([], {});
  generation = 0;
  version = 0;

  constructor(fleet = {}, node = { roles: ["web"] }) {
    this.fleet = { stages: STAGES, drift: { heal: "true" }, secrets: { env: ["PW"] }, ...fleet };
    for (const name of ["s", "p1", "p2"]) this.install(name);
    this.desk.files = this.nodeFiles(node);
  }

  nodeFiles(more, names = [...this.desk.nodes.keys()]) {
    const text = (name) => JSON.stringify({ name, class: "server", address: `${name}.example.org`, ...more });
    return Object.fromEntries(names.map((name) => [`roster/nodes/${name}.yaml`, text(name)]));
  }

  install(name) {
    const node = debianNode({ name: `${name}-${this.generation}`, repository: TMUX, installed: ["tmux"] });
    this.desk.nodes.set(name, node);
    return node;
  }

  merge(files) {
    const fleet = { version: "3", generation: String(++this.generation), signatures: "off", ...this.fleet };
    this.desk.merge({ ...files, "roster/fleet.yaml": JSON.stringify(fleet) });
  }

  role(resources, more = {}) {
    const role = { role: "web", version: String(++this.version), description: "Web.", resources, ...more };
    return { "host-roles/web.yaml": JSON.stringify(role) };
  }

  /** Merges and reconciles, which leaves production waiting. */
  async stage(files) {
    this.merge(files);
    return this.desk.reconcile();
  }

  async release(files, ...units) {
    const { text } = await this.stage(files);
    for (const unit of units.length === 0 ? ["role:web"] : units) {
      expect(await this.desk.signal("promote", unit), text).toMatchObject({ exit: 0 });
      await this.desk.reconcile();
    }
    expect(await this.desk.board()).toMatchObject({ exit: 0 });
  }

  text(name, path) {
    const entry = this.desk.nodes.get(name).files.get(path);
    return entry === undefined ? null : contentText(entry.content);
  }

  edit(name, path, text = "by hand") {
    putFile(this.desk.nodes.get(name), path, text);
  }

  /** Reconciles, and expects that the plan showed everything that the run did. */
  async reconcileAsPlanned() {
    const plan = await this.desk.plan();
    this.desk.sent.length = 0;
    const run = await this.desk.reconcile();
    expect(unplanned(plan.document, this.desk.sent)).toEqual([]);
    return { plan, run };
  }
}
