import { once } from "node:events";
import { spawnOpenssh } from "./program.ts";

/**
 * Starts a private ssh-agent that holds the keys, so that they are never written to disk. Returns a function that stops
 * it. The agent also exits a few seconds after this process dies.
 */
export async function startAgent(socket: string, keys: readonly string[]): Promise<() => void> {
  const agent = spawnOpenssh("ssh-agent", ["-a", socket, "/bin/sh", "-c", "echo $SSH_AGENT_PID; exec cat >/dev/null"]);
  const pid = await new Promise<number>((resolve, reject) => {
    agent.stdout.once("data", (line) => resolve(Number(line)));
    agent.once("close", () => reject(new Error(`ssh-agent did not start: ${agent.stderr.read()}`)));
  });

  for (const key of keys) {
    const adding = spawnOpenssh("ssh-add", ["-q", "-"], { SSH_AUTH_SOCK: socket });
    adding.stdin.end(key);
    await once(adding, "close");
  }

  return () => {
    agent.stdin.end();
    process.kill(pid);
  };
}
