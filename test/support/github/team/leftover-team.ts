import { expect } from "vitest";
import { runNodeLeftover } from "../../../../src/features/roster/nodes/node-leftover.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putDirectories } from "../../../../src/simulation/files/file-operations.ts";
import type { Edit, Machine } from "../../../fixtures/removals/edits.ts";
import type { Edits } from "./memory-git.ts";
import { Team } from "./team.ts";

type Roles = Edit["commits"][number];

const TOOL = {
  name: "demo-tool",
  version: "1",
  architecture: "all",
  provides: [],
  depends: [],
  conflicts: [],
  files: [],
  groups: [],
  users: [],
  starts: [],
  broken: false,
};
const DIRECTORIES = ["/etc/cron.d", "/etc/sudoers.d", "/etc/ssh/sshd_config.d"];

/** A team whose nodes all have the same roles, which each commit declares anew. */
export class LeftoverTeam extends Team {
  names: readonly string[] = ["n1"];

  static async start(roles: Roles, names = ["n1"]): Promise<LeftoverTeam> {
    const team = new LeftoverTeam({
      "roster/fleet.yaml":
        "version: 3\ngeneration: 1\ndefaults: { user: ops }\ngithub: { allow_comments: [rollback] }\n",
    });
    team.names = names;
    for (const name of names) {
      const node = debianNode({ name, repository: [TOOL], users: ["ops"], files: { "/usr/sbin/cron": "" } });
      for (const path of DIRECTORIES) putDirectories(node, path);
      team.nodes.set(name, node);
    }

    team.push(team.declare(roles));
    await team.applies();
    return team;
  }

  get node() {
    return this.nodes.get("n1");
  }

  /** Returns the edits that give the nodes these roles, and delete all others. */
  declare(roles: Roles): Edits {
    const former = Object.keys(this.git.files()).filter((path) => path.startsWith("host-roles/"));
    const list = JSON.stringify(Object.keys(roles));
    return Object.fromEntries([
      ...former.map((path) => [path, null]),
      ...Object.entries(roles).map(([name, role]) => [`host-roles/${name}.yaml`, JSON.stringify(role)]),
      ...this.names.map((name) => [
        `roster/nodes/${name}.yaml`,
        `name: ${name}\nclass: server\naddress: ${name}.example.org\nroles: ${list}\n${this.#answersOf(name)}`,
      ]),
    ]);
  }

  #answersOf(name: string): string {
    return /^leftovers:.*/ms.exec(this.git.files()[`roster/nodes/${name}.yaml`] ?? "")?.[0] ?? "";
  }

  async applies(): Promise<void> {
    const { exitCode, text } = await this.reconcile({ accept: "a test" });
    expect(exitCode, text).toBe(0);
  }

  /** Runs `node leftover` in a checkout, and returns what it writes. */
  async answerLeftover(
    selector: string,
    role: string,
    answer: "keep" | "remove",
    { id = undefined, checkout = this.git.main } = {},
  ): Promise<Edits> {
    const ports = this.job("schedule", {}, checkout);
    const edits = {};
    const editor = {
      exclusively: async (work) => {
        const { writes, result } = work(await ports.repository.at(checkout), "ab".repeat(16));
        for (const { path, text } of writes) edits[path] = text;
        return { kind: "done", result };
      },
    };

    const repository = { ...ports.repository, workingTree: () => ports.repository.at(checkout) };
    const request = { selector, role, id, keep: answer === "keep", remove: answer === "remove", generation: null };
    const { exitCode, document } = await runNodeLeftover({ ...ports, repository, editor }, request);
    expect(exitCode, JSON.stringify(document)).toBe(0);
    return edits;
  }

  expectMachine(
    { has = [], lacks = [], runs = [], stopped = [], says = {}, omits = {}, groups = {} }: Machine,
    name = "n1",
  ): void {
    const { files, runtime, accounts } = this.nodes.get(name);
    const isRunning = (unit: string) => runtime.get(unit)?.activeState === "active";

    expect([...has, ...lacks].filter((path) => files.get(path) !== undefined)).toEqual(has);
    expect([...runs, ...stopped].filter(isRunning)).toEqual(runs);
    for (const [path, text] of Object.entries(says)) expect(this.read(name, path)).toContain(text);
    for (const [path, text] of Object.entries(omits)) expect(this.read(name, path)).not.toContain(text);
    for (const [account, list] of Object.entries(groups)) expect(accounts.get(account)?.groups.join(" ")).toBe(list);
  }
}
