import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { type Document, parseDocument } from "yaml";
import type { EmbeddedNode } from "./fleet.ts";

/** Names of the nodes that a fleet repository declares, sorted. */
export function declaredNodes(repository: string): string[] {
  return readdirSync(join(repository, "roster", "nodes"))
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => file.slice(0, -".yaml".length))
    .sort();
}

/** Copies a repository's fleet files to another directory, and points the nodes at their embedded servers. */
export function copyFleetRepository(from: string, to: string, nodes: readonly EmbeddedNode[]): void {
  for (const directory of ["roster", "host-roles", "parcels"]) {
    if (existsSync(join(from, directory))) cpSync(join(from, directory), join(to, directory), { recursive: true });
  }
  writeKnownHosts(to, nodes);

  // All embedded nodes share one event loop, so a login waits for the scripts that the other nodes run.
  editYaml(join(to, "roster", "fleet.yaml"), (document) => document.setIn(["defaults", "connect_timeout"], "5m"));

  for (const node of nodes) {
    editYaml(join(to, "roster", "nodes", `${node.name}.yaml`), (document) => {
      document.set("address", "127.0.0.1");
      document.set("port", String(node.port));
      for (const key of ["jump", "user", "machine_id"]) document.delete(key);
    });
  }
}

function editYaml(file: string, edit: (document: Document) => void): void {
  // The failsafe schema keeps all other values as written.
  const document = parseDocument(readFileSync(file, "utf8"), { schema: "failsafe" });
  edit(document);
  writeFileSync(file, document.toString({ lineWidth: 0 }));
}

function writeKnownHosts(repository: string, nodes: readonly EmbeddedNode[]): void {
  mkdirSync(join(repository, "roster"), { recursive: true });
  const lines = nodes.map((node) => `${node.knownHostsLine}\n`);
  writeFileSync(join(repository, "roster", "known_hosts"), lines.join(""));
}

/** Commits everything in a directory to main, and initializes the repository if necessary. */
export async function commitAll(directory: string, message: string): Promise<void> {
  const run = (...args: string[]) =>
    promisify(execFile)("git", ["-c", "core.hooksPath=", "-c", "commit.gpgsign=false", ...args], {
      cwd: directory,
      env: gitEnvironment(),
    });
  try {
    await run("init", "--quiet");
    await run("symbolic-ref", "HEAD", "refs/heads/main");
    await run("add", "--all");
    await run("-c", "user.name=demo", "-c", "user.email=demo@example.org", "commit", "--quiet", "-m", message);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new Error("git is not installed here, and it holds what the machines should be; install it and try again", {
      cause: error,
    });
  }
}

/** Drops the GIT_ variables, with which a calling git hook would redirect these commands to its own repository. */
export function gitEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("GIT_")));
}
