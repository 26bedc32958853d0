import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import { acceptCommands, realShell, SshBench } from "./local-sshd.ts";

const SUSPENDED_MS = 300;

let bench: SshBench;
beforeAll(() => {
  bench = new SshBench("openssh");
  const ssh = execFileSync("sh", ["-c", "command -v ssh"], { encoding: "utf8" }).trim();
  const wrapper = `#!/bin/sh\necho $$ >'${bench.file("pid")}'\nexec '${ssh}' "$@"\n`;
  mkdirSync(bench.file("bin"));
  writeFileSync(bench.file("bin/ssh"), wrapper, { mode: 0o755 });
  vi.stubEnv("PATH", `${bench.file("bin")}:${process.env.PATH}`);
});
afterAll(() => {
  vi.unstubAllEnvs();
  bench?.close();
});

/** Suspends the `ssh` that asks for a session, as a busy controller may. The master still delivers the node's output. */
function serveWithSuspendedClient(exec) {
  return bench.serve({
    session: (open) => {
      const client = Number(readFileSync(bench.file("pid"), "utf8"));
      process.kill(client, "SIGSTOP");
      setTimeout(() => process.kill(client, "SIGCONT"), SUSPENDED_MS);
      acceptCommands(open(), exec);
    },
  });
}

async function observe(script) {
  const { port } = await serveWithSuspendedClient((channel) => realShell(channel, script));
  const transport = await bench.transport();
  try {
    return await transport.observe(bench.target(port, { become: "sudo" }), NO_QUERIES);
  } finally {
    await transport.close();
  }
}

async function run(command, input = []) {
  const { port } = await serveWithSuspendedClient(realShell);
  return bench.run(port, command, { input });
}

describe("the openssh transport, when the node answers before ssh has logged the session", () => {
  it("keeps the reason why sudo refused", async () => {
    expect(await observe("echo rollcall-login-shell; echo 'you must have a tty' >&2; exit 1")).toMatchObject({
      outcome: "sudo-refused",
      message: expect.stringContaining("!requiretty"),
    });
  });

  it("applies the output limit to stderr", async () => {
    expect(await observe("head -c 8000000 /dev/zero >&2")).toMatchObject({
      outcome: "unknown",
      message: expect.stringContaining("more output than the limit"),
    });
  });

  it.each([0, 10, 500_000])("returns a command's exit code and its %i bytes of stderr", async (bytes) => {
    const { exit, stderr } = await run(`head -c ${bytes} /dev/zero >&2; exit 3`);
    expect({ exit, bytes: stderr.length }).toEqual({ exit: 3, bytes });
  });

  it("sends input to a command that prints nothing until then", async () => {
    expect(await run("cat", ["hello"])).toEqual({ exit: 0, stdout: "hello", stderr: "" });
  });
});
