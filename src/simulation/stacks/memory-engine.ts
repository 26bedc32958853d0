import { sha256Hex } from "../../kit/digest.ts";
import type { AnonymousVolumes } from "../../model/node/anonymous-volumes.ts";
import type {
  Leftover,
  MountFact,
  NetworkFact,
  ProjectOrigin,
  PublishedPort,
  StackFacts,
} from "../../model/node/stack-facts.ts";

/** The container engine of a simulated node. */
export class MemoryEngine {
  state: StackFacts["engine"] = "running";
  containers: readonly StackContainer[] = [];
  /** The image that each reference names on the node. */
  readonly tags = new Map<string, string>();
  /** The networks that belong to no stack. */
  readonly networks = new Map<string, NetworkFact>();
  /** The image that the registry serves for a reference, or null if it has none. Any other reference can be pulled. */
  readonly registry = new Map<string, string | null>();
  /** The images whose containers crash, by their ids. */
  readonly crashing = new Map<string, { readonly afterMs: number; readonly says: string }>();
  /** The message with which Compose refuses every stack, or null if it accepts them. */
  refusal: string | null = null;
  /** The switches that were interrupted. */
  leftovers: readonly Leftover[] = [];
  /** What the projects that someone started by hand were created from. */
  readonly origins = new Map<string, ProjectOrigin>();
  /** What a real node has reported of each `STACK/SERVICE`. If this is null, a container runs what its image is called. */
  proxies: ReadonlyMap<string, string | null> | null = null;
  /** The volumes without a name that a real node has reported, or that a test gives an image. */
  anonymousVolumes: readonly AnonymousVolumes[] = [];
  /** The jobs that have run, as `STACK/SERVICE`, in order. */
  readonly jobRuns: string[] = [];
  /** The services that a change has reloaded, as `STACK/SERVICE`, in order. */
  readonly reloads: string[] = [];
  /** The images that were built, in order. */
  readonly builds: string[] = [];
  /** What each configuration that a container has had consists of, so that a rollback can create it again. */
  readonly configurations = new Map<
    string,
    { readonly replicas: number; readonly mounts: readonly MountFact[]; readonly ports: readonly PublishedPort[] }
  >();
}

export interface StackContainer {
  readonly id: string;
  readonly stack: string;
  readonly service: string;
  readonly directory: string;
  readonly imageId: string;
  readonly configuration: string;
  readonly isRunning: boolean;
  readonly startedMs: number;
  /** A number that is unique to its last start by someone other than the engine. */
  readonly start: number;
}

/** Returns the id of the image that a registry serves by default. */
export function simulatedImageId(reference: string): string {
  return `sha256:${sha256Hex(reference)}`;
}
