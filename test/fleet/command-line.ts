import { type ChildProcess, type ChildProcessWithoutNullStreams, execFileSync, fork, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { V8_FLAGS } from "../support/v8-flags.ts";
import type { Fleet } from "./fleet.ts";
import type { FleetNode } from "./fleet-node.ts";
import { lastCommand } from "./last-command.ts";

/** On a busy machine, a login with the OpenSSH client takes seconds, so `connect_timeout` must not be shorter. */
export function fleetFile(generation = 1): string {
  const defaults = "{ user: ops, connect_timeout: 10s, step_timeout: 60s }";
  return `version: 3\ncounters: written\ngeneration: ${generation}\ndefaults: ${defaults}\nrollout: { health_wait: 300ms }\nsecrets: { env: [APP_KEY, T] }\n`;
}

/** The entry point under test. ROLLCALL_FLEET_MAIN selects another build. */
export const MAIN = process.env.ROLLCALL_FLEET_MAIN ?? fileURLToPath(new URL("../../dist/main.js", import.meta.url));

const SUMMARIZING = /^(init|node import|validate|plan|reconcile|backup|restore|revert|board)\b/;

export interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A running rollcall process that a test can watch and kill. */
export interface Running {
  readonly process: ChildProcess;
  /** `code` is null when a signal ended it. */
  readonly ended: Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }>;
  /** Resolves when standard error matches the pattern. Rejects if the process ends first. */
  says(words: RegExp): Promise<void>;
}

/** A fleet repository in a temporary directory, in which the built `rollcall` is run as a user would run it. */
export class FleetRepository {
  readonly directory = mkdtempSync(join(tmpdir(), "rollcall-repository-"));
  /** The entry point that `start` runs. */
  main = MAIN;
  /** Whether commands that print a summary by default get `--verbose`. */
  isVerbose = true;
  readonly #fleet: Fleet;
  readonly #environment: Readonly<Record<string, string>>;

  constructor(fleet: Fleet, environment: Readonly<Record<string, string>> = {}) {
    this.#fleet = fleet;
    this.#environment = environment;
    this.git("init", "-q", "-b", "main");
  }

  write(files: Readonly<Record<string, string | Uint8Array>>): void {
    for (const [path, text] of Object.entries(files)) {
      const file = join(this.directory, path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
  }

  read(path: string): string {
    return readFileSync(join(this.directory, path), "utf8");
  }

  /** Writes a roster in which every node has the given roles. `more` returns extra keys for a node's file. */
  writeFleet(
    roles: Readonly<Record<string, string>>,
    more: (node: FleetNode) => Readonly<Record<string, unknown>> = () => ({}),
  ): void {
    const listed = Object.keys(roles).filter((role) => role !== "host");
    this.write({
      "roster/fleet.yaml": fleetFile(),
      "roster/known_hosts": readFileSync(this.#fleet.knownHostsFile, "utf8"),
    });
    for (const [role, text] of Object.entries(roles)) this.write({ [`host-roles/${role}.yaml`]: text });
    for (const node of this.#fleet.nodes) {
      const { name, address, port } = node;
      const lines = { name, class: "test", address, port, roles: listed, ...more(node) };
      const yaml = Object.entries(lines).map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`);
      this.write({ [`roster/nodes/${name}.yaml`]: yaml.join("") });
    }
  }

  commit(): void {
    this.git("add", "-A");
    this.git("-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-q", "-m", "change");
  }

  git(...words: string[]): string {
    return execFileSync("git", ["-C", this.directory, ...words], { encoding: "utf8", maxBuffer: 256 * 1024 * 1024 });
  }

  async rollcall(...words: string[]): Promise<Ran> {
    const host = IDLE.pop() ?? newHost();
    host.process.send({ words: this.#arguments(words), env: this.#env() });
    const [ran] = await Promise.race([once(host.process, "message"), host.died]);
    IDLE.push(host);
    lastCommand.text = `rollcall ${words.join(" ")} exited with ${ran.code}:\n${ran.stdout}${ran.stderr}`;
    return ran as Ran;
  }

  /** Starts rollcall without waiting for it to end. Its PID is written to `pidFile` before it does any work. */
  start(pidFile: string, ...words: string[]): Running {
    const line = 'echo "$$" >"$0"; exec "$@"';
    const args = ["-c", line, pidFile, process.execPath, this.main, ...this.#arguments(words)];
    const child = spawn("/bin/sh", args, { env: this.#env(), stdio: ["ignore", "pipe", "pipe"] });
    const said = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const)
      child[name].setEncoding("utf8").on("data", (text: string) => {
        said[name] += text;
      });
    const ended = once(child, "close").then(([code]) => ({ code: code as number | null, ...said }));
    const says = (words: RegExp): Promise<void> =>
      new Promise((resolve, reject) => {
        const look = (): void => void (words.test(said.stderr) && resolve());
        child.stderr.on("data", look);
        child.on("close", () => reject(new Error(`it ended and never said ${words}:\n${said.stdout}${said.stderr}`)));
        look();
      });
    return { process: child, ended, says };
  }

  /** Runs a command in a process of its own, with this standard input. */
  pipe(input: string, ...words: string[]): string {
    return execFileSync(process.execPath, [MAIN, "-C", this.directory, ...words], {
      env: this.#env(),
      input,
      encoding: "utf8",
    });
  }

  /** Starts a bash script in which `rollcall` is a command, for pipes and terminals. */
  shell(script: string): ChildProcessWithoutNullStreams {
    const bin = join(this.directory, ".git", "bin");
    if (!existsSync(bin)) {
      mkdirSync(bin);
      const line = `exec '${process.execPath}' '${MAIN}' -C '${this.directory}' "$@"`;
      writeFileSync(join(bin, "rollcall"), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
    }
    const env = { ...this.#env(), PATH: `${bin}:${process.env.PATH}`, TERM: "xterm", SHELL: "/bin/bash" };
    return spawn("bash", ["-c", script], { env, cwd: join(this.directory, ".git") });
  }

  #arguments(words: readonly string[]): string[] {
    const addsFlag = this.isVerbose && this.main === MAIN && SUMMARIZING.test(words.join(" "));
    return ["-C", this.directory, ...(addsFlag ? ["--verbose"] : []), ...words];
  }

  #env(): NodeJS.ProcessEnv {
    const env = {
      PATH: process.env.PATH ?? "",
      HOME: this.directory,
      TMPDIR: join(this.directory, ".git"),
      CI: "1",
      ROLLCALL_SSH_KEY_FILE: this.#fleet.keyFile,
    };
    return { ...env, ...this.#environment };
  }

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** A process that runs one command after the other (program-host.mjs). */
interface Host {
  readonly process: ChildProcess;
  readonly died: Promise<never>;
}

/** All repositories share these idle processes to reuse compiled code. They end when this process does. */
const IDLE: Host[] = [];

function newHost(): Host {
  const host = fork(new URL("program-host.mjs", import.meta.url), [join(dirname(MAIN), "program.mjs")], {
    execArgv: [...V8_FLAGS, "--min-semi-space-size=16"],
    // With huge pages, each start of git has fewer page tables to copy. Commands do not inherit the setting.
    env: { ...process.env, GLIBC_TUNABLES: "glibc.malloc.hugetlb=1" },
  });
  const died = once(host, "exit").then(([code]) => {
    throw new Error(`rollcall ended its process with ${code}`);
  });
  // An idle process also exits when it is no longer needed, which is not an error.
  died.catch(() => {});
  return { process: host, died };
}
