import { once } from "node:events";
import { expect } from "vitest";
import type { FleetRepository } from "../command-line.ts";
import type { FleetNode } from "../fleet-node.ts";

export const PATIENT = { timeout: 60_000, interval: 200 };

/** Starts a script, and collects what it prints. */
export function startScript(repository: FleetRepository, script: string) {
  const child = repository.shell(script);
  const said = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name].setEncoding("utf8").on("data", (text) => {
      said[name] += text;
    });
  return {
    child,
    said,
    ended: once(child, "close").then(([code, signal]) => ({ code, signal, ...said })),
    prints: (pattern: RegExp) => expect.poll(() => said.stdout, PATIENT).toMatch(pattern),
  };
}

export function runScript(repository: FleetRepository, script: string) {
  const { child, ended } = startScript(repository, script);
  child.stdin.end();
  return ended;
}

/** Starts a script in a pseudo-terminal of util-linux. What is written to its input is typed there. */
export function startInTerminal(repository: FleetRepository, script: string) {
  repository.write({ ".git/terminal.sh": script });
  return startScript(repository, "exec script -qec 'exec bash terminal.sh' /dev/null");
}

/** Lists the node's processes whose command line matches. */
export async function processesOf(node: FleetNode, pattern: string): Promise<string> {
  return (await node.exec(`pgrep -af '[${pattern[0]}]${pattern.slice(1)}'`)).stdout;
}

export function expectToEnd(node: FleetNode, pattern: string) {
  return expect.poll(() => processesOf(node, pattern), PATIENT).toBe("");
}
