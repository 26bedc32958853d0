import { setTimeout as sleep } from "node:timers/promises";
import { sshTransport } from "../../../adapters/ssh/transport.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import type { Transport } from "../../../ports/transport.ts";
import type { Machine, NetworkRules } from "../plan/machine.ts";
import type { MachineHistory, MachineSet, NetworkProblem } from "../run/machine-provider.ts";
import BOOT_MACHINE from "./boot-machine.sh";
import { type ContainerEngine, lastLines } from "./container-engine.ts";
import type { ContainerSessions } from "./container-sessions.ts";
import type { MachineImages } from "./machine-images.ts";
import type { RehearsalCache } from "./rehearsal-cache.ts";
import START_SWITCH from "./start-switch.sh";
import { hostTable, mainAddressOf, SWITCH_ADDRESS } from "./switch-addresses.ts";
import { SwitchLink } from "./switch-link.ts";

/** These scripts decide what a machine is, so a cached base is valid only with the same ones. */
export const MACHINE_SCRIPTS = `${START_SWITCH}${BOOT_MACHINE}`;

const BOOT_TIMEOUT_MS = 300_000;
const MAX_BOOT_ATTEMPTS = 3;
const SHUTDOWN_SECONDS = "100";

/** systemd needs `SYS_ADMIN` for its cgroups and sandboxes. It silently ignores `ProtectSystem=` without it. */
const CAPABILITIES = ["SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE", "SYS_NICE", "NET_RAW", "AUDIT_WRITE"];

export const MACHINE_OPTIONS = [
  ...CAPABILITIES.map((capability) => `--cap-add=${capability}`),
  "--security-opt=apparmor=unconfined",
  "--security-opt=label=disable",
  "--cgroupns=private",
  "--tmpfs=/run:exec,mode=755",
  "--tmpfs=/run/lock",
  "--stop-signal=SIGRTMIN+3",
  // When a machine reboots itself, systemd exits with 0, and the engine must start it again.
  "--restart=unless-stopped",
];

const ENTER_OWN_NETWORK = 'exec 3</proc/self/ns/net && exec unshare --net /bin/sh -c "$0"';

/** Waits until systemd has finished booting, and prints the host keys. */
const AWAIT_BOOT = `timeout 200 sh -c 'until [ -S /run/systemd/private ]; do sleep 0.05; done
  systemctl is-system-running --wait' | grep -qE '^(running|degraded)' && cat /etc/ssh/ssh_host_*_key.pub`;

const SAVE_FILES = `mkdir -p /etc/rollcall-rehearsal/saved && cd /etc && cp -a hosts hostname resolv.conf rollcall-rehearsal/saved/`;

export interface MachineServices {
  readonly engine: ContainerEngine;
  readonly cache: RehearsalCache;
  readonly sessions: ContainerSessions;
  readonly images: MachineImages;
  /** The throwaway key that the switch and the machines accept. */
  readonly login: { readonly private: string; readonly public: string };
}

/** What is stored about kept machines. */
export interface KeptRecord {
  readonly machines: readonly Machine[];
  readonly history: MachineHistory;
  readonly mirrors: NetworkRules["allowed"];
  /** The host keys of each machine. A real controller would also refuse a node whose key a role has replaced. */
  readonly hostKeys: readonly (readonly string[])[];
}

export function machineContainerName(sessions: ContainerSessions, { names }: Machine): string {
  return sessions.containerName(`node-${names[0]}`);
}

/** Machines that are containers with systemd, each with a cable to one switch that leads nowhere else. */
export class ContainerMachines implements MachineSet {
  readonly #services: MachineServices;
  readonly #machines: readonly Machine[];
  readonly #mirrors: NetworkRules["allowed"];
  readonly #network: NetworkRules;
  #hostKeys: KeptRecord["hostKeys"] = [];
  #link: SwitchLink | null = null;
  #isKept = false;

