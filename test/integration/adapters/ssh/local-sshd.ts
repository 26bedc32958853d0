import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server as NetServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the types of this CommonJS package lack its default export
import ssh2, { type Connection, type ServerChannel, type Session } from "ssh2";
import { sshTerminal } from "../../../../src/adapters/ssh/terminal.ts";
import { sshTransport } from "../../../../src/adapters/ssh/transport.ts";
import type { NodeTarget, NodeTransport } from "../../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import type { Transport } from "../../../../src/ports/transport.ts";

/** How a test server handles one command. */
export type Exec = (channel: ServerChannel, command: string) => void;

export interface Behaviour {
  readonly exec?: Exec;
  /** Handles each session request. By default, the session is opened and accepts commands. */
  readonly session?: (open: () => Session, refuse: () => void, exec: Exec) => void;
  readonly authentication?: (connection: Connection) => void;
}

/** Provides keys and directories for in-process SSH servers. Use one per test file. */
export class SshBench {
  readonly #directory = mkdtempSync(join(tmpdir(), "rollcall-sshd-"));
  readonly #closing: (() => void)[] = [];
  readonly #way: NodeTransport;

  constructor(way: NodeTransport = "ssh2") {
    this.#way = way;
    this.generate("host");
    this.generate("user");
  }

  generate(name: string): void {
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", name, "-f", join(this.#directory, name)]);
  }

  /** Starts an ssh-agent that holds the key, and returns its socket. `close` stops it. */
  startAgent(key: string): string {
    const socket = this.file("agent");
    const started = execFileSync("ssh-agent", ["-s", "-a", socket], { encoding: "utf8" });
    const [, pid] = /SSH_AGENT_PID=(\d+)/.exec(started) ?? [];
    this.#closing.push(() => process.kill(Number(pid)));
    execFileSync("ssh-add", ["-q", this.file(key)], {
      env: { ...process.env, SSH_AUTH_SOCK: socket },
      stdio: "ignore",
    });
    return socket;
  }

  file(name: string): string {
    return join(this.#directory, name);
  }

  /** Starts an SSH server on a free port and counts its connections. */
  async serve(behaviour: Behaviour = {}): Promise<{ readonly port: number; connections(): number }> {
    const hostKeys = [readFileSync(this.file("host"), "utf8")];
    let connections = 0;
    const server = new ssh2.Server({ hostKeys }, (connection) => {
      connections++;
      connection.on("error", () => {});
      if (behaviour.authentication !== undefined) behaviour.authentication(connection);
      else connection.on("authentication", (context) => context.accept());
      const exec = behaviour.exec ?? realShell;
      const answer = behaviour.session ?? ((open) => acceptCommands(open(), exec));
      connection.on("session", (accept, reject) => answer(accept, reject, exec));
    });
    const port = await listening(server as unknown as NetServer);
    this.#closing.push(() => server.close());
    return { port, connections: () => connections };
  }

  /** Starts a plain TCP server that does not speak SSH. */
  async serveTcp(onSocket: (socket: Socket) => void): Promise<number> {
    const sockets = new Set<Socket>();
    const server = createServer((socket) => {
      sockets.add(socket);
      socket.on("error", () => {});
      onSocket(socket);
    });
    this.#closing.push(() => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
    return listening(server);
  }

  target(port: number, parts: Partial<NodeTarget> = {}): NodeTarget {
    const timeouts = { connectTimeoutMs: 60_000, stepTimeoutMs: 60_000, visitTimeoutMs: 600_000 };
    const address = "127.0.0.1";
    const login = { user: "ops", become: "none", transport: this.#way, jump: null } as const;
    return { name: "n", os: "linux", address, port, ...login, ...timeouts, ...parts };
  }

  /** Opens a transport that trusts the host key of these servers. */
  async transport(environment: NodeJS.ProcessEnv = { ROLLCALL_SSH_KEY_FILE: this.file("user") }): Promise<Transport> {
    return sshTransport({ knownHostsFile: this.#writeKnownHosts(), environment, keepaliveIntervalMs: 100 });
  }

  /** Runs one command through the `Terminal` port, and collects its output unless `streams` takes it. */
  async run(port: number, command: string, streams = {}) {
    const environment = { ROLLCALL_SSH_KEY_FILE: this.file("user") };
    const terminal = sshTerminal({ knownHostsFile: this.#writeKnownHosts(), environment });
    const output = { stdout: "", stderr: "" };
    const keep = (name) => (piece) => {
      output[name] += piece;
    };
    try {
      const exit = await terminal.run(this.target(port), command, {
        out: keep("stdout"),
        err: keep("stderr"),
        ...streams,
      });
      return { exit, ...output };
    } finally {
      await terminal.close();
    }
  }

  #writeKnownHosts(): string {
    const [type, base64] = readFileSync(this.file("host.pub"), "utf8").split(" ");
    writeFileSync(this.file("known_hosts"), `127.0.0.1 ${type} ${base64}\n`);
    return this.file("known_hosts");
  }

  close(): void {
    for (const close of this.#closing) close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** A change request without steps. */
export const NO_STEPS = {
  runId: "run",
  fence: { epoch: 1, seen: null },
  steps: [],
  queries: NO_QUERIES,
  stepTimeoutMs: 1000,
};

/** Runs the command as a login shell would, with its three streams connected to the channel. */
export const realShell: Exec = (channel, command) => {
  const child = spawn("/bin/sh", ["-c", command], { stdio: "pipe" });
  channel.pipe(child.stdin);
  child.stdin.on("error", () => {});
  for (const name of ["stdout", "stderr"] as const) {
    // When the client leaves, ssh2 rejects further writes. Like sshd, this server then closes the command's pipes.
    const closePipe = () => child[name].destroy();
    channel.on("close", closePipe);
    child[name].pipe(channel[name].on("error", closePipe), { end: false });
  }
  child.on("close", (code) => {
    channel.exit(code ?? 255);
    channel.end();
  });
};

export function acceptCommands(session: Session, exec: Exec): void {
  session.on("exec", (accept, _reject, { command }) => exec(accept(), command));
}

function listening(server: NetServer): Promise<number> {
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => resolve((server.address() as AddressInfo).port));
  });
}
