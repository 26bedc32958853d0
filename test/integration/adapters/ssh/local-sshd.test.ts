import { existsSync } from "node:fs";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { realShell, SshBench } from "./local-sshd.ts";

const PATIENCE = { timeout: 60_000 };

let bench: SshBench;
beforeAll(() => {
  bench = new SshBench();
});
afterAll(() => bench?.close());

it.each([
  ["stdout", 1],
  ["stderr", 2],
])("the test server closes a command's %s when the client leaves with output pending", async (name, descriptor) => {
  let output = { writableLength: 0 };
  const { port } = await bench.serve({
    exec: (channel, command) => {
      // The window is also used up when a client reads more slowly than the command writes.
      channel.outgoing.window = 0;
      output = channel[name];
      realShell(channel, command);
    },
  });
  const interruption = new AbortController();
  const command = `trap '' PIPE; while echo x >&${descriptor}; do sleep 0.02; done; touch '${bench.file(name)}'`;
  const running = bench.run(port, command, { signal: interruption.signal });
  await vi.waitUntil(() => output.writableLength > 0, PATIENCE);
  interruption.abort();
  await running;
  await expect.poll(() => existsSync(bench.file(name)), PATIENCE).toBe(true);
});
