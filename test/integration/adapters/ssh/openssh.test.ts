import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { sshTerminal } from "../../../../src/adapters/ssh/terminal.ts";
import { NODE_TRANSPORTS } from "../../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import { loginCommand } from "../../../../src/shell/reply.ts";
import { realShell, SshBench } from "./local-sshd.ts";

let bench: SshBench;
beforeAll(() => {
  bench = new SshBench("openssh");
});
afterAll(() => bench?.close());

async function observe(port: number, environment: NodeJS.ProcessEnv) {
  const transport = await bench.transport({ ROLLCALL_SSH_KEY_FILE: bench.file("user"), ...environment });
  try {
    return await transport.observe(bench.target(port), NO_QUERIES);
  } finally {
    await transport.close();
  }
}

/** A ProxyCommand runs where the SSH key is, so it must not come from a repository. */
describe("ROLLCALL_SSH_CONFIG", () => {
  const marked = () => `Host *\n  ProxyCommand /bin/sh -c 'touch ${bench.file("ran")}; exec nc %h %p'\n`;

  it("is used from outside a git clone, and refused before anything runs when it is inside one", async () => {
    const { port, connections } = await bench.serve();
    const clone = bench.file("clone");
    mkdirSync(clone);
    execFileSync("git", ["init", "-q", clone]);
    writeFileSync(`${clone}/ssh_config`, marked());
    await expect(observe(port, { ROLLCALL_SSH_CONFIG: `${clone}/ssh_config` })).rejects.toMatchObject({
      code: "ssh-config",
    });
    expect(readdirSync(bench.file("."))).not.toContain("ran");
    expect(connections()).toBe(0);
    writeFileSync(bench.file("ssh_config"), marked());
    await observe(port, { ROLLCALL_SSH_CONFIG: bench.file("ssh_config") });
    expect(readdirSync(bench.file("."))).toContain("ran");
  });
});

it("the openssh transport tolerates a node that writes to stderr as the session opens", async () => {
  const { port } = await bench.serve({
    exec: (channel, command) => {
      channel.stderr.write("x".repeat(1000));
      realShell(channel, command);
    },
  });
  expect(await observe(port, {})).toMatchObject({ kind: "observed" });
});

it("the openssh transport writes no private key or command to disk, and removes its temporary directory", async () => {
  const texts: string[] = [];
  const { port } = await bench.serve({
    exec: (channel, command) => {
      const [directory = ""] = readdirSync(bench.file("temporary"));
      const files = readdirSync(bench.file(`temporary/${directory}`), { withFileTypes: true }).filter((one) =>
        one.isFile(),
      );
      texts.push(...files.map(({ name }) => readFileSync(bench.file(`temporary/${directory}/${name}`), "utf8")));
      realShell(channel, command);
    },
  });
  const { TMPDIR } = process.env;
  process.env.TMPDIR = bench.file("temporary");
  mkdirSync(process.env.TMPDIR);
  try {
    expect(await observe(port, {})).toMatchObject({ kind: "observed" });
    const secrets = [loginCommand("none"), ...readFileSync(bench.file("user"), "utf8").match(/^.{30,}$/gm)];
    for (const secret of secrets) expect(texts.join("")).not.toContain(secret);
    const sessionLog = /^(?:OpenSSH_|debug1: ).*\r\n/gm;
    expect(texts.join("").replace(sessionLog, "")).toMatch(/^127\.0\.0\.1 ssh-ed25519 \S+\n$/);
    expect(readdirSync(process.env.TMPDIR)).toEqual([]);
  } finally {
    if (TMPDIR === undefined) delete process.env.TMPDIR;
    else process.env.TMPDIR = TMPDIR;
  }
});

it("the openssh transport reports openssh-missing when ssh is not installed", async () => {
  const { port } = await bench.serve();
  const { PATH } = process.env;
  process.env.PATH = bench.file("no-programs");
  try {
    await expect(observe(port, {})).rejects.toMatchObject({
      code: "openssh-missing",
      hint: expect.stringMatching(/openssh-client/),
    });
  } finally {
    process.env.PATH = PATH;
  }
});

it.each(NODE_TRANSPORTS)("sshTerminal.run returns a command's full output and exit code over %s", async (transport) => {
  const { port } = await bench.serve();
  await (await bench.transport()).close();
  const environment = { ROLLCALL_SSH_KEY_FILE: bench.file("user") };
  const terminal = sshTerminal({ knownHostsFile: bench.file("known_hosts"), environment });
  const pieces = [];
  const keep = (piece) => void pieces.push(piece);
  const exitCode = await terminal.run(bench.target(port, { transport }), "echo grün >&2; exit 3", {
    out: keep,
    err: keep,
  });
  await terminal.close();
  expect({ exitCode, text: Buffer.concat(pieces).toString() }).toEqual({ exitCode: 3, text: "grün\n" });
});

it("the openssh transport reports cut-off output as unknown if ssh exits 0 before the master's pipe closes", async () => {
  const ssh = execFileSync("sh", ["-c", "command -v ssh"], { encoding: "utf8" }).trim();
  // Like a ProxyCommand, this `sleep` keeps the master's stderr open after the master has ended.
  const wrapper = `#!/bin/sh\ncase "$*" in *" -M "*) sleep 3 & ;; esac\nexec '${ssh}' "$@"\n`;
  mkdirSync(bench.file("bin"));
  writeFileSync(bench.file("bin/ssh"), wrapper, { mode: 0o755 });
  vi.stubEnv("PATH", `${bench.file("bin")}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  let disconnect = () => {};
  const { port } = await bench.serve({
    authentication: (connection) => {
      disconnect = () => connection.end();
      connection.on("authentication", (context) => context.accept());
    },
    exec: (channel) => {
      channel.exit(0);
      channel.write("the password is hun");
    },
  });
  const { exit } = await bench.run(port, "true", { out: () => void disconnect() });
  expect(exit).toMatchObject({ outcome: "unknown" });
});
