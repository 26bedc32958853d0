import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import type { PublishedPort } from "../../model/node/stack-facts.ts";

/** For a resource that manages a service. Plans, visits and restarts ask it through `declared-services.ts`. */
export interface ServiceCapability<Spec> {
  of(spec: Spec): Service;
}

/**
 * Something that runs on a node: a systemd unit or a Compose stack. The engine starts, restarts, watches and rolls back
 * services, and counts them for drains and turns, without knowing their kind.
 */
export interface Service {
  /** The name that `restarts` uses, and under which a pending restart is recorded. */
  readonly name: UnitName;
  /** The names under which `restarts` can also reach a single part of it. */
  readonly parts?: readonly string[];
  /** Whether the declaration keeps it running. */
  readonly isStarted: boolean;
  /** Whether the declaration keeps it stopped. It then reads its files when it starts again. */
  readonly isStopped: boolean;
  /** False for something like a mount or a timer, which a restart of its role leaves alone. */
  readonly runsCode: boolean;
  /** Returns its state, or null if the node did not report it. */
  state(facts: NodeFacts): ServiceState | null;
  /**
   * Returns the operations that must pass before a restart, and those that restart it, given all resources of the node. A
   * stack restarts only `parts`.
   */
  restart(
    resources: NodeResources,
    parts: readonly string[],
    facts: NodeFacts,
  ): {
    readonly validation: readonly NodeOperation[];
    readonly operations: readonly NodeOperation[];
  };
  /** Its `validate` commands as the node keeps them for a role, each after its file. */
  validations(role: string): readonly (readonly [file: string, text: string])[];
  /** Set for a systemd unit. */
  readonly unit?: SystemdSettings;
  /** Set for a Compose stack. */
  readonly stack?: {
    readonly name: string;
    readonly services: readonly {
      readonly name: string;
      readonly replicas: number;
      readonly isJob: boolean;
      readonly ports: readonly PublishedPort[];
    }[];
    /** Returns the selected services that are not jobs, and those that must restart when they do. */
    restartedWith(isSelected: (service: string) => boolean): readonly string[];
  };
}

/** The declarations of all roles of a node. */
export type NodeResources = readonly (Declaration & { readonly shown?: Declaration })[];

interface Declaration {
  readonly spec: { readonly type: string };
}

export interface SystemdSettings {
  /** Whether the unit starts at boot, or undefined if the resource leaves that as it is. */
  readonly enabled: boolean | undefined;
  /** The command that must pass before a restart, or null if there is none. */
  readonly validate: string | null;
}

export interface ServiceState {
  readonly isUp: boolean;
  /** Whether nothing of it runs or has failed, so that starting it interrupts nothing. */
  readonly isInactive: boolean;
  /** Whether it is up without a process. An init script stays so when its daemon dies, but some never have one. */
  readonly lacksDaemon?: boolean;
  /** Whether it keeps being restarted. */
  readonly isCrashLooping: boolean;
  /** How often it was restarted automatically. */
  readonly restarts: number;
  /** Whether it runs once and ends, as a migration does. Restarting it would repeat its work. */
  readonly isJob: boolean;
  /** An id that changes with every start, or an empty string if it never started. */
  readonly instance: string;
  /** Whether its last start was interrupted before all that belongs to it was done. */
  readonly isHalfStarted?: boolean;
  /** The service itself or the first of its parts that has crashed, or null. */
  readonly crashed: ServicePart | null;
  /** Says which of its parts has exited and how, if the reason `stopped` leaves that open. */
  readonly exit?: string | undefined;
  /** The names of the parts that are down or keep crashing, for a service whose parts fail independently. */
  readonly failingParts?: readonly string[];
  /** The parts that have lost the network that they share. */
  readonly cutOffParts?: readonly string[];
  /** What is wrong with the service that a timer, socket or path unit starts. */
  readonly jobFault?: JobFault | null;
  /** The last lines that it and its parts logged, if they failed. Secrets in them are not masked yet. */
  readonly log: readonly string[];
  /** What to declare so that it starts at boot, or null if it does. */
  readonly bootAdvice: string | null;
}

/** A unit or a container. */
export interface ServicePart {
  readonly name: string;
  readonly log: readonly string[];
}

export interface JobFault {
  readonly code: "service-failed" | "timer-elapsed" | "job-blocked";
  readonly job: UnitFact;
  readonly detail: string;
}
