import type { SecretShape } from "../../../model/rehearsal/settings.ts";
import type { Transport } from "../../../ports/transport.ts";
import type { Machine, NetworkRules } from "../plan/machine.ts";

/** What rollcall knows about a set of machines. It is saved with them. */
export interface MachineHistory {
  /** The files of observed state, by path. */
  readonly observed: Readonly<Record<string, string>>;
  /** The dummy values of secrets that the machines have received. */
  readonly secrets: readonly string[];
}

/** Why machines could not reach a server outside their network. */
export interface NetworkProblem {
  readonly host: string;
  /** `unlisted` means that a machine looked up a name that is not allowed, which programs also do without need. */
  readonly kind: "unlisted" | "refused" | "unavailable";
  readonly detail: string;
}

/** Running machines on a network of their own. Its methods throw `ExpectedError` if the container engine fails. */
export interface MachineSet {
  /** Opens real SSH connections to the machines. No other host can be reached through them. */
  connect(): Promise<Transport>;
  /** Reboots all machines, and waits until they have started. */
  reboot(): Promise<void>;
  /** Returns the problems since the last call. */
  takeNetworkProblems(): readonly NetworkProblem[];
  /** Shuts the machines down, and caches their disks under `key`. */
  saveAsBase(key: string, history: MachineHistory): Promise<void>;
  /** Leaves the machines running for the next rehearsal of this fleet. */
  keep(history: MachineHistory): Promise<void>;
  /** Removes the machines, unless they are kept. */
  close(): Promise<void>;
}

export interface KeptMachines {
  readonly machines: readonly Machine[];
  readonly history: MachineHistory;
}

/** Creates throwaway machines. Its methods throw `ExpectedError` if the container engine fails. */
export interface MachineProvider {
  /**
   * Makes the images bootable, and returns a digest of them. Pulling one and installing its missing packages use the
   * engine's ordinary network, so that happens only where `mayUseNetwork` allows it.
   */
  prepareImages(images: readonly string[], mayUseNetwork: (image: string) => boolean): Promise<string>;
  /** Returns whether the engine lets a machine run containers of its own. It must be kept, or its image prepared. */
  canRunContainers(machine: Machine, isKept: boolean): Promise<boolean>;
  /** Returns the history of the base that is cached under `key`, or null if there is none. */
  findBase(key: string): Promise<MachineHistory | null>;
  /** Boots machines from the base that is cached under `key`. A machine that it lacks starts empty. */
  boot(machines: readonly Machine[], network: NetworkRules, key: string | null): Promise<MachineSet>;
  /** Returns the machines that the last rehearsal of this fleet kept, or null if they are not running. */
  findKept(): Promise<KeptMachines | null>;
  resumeKept(machines: readonly Machine[], network: NetworkRules): Promise<MachineSet>;
  removeKept(): Promise<void>;
}

/** Returns the dummy value of a secret. It stays the same for the same reference and shape. */
export type DummySecrets = (reference: string, shape: SecretShape) => Promise<string>;
