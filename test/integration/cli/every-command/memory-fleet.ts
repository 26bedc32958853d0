import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findFleetContext } from "../../../../src/cli/fleet.ts";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { seedSimulation, simulatedPrerequisites } from "../../../../src/features/plans/document/simulated-needs.ts";
import { simulatedNode } from "../../../../src/simulation/adapters/simulated-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { assignmentsOf } from "../../../../src/units/index.ts";
import { fixturePath, RELEASE_COMMITS, SECRETS } from "../../../compatibility/releases/fixture.ts";
import { copyOf } from "../../../invariants/laws/world/machines.ts";
import { gitEach, gitIn } from "../../../support/git-remote/git-in.ts";
import { VERSION } from "./calls.ts";
import { type Printed, runCommand } from "./command-runner.ts";
import { machines } from "./machines.ts";

export const RELEASE = RELEASE_COMMITS[VERSION];

export function createKey(file: string): void {
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", file]);
}

/** The repository that a release left, with nodes in memory. It sets the environment of this process. */
export class MemoryFleet {
  readonly directory: string;
  readonly keyFile: string;
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
    this.directory = join(root, "fleet");
    this.keyFile = join(root, "key");
    createKey(this.keyFile);
    Object.assign(process.env, SECRETS, {
      GITHUB_ACTOR: "operator",
      ROLLCALL_SSH_KEY_FILE: this.keyFile,
      ROLLCALL_SIGNING_KEY_FILE: this.keyFile,
      ROLLCALL_AGE_KEY_FILE: fixturePath(RELEASE, "age-key.txt"),
    });
    gitIn(root, "init", "-q", "-b", "main", "--template=", this.directory);
    this.git("fetch", "-q", "--update-head-ok", fixturePath(RELEASE, "repository.bundle"), "refs/*:refs/*");
    this.git("reset", "-q", "--hard");
    const signer = `operator namespaces="git,rollcall-parcel" ${readFileSync(`${this.keyFile}.pub`, "utf8")}`;
    this.merge({ "roster/allowed_signers": this.read("roster/allowed_signers") + signer });
  }

  git(...words: string[]): string {
    return gitIn(this.directory, ...words);
  }

  read(path: string): string {
    return readFileSync(join(this.directory, path), "utf8");
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.directory, path)), { recursive: true });
      writeFileSync(join(this.directory, path), text);
    }
  }

  merge(files: Readonly<Record<string, string>> = {}): void {
    this.write(files);
    const committer = ["-c", "user.name=t", "-c", "user.email=t@example.org"];
    gitEach(this.directory, ["add", "-A"], [...committer, "commit", "-qm", "change"]);
  }

  rollcall(command: string): Promise<Printed> {
    return runCommand(this.directory, command.split(" "));
  }

  async succeeds(command: string): Promise<void> {
    const { code, text } = await this.rollcall(command);
    if (code !== 0) throw new Error(`${command} exited ${code}:\n${text}`);
  }

  async desiredState(): Promise<DesiredState> {
    const { state, diagnostics } = loadDesired(await findFleetContext(this.directory).repository.workingTree());
    if (state === null) throw new Error(JSON.stringify(diagnostics));
    return state;
  }

  /** Creates nodes that have what the roles presuppose, and the machine ids that the release recorded. */
  async createNodes(): Promise<void> {
    const state = await this.desiredState();
    for (const node of state.nodes) {
      const units = assignmentsOf(node, state);
      const machine = simulatedNode(simulatedPrerequisites({ name: node.name, machineId: null }, [], units));
      seedSimulation(machine, [], units);
      const id = execFileSync("tar", ["-xzOf", fixturePath(RELEASE, `${node.name}.tar.gz`), "etc/machine-id"]);
      putFile(machine, "/etc/machine-id", id.toString());
      machines.nodes.set(node.name, machine);
    }
  }

  /** Saves the nodes, and returns a function that brings them back. */
  saveNodes(): () => void {
    const copy = (nodes: typeof machines.nodes) => new Map([...nodes].map(([name, node]) => [name, copyOf(node)]));
    const [nodes, faults] = [copy(machines.nodes), machines.faults];
    return () => Object.assign(machines, { nodes: copy(nodes), faults });
  }

  /** Saves the repository's branches and the nodes, and returns a function that brings both back. */
  save(): () => void {
    const restoreNodes = this.saveNodes();
    const refs = join(this.directory, ".git/refs");
    const saved = join(this.#root, `refs-${crypto.randomUUID()}`);
    cpSync(refs, saved, { recursive: true });
    return () => {
      rmSync(refs, { recursive: true });
      cpSync(saved, refs, { recursive: true });
      gitEach(this.directory, ["reset", "-q", "--hard"], ["clean", "-qfd"]);
      restoreNodes();
    };
  }
}
