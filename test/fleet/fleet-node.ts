import { existsSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { type Completed, runProcess } from "./run-process.ts";

/** A node as fleet.sh's inventory describes it. */
export interface NodeDescription {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly hostKey: string;
  readonly directory: string;
}

/** The parts of the fleet that a node uses. */
export interface FleetHandle {
  readonly keyFile: string;
  readonly knownHostsFile: string;
  /** Image directories, uppermost first. */
  readonly image: readonly string[];
  verb(name: string, ...args: string[]): Promise<string>;
  describe(node: string): Promise<NodeDescription>;
}

export interface ExecOptions {
  readonly stdin?: string | Uint8Array;
  /** The default is 300,000. */
  readonly timeoutMs?: number;
}

export interface SshOptions extends ExecOptions {
  /** One of root, ops, deploy, fishy, noisy and asks. The default is ops. */
  readonly user?: string;
  /** The default is 10. */
  readonly connectTimeoutSeconds?: number;
}

// The environment of a root session as sudo or cron would start it. Nothing is inherited from this process.
const NODE_ENVIRONMENT = {
  PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  HOME: "/root",
  USER: "root",
  LOGNAME: "root",
};
// All nodes share the host's kernel and clock, which no namespace protects. A command that enters a node from outside
// must therefore lose the same capabilities as the node's init.
const CONFINED = ["--bounding-set=-sys_time,-sys_module,-sys_rawio", "nsenter"];
const NAMESPACES = ["-m", "-u", "-i", "-n", "-p", "-C"];

export class FleetNode {
  readonly name: string;
  /** The loopback address that the controller connects to. Each of its ports maps to the same port of the node. */
  readonly address: string;
  readonly port: number;
  readonly #fleet: FleetHandle;
  readonly #directory: string;
  #hostKey: string;

  constructor(fleet: FleetHandle, description: NodeDescription) {
    this.#fleet = fleet;
    this.#directory = description.directory;
    this.#hostKey = description.hostKey;
    this.name = description.name;
    this.address = description.address;
    this.port = description.port;
  }

  /** The node's SSH host key. `wipe` replaces it. */
  get hostKey(): { readonly type: string; readonly base64: string } {
    const [type = "", base64 = ""] = this.#hostKey.split(" ");
    return { type, base64 };
  }

  get isOn(): boolean {
    return existsSync(`${this.#directory}/pid`);
  }

  /** The path of the console log, which shows why a boot failed. */
  get consoleLog(): string {
    return `${this.#directory}/console.log`;
  }

  /**
   * The node's file tree, including /proc and /run, while it is on. Absolute symlinks in it resolve against the host's
   * root, so use `lstat` and `readlink` on them, or use `exec`.
   */
  get root(): string {
    return `/proc/${this.#init()}/root`;
  }

  /** What the node has written since it was made, as the upper layer of an overlay on `image`. */
  get disk(): { readonly upper: string; readonly image: readonly string[] } {
    return { upper: `${this.#directory}/upper`, image: this.#fleet.image };
  }

  /** Runs a command as root with /bin/sh in the node, without ssh. This also works on a disconnected or frozen node. */
  exec(command: string, options: ExecOptions = {}): Promise<Completed> {
    return runProcess("setpriv", [...CONFINED, "-t", this.#init(), ...NAMESPACES, "--", "/bin/sh", "-c", command], {
      ...(options.stdin === undefined ? {} : { stdin: options.stdin }),
      env: NODE_ENVIRONMENT,
      timeoutMs: options.timeoutMs ?? 300_000,
    });
  }

  /** Runs a command through the node's sshd with the OpenSSH client, which exits 255 if it cannot connect. */
  ssh(command: string, options: SshOptions = {}): Promise<Completed> {
    const settings = [
      `UserKnownHostsFile=${this.#fleet.knownHostsFile}`,
      `ConnectTimeout=${options.connectTimeoutSeconds ?? 10}`,
      "StrictHostKeyChecking=yes",
      "BatchMode=yes",
      "IdentitiesOnly=yes",
      "LogLevel=ERROR",
      "KexAlgorithms=curve25519-sha256", // The default costs 70 ms of CPU per connection.
    ].flatMap((setting) => ["-o", setting]);
    const target = `${options.user ?? "ops"}@${this.address}`;
    const args = ["-F", "none", "-i", this.#fleet.keyFile, "-p", String(this.port), ...settings, target, command];
    return runProcess("ssh", args, {
      ...(options.stdin === undefined ? {} : { stdin: options.stdin }),
      timeoutMs: options.timeoutMs ?? 300_000,
    });
  }

  /** Disconnects the network so that packets are dropped rather than rejected. */
  async cut(): Promise<void> {
    await this.#fleet.verb("cut", this.name);
  }
  async heal(): Promise<void> {
    await this.#fleet.verb("heal", this.name);
  }
  /** Suspends all of the node's processes, so connections open but get no response. */
  async freeze(): Promise<void> {
    await this.#fleet.verb("freeze", this.name);
  }
  async thaw(): Promise<void> {
    await this.#fleet.verb("thaw", this.name);
  }
  /**
   * Cuts the power. A node with a `disk` loses what it has not flushed. With `afterCommit`, its file systems have just
   * written their journals, so new files keep their names and lose their content.
   */
  async kill({ afterCommit = false } = {}): Promise<void> {
    await this.#fleet.verb("kill", this.name, ...(afterCommit ? ["commit"] : []));
  }
  /** Powers the node on, and resolves when sshd is listening and systemd has finished starting. */
  async start(): Promise<void> {
    await this.#fleet.verb("start", this.name);
  }
  /** Cuts the power and replaces the disk, machine id and host key. The node stays off until `start`. */
  async wipe(): Promise<void> {
    await this.#fleet.verb("wipe", this.name);
    this.#hostKey = (await this.#fleet.describe(this.name)).hostKey;
  }
  /** Reboots the node cleanly from inside, and resolves when it is ready again. */
  async reboot(): Promise<void> {
    const before = this.bootId;
    await this.exec("systemctl --no-block reboot");
    await this.awaitReboot(before);
  }
  /**
   * Waits until the node has rebooted since `bootId` and is ready. Use it for reboots that the test triggers itself.
   */
  async awaitReboot(bootId: string, timeoutMs = 120_000): Promise<void> {
    const end = Date.now() + timeoutMs;
    while (this.bootId === bootId) {
      if (Date.now() > end)
        throw new Error(`${this.name} did not reboot within ${timeoutMs} ms, see ${this.consoleLog}`);
      await pause(20);
    }
    await this.#fleet.verb("wait", this.name);
  }
  /** The value of /proc/sys/kernel/random/boot_id in the node, which changes with each boot. */
  get bootId(): string {
    return readFileSync(`${this.#directory}/boot-id`, "utf8").trim();
  }

  #init(): string {
    try {
      return readFileSync(`${this.#directory}/pid`, "utf8").trim();
    } catch (cause) {
      throw new Error(`${this.name} is off, see ${this.consoleLog}`, { cause });
    }
  }
}
