import { abbreviateList } from "../../kit/text.ts";
import type { ListenerRecord } from "./listeners.ts";

/** What a node stores before a visit's first step, so that this run or a later one can tell what the visit broke. */
export interface Baseline {
  /** A later baseline with the same name replaces it. */
  readonly name: string;
  /** The node lists its running services and containers when it first sees this id. */
  readonly id: string;
  /** Words that the controller reads back. */
  readonly notes: readonly string[];
  /** Whether the node also lists its listening addresses. */
  readonly listsAddresses: boolean;
  /** The services whose sockets the node records when it first sees this id. */
  readonly listeners?: readonly ListenerRecord[];
}

/** A service or container that ran before a visit, and has not ended by itself. */
export interface StoppedProcess {
  /** The name of a unit, or `ENGINE/NAME` for a container. */
  readonly name: string;
  /** The Compose project of a container, or null. */
  readonly stack: string | null;
}

/** A service that someone else has stopped since a visit began. */
export interface HaltedService {
  /** The name of a unit, or `compose:NAME`. */
  readonly key: string;
  /** The service of a stack, or an empty string for a unit. */
  readonly part: string;
}

/** An address on which a service listened before a visit, and nothing does now. */
export interface ClosedAddress {
  readonly unit: string;
  /** As in `10.0.0.3:5432/tcp`. */
  readonly address: string;
  /** False if the machine no longer has the IP address, as after a failover. */
  readonly isAssigned: boolean;
}

/** Describes the undeclared services, containers and addresses that a visit has stopped, or returns an empty string. */
export function describeStopped(names: readonly string[] = []): string {
  return names.length === 0 ? "" : `no longer running after this change: ${abbreviateList(names)}`;
}