  constructor(
    services: MachineServices,
    { machines, mirrors }: Pick<KeptRecord, "machines" | "mirrors">,
    network: NetworkRules,
  ) {
    this.#services = services;
    this.#machines = machines;
    this.#mirrors = mirrors;
    this.#network = { ...network, allowed: [...mirrors, ...network.allowed] };
  }

  /** Starts the switch from `switchImage`, and each machine from the image that `imageOf` names. */
  async start(switchImage: string, imageOf: (machine: Machine) => string): Promise<void> {
    await this.#startSwitch(switchImage);
    // Services look up names while they boot.
    await this.#openLink();
    await Promise.all(this.#machines.map((machine, index) => this.#startMachine(machine, index, imageOf(machine))));
    this.#hostKeys = await this.#awaitBoots();
  }

  async resume({ hostKeys }: KeptRecord): Promise<void> {
    this.#hostKeys = hostKeys;
    await this.#openLink();
  }

  async connect(): Promise<Transport> {
    const dial = this.#link?.dial;
    if (dial === undefined) throw new Error("the machines are not running");

    const knownHosts = this.#machines.flatMap((machine, index) => {
      const address = mainAddressOf(machine);
      const hosts = machine.sshPorts.map((port) => (port === 22 ? address : `[${address}]:${port}`));
      return this.#hostKeys[index]?.map((key) => `${hosts.join()} ${key}\n`) ?? [];
    });

