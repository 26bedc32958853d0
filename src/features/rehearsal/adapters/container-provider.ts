import { sha256Hex } from "../../../kit/digest.ts";
import type { Machine, NetworkRules } from "../plan/machine.ts";
import type { KeptMachines, MachineHistory, MachineProvider, MachineSet } from "../run/machine-provider.ts";
import {
  ContainerMachines,
  type KeptRecord,
  MACHINE_OPTIONS,
  MACHINE_SCRIPTS,
  type MachineServices,
  machineContainerName,
} from "./container-machines.ts";
import type { BootableImage } from "./machine-images.ts";
import PROBE_CONTAINERS from "./probe-containers.sh";

/** Provides machines as containers of Docker or Podman. */
export class ContainerProvider implements MachineProvider {
  readonly #services: MachineServices;
  readonly #announce: (activity: string) => void;
  readonly #prepared = new Map<string, BootableImage>();

  constructor(services: MachineServices, announce: (activity: string) => void) {
    this.#services = services;
    this.#announce = announce;
  }

  async prepareImages(names: readonly string[], mayUseNetwork: (image: string) => boolean): Promise<string> {
    const { images, login } = this.#services;
    for (const name of new Set(names))
      this.#prepared.set(name, await images.prepare(name, mayUseNetwork(name), this.#announce));
    return sha256Hex(JSON.stringify([[...this.#prepared], MACHINE_SCRIPTS, login.public]));
  }

  async canRunContainers(machine: Machine, isKept: boolean): Promise<boolean> {
    const { engine, sessions } = this.#services;
    const probe = async (name: string) =>
      (await engine.attempt(["exec", name, "sh", "-c", PROBE_CONTAINERS])).status === 0;
    if (isKept) return probe(machineContainerName(sessions, machine));

    const name = sessions.containerName("probe");
    const options = [
      "--network=none",
      ...MACHINE_OPTIONS,
      ...engine.isolationOptions,
      "--user=0",
      "--entrypoint=sleep",
    ];

    try {
      await sessions.start(name, [...options, this.#tagOf(machine.image), "infinity"]);
      return await probe(name);
    } finally {
      await sessions.removeOwn();
    }
  }

  async findBase(key: string): Promise<MachineHistory | null> {
    return (await this.#services.images.findBase(key))?.history ?? null;
  }

  async boot(machines: readonly Machine[], network: NetworkRules, key: string | null): Promise<MachineSet> {
    const tags = new Map(Object.entries((key !== null && (await this.#services.images.findBase(key))?.tags) || {}));
    const mirrors = [...this.#prepared.values()].flatMap((image) => image.mirrors);
    const imageOf = ({ names, image }: Machine): string => tags.get(names[0]) ?? this.#tagOf(image);
    const set = new ContainerMachines(this.#services, { machines, mirrors }, network);
    return closeOnFailure(set, set.start(this.#tagOf(machines[0]?.image ?? ""), imageOf));
  }

  async findKept(): Promise<KeptMachines | null> {
    const { sessions } = this.#services;
    const record = await this.#readKept();
    if (record === null) return null;
    const running = await sessions.listRunning();
    const needed = [
      sessions.containerName("switch"),
      ...record.machines.map((machine) => machineContainerName(sessions, machine)),
    ];
    return needed.every((name) => running.includes(name)) ? record : null;
  }

  async resumeKept(machines: readonly Machine[], network: NetworkRules): Promise<MachineSet> {
    const record = await this.#readKept();
    if (record === null) throw this.#services.engine.failure("the kept machines are gone");
    const set = new ContainerMachines(this.#services, { machines, mirrors: record.mirrors }, network);
    return closeOnFailure(set, set.resume(record));
  }

  async removeKept(): Promise<void> {
    const { cache, sessions } = this.#services;
    await cache.remove("kept", sessions.id);
    await sessions.removeOwn();
  }

  #readKept(): Promise<KeptRecord | null> {
    return this.#services.cache.read<KeptRecord>("kept", this.#services.sessions.id);
  }

  #tagOf(image: string): string {
    const prepared = this.#prepared.get(image);
    if (prepared === undefined) throw new Error(`the image ${image} was not prepared`);
    return prepared.tag;
  }
}

async function closeOnFailure(set: MachineSet, starting: Promise<void>): Promise<MachineSet> {
  try {
    await starting;
    return set;
  } catch (error) {
    await set.close();
    throw error;
  }
}
