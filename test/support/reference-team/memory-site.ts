import { join } from "node:path";
import { parseArgs } from "node:util";
import { expect } from "vitest";
import { parcelVerifier } from "../../../src/adapters/signatures/verify-signature.ts";
import { runRegister } from "../../../src/features/parcels/register.ts";
import { registrationOptions } from "../../../src/features/parcels/register-flags.ts";
import { runNodeRemove, runNodeRename } from "../../../src/features/roster/nodes/node-edit.ts";
import { runNodeDown, runNodeUp, runUnitStatement } from "../../../src/features/roster/nodes/node-statements.ts";
import { shippedLibrary } from "../../../src/features/roster/vendor/library.ts";
import { runVendorAdd } from "../../../src/features/roster/vendor/vendor.ts";
import { encrypted } from "../../invariants/bad-days/site.ts";
import { HOUR, type RunOptions, Team } from "../github/team/team.ts";
import { MemoryTree, shown } from "../workspace/memory-editor.ts";
import { MemoryMachines } from "./memory-machines.ts";
import { readTree } from "./quarter.ts";
import type { Site, WorkingTree } from "./site.ts";

const FIXTURE = readTree(join(import.meta.dirname, "../../fixtures/team/fleet"));
const LIBRARY_FILES = Object.entries(readTree(join(import.meta.dirname, "../../../library")));
// The version is fixed, so that a release does not change the golden files.
const LIBRARY = shippedLibrary(
  "1.0.0",
  Object.fromEntries(LIBRARY_FILES.map(([path, text]) => [`host-roles/${path}`, text])),
);
const OPTIONS = Object.fromEntries(["reason", "recheck", "note", "role"].map((name) => [name, { type: "string" }]));

/** The reference team with git, GitHub and the machines in memory. */
export class MemorySite implements Site {
  readonly network = "192.0.2.0/24";
  readonly team = new Team({ "roster/fleet.yaml": FIXTURE["roster/fleet.yaml"] });
  readonly #machines = new MemoryMachines();
  readonly #lost: string[] = [];
  #secrets = 0;

  constructor() {
    for (const [name, node] of this.#machines.nodes) this.team.nodes.set(name, node);
  }

  machine(name: string) {
    return this.#machines.machine(name);
  }

  async balancedServers() {
    return this.#machines.balancedServers().map(({ name }) => name);
  }

  async takeLostRequests() {
    return this.#lost.splice(0);
  }

  async pushBranch(branch: string, title: string, edit: (tree: WorkingTree) => Promise<void>) {
    const { git } = this.team;
    await this.#passDay();
    const tree = new MemoryTree(git.files());
    await edit({
      read: (path) => tree.read(path),
      write: (path, text) => tree.write({ [path]: text }),
      rollcall: (words) => this.#editWith(tree, words),
    });

    const deletions = Object.fromEntries(Object.keys(git.files()).map((path) => [path, null]));
    const commit = git.commit([git.main], { ...deletions, ...tree.all });
    git.subjects.set(commit, title);
    git.branches.set(branch, commit);
  }

  async open(headBranch: string, title: string) {
    const { git, world } = this.team;
    const headSha = git.branches.get(headBranch);
    const pushed = [{ sha: headSha, author: "ana", signer: "ana" }];
    const { number } = world.pull("ana", { headSha, headBranch, pushed }, { title });

    const { exitCode, text } = await this.team.check(number);
    expect(exitCode, `${text}\n${this.team.plan(number)}`).toBe(0);
    return number;
  }

  async merge(pull: number) {
    const { git, world } = this.team;
    expect(this.team.merge(pull, "ben")).toBe(true);
    git.bodies.set(git.main, world.issues.get(pull).title);
    await this.team.reconcile(this.#runOptions());
  }

  close(pull: number) {
    Object.assign(this.team.world.issues.get(pull), { state: "closed" });
  }

  async comment(pull: number, body: string) {
    const { dispatches } = this.team.world;
    const earlier = dispatches.length;
    const { exitCode, reply } = await this.team.comment(pull, body, "ana");
    for (const { inputs } of dispatches.slice(earlier)) await this.team.dispatch(inputs, this.#runOptions());
    return { isAccepted: exitCode === 0, reply };
  }

  comments(pull: number) {
    return this.team.comments(pull);
  }

  /** The scheduled workflows have run since the last pull request. */
  async #passDay(): Promise<void> {
    const { world } = this.team;
    if (world.issues.size === 0) await this.team.reconcile();
    world.now += 24 * HOUR;
    await this.team.audit(this.#runOptions());
  }

  /** The probe sends a request after every change of a machine. */
  #runOptions(): RunOptions {
    const lost = [...this.team.nodes].filter(([, node]) => this.#machines.unreachable.has(node));
    return {
      faults: lost.map(([node]) => ({ node, fault: "unreachable" })),
      afterChange: async () => void this.#lost.push(...this.#machines.findOutages()),
    };
  }

  async #editWith(tree: MemoryTree, args: readonly string[]): Promise<void> {
    const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true, strict: false });
    const [noun, verb, name, other] = positionals;
    if (noun === "secret") return tree.write(encrypted(this.team, `password-${++this.#secrets}`, name));
    if (verb === "rename") this.team.nodes.set(other, this.team.nodes.get(name));

    const { editor } = tree;
    const repository = { ...this.team.git.ports(this.team.git.main).repository, ...tree.repository };
    const ports = { editor, repository, library: LIBRARY, signatures: parcelVerifier };
    const author = { by: "ana", at: new Date(this.team.world.now).toISOString().replace(/\.\d+/, "") };
    const request = { ...values, ...author, name, generation: null };
    const commands = {
      "vendor add": () => runVendorAdd(ports, { source: "library", roles: [values.role] }, request),
      "parcel register": () => runRegister(ports, registrationOptions(name, {}, author)),
      "node claim": () => runUnitStatement(ports, "claim", { ...request, unit: other, remove: false }),
      "node down": () => runNodeDown(editor, { ...request, now: new Date(this.team.world.now) }),
      "node up": () => runNodeUp(editor, request),
      "node remove": () => runNodeRemove(editor, request),
      "node rename": () => runNodeRename(editor, { ...request, from: name, to: other }),
    };

    const { exitCode, text } = shown(await commands[`${noun} ${verb}`]());
    expect(exitCode, text).toBe(0);
  }
}