    const environment = { ROLLCALL_SSH_KEY: this.#services.login.private };
    const ssh = await sshTransport({ knownHostsFile: "", knownHosts: knownHosts.join(""), environment, dial });
    return {
      observe: (target, ...rest) => ssh.observe(this.#onMachine(target), ...rest),
      change: (target, ...rest) => ssh.change(this.#onMachine(target), ...rest),
      confirm: (target, ...rest) => ssh.confirm(this.#onMachine(target), ...rest),
      isSameHost: (one, other) => this.#machineOf(one.name) === this.#machineOf(other.name),
      close: () => ssh.close(),
    };
  }

  async reboot(): Promise<void> {
    const { engine } = this.#services;
    await Promise.all(this.#containers.map((name) => engine.run(["restart", "-t", SHUTDOWN_SECONDS, name])));
    await this.#awaitBoots();
  }

  takeNetworkProblems(): readonly NetworkProblem[] {
    return this.#link?.takeProblems() ?? [];
  }

  async saveAsBase(key: string, history: MachineHistory): Promise<void> {
    const { engine, images, sessions } = this.#services;
    const stop = async (name: string): Promise<void> => {
      await engine.run(["exec", name, "sh", "-c", SAVE_FILES]);
      await engine.run(["stop", "-t", SHUTDOWN_SECONDS, name]);
    };
    await Promise.all(this.#containers.map(stop));

    const containers = this.#machines.map(
      (machine) => [machine.names[0], machineContainerName(sessions, machine)] as const,
    );
    await images.saveBase(key, new Map(containers), history);
  }

  async keep(history: MachineHistory): Promise<void> {
    const { cache, sessions } = this.#services;
    const record: KeptRecord = { machines: this.#machines, history, mirrors: this.#mirrors, hostKeys: this.#hostKeys };
    await cache.write("kept", sessions.id, record);
    this.#isKept = true;
  }

  async close(): Promise<void> {
    const { cache, sessions } = this.#services;
    this.#link?.close();
    this.#link = null;
    if (this.#isKept) return;
    await cache.remove("kept", sessions.id);
    await sessions.removeOwn();
  }

  get #containers(): readonly string[] {
    return this.#machines.map((machine) => machineContainerName(this.#services.sessions, machine));
  }

  get #switch(): string {
    return this.#services.sessions.containerName("switch");
  }

  #machineOf(node: string): Machine {
    const machine = this.#machines.find(({ names }) => names.includes(node));
    if (machine === undefined) throw new Error(`no machine stands for ${node}`);
    return machine;
  }

  /** The roster's address may be a name, or may be shared by several nodes. */
  #onMachine(target: NodeTarget): NodeTarget {
    const address = mainAddressOf(this.#machineOf(target.name));
    return { ...target, address, jump: target.jump && this.#onMachine(target.jump) };
  }

  #startSwitch(image: string): Promise<void> {
    const { login } = this.#services;
    const variables = {
      HOST_KEY: login.private,
      LOGIN_KEY: login.public,
      SWITCH_ADDRESS,
      SOURCE_ADDRESS: this.#network.controllerAddress ?? SWITCH_ADDRESS,
    };
    const options = ["--network=none", "--cap-add=NET_ADMIN", "--cap-add=AUDIT_WRITE"];
    return this.#startContainer(this.#switch, options, variables, [image, "-c", START_SWITCH]);
  }

  #startMachine(machine: Machine, index: number, image: string): Promise<void> {
    const { sessions, login } = this.#services;
    const hosts = [...hostTable(this.#machines, this.#network.allowed)].map(([name, address]) => `${address} ${name}`);
    const variables = {
      NAME: machine.hostname,
      INDEX: String(index + 1),
      ADDRESSES: [...new Set([mainAddressOf(machine), ...machine.addresses])].join(" "),
      HOSTS: hosts.join("\n"),
      SSH_PORTS: machine.sshPorts.join(" "),
      LOGINS: machine.logins.join(" "),
      LOGIN_KEY: login.public,
      SYSCTLS: machine.sysctls.join(" "),
      SWITCH_ADDRESS,
    };

    const options = [`--network=container:${this.#switch}`, ...MACHINE_OPTIONS];
    const command = [image, "-c", ENTER_OWN_NETWORK, BOOT_MACHINE];
    return this.#startContainer(machineContainerName(sessions, machine), options, variables, command);
  }

  #startContainer(
    name: string,
    options: readonly string[],
    variables: Readonly<Record<string, string>>,
    command: readonly string[],
  ): Promise<void> {
    const { engine, sessions } = this.#services;
    const environment = Object.entries(variables).map(([variable, value]) => `--env=${variable}=${value}`);
    const shell = ["--user=0", "--entrypoint=/bin/sh", "--no-healthcheck", `--log-driver=${engine.logDriver}`];
    return sessions.start(name, [...options, ...engine.isolationOptions, ...environment, ...shell, ...command]);
  }

  async #openLink(): Promise<void> {
    const { engine, login } = this.#services;
    const options = { container: this.#switch, privateKey: login.private, machines: this.#machines };
    this.#link = await SwitchLink.open(engine, { ...options, network: this.#network });
  }

  #awaitBoots(): Promise<KeptRecord["hostKeys"]> {
    return Promise.all(this.#containers.map((name) => this.#awaitBoot(name)));
  }

  /** Returns the machine's host keys. `exec` fails while the engine starts the container again, and is then repeated. */
  async #awaitBoot(name: string): Promise<readonly string[]> {
    const { engine } = this.#services;
    const deadline = performance.now() + BOOT_TIMEOUT_MS;
    let earlierRestarts: number | undefined;
    for (;;) {
      const { status, stdout } = await engine.attempt(["exec", name, "sh", "-c", AWAIT_BOOT]);
      if (status === 0) return stdout.match(/^[\w@.-]+ [A-Za-z0-9+/=]+/gm) ?? [];

      const restarts = Number(await engine.run(["inspect", "--format={{.RestartCount}}", name]));
      earlierRestarts ??= restarts;
      if (restarts - earlierRestarts >= MAX_BOOT_ATTEMPTS || performance.now() > deadline) {
        const { stdout: printed, stderr } = await engine.attempt(["logs", "--tail=3", name]);
        throw engine.failure(
          `the container ${name} did not boot: ${lastLines(stderr || printed) || "it printed nothing"}`,
        );
      }

      await sleep(200);
    }
  }
}
