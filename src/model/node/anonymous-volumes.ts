import type { ContainerFact } from "./stack-facts.ts";

const ANONYMOUS_VOLUME = /^[0-9a-f]{64}$/;

/** The volumes without a name that a container writes to. Only its node knows those that its image declares. */
export interface AnonymousVolumes {
  readonly stack: string;
  readonly service: string;
  /** Their paths in the container. */
  readonly volumes?: readonly string[] | undefined;
}

export function isAnonymousVolume(source: string): boolean {
  return ANONYMOUS_VOLUME.test(source);
}

export function anonymousVolumesOf({ stack, service, writableMounts }: ContainerFact): AnonymousVolumes {
  const volumes = writableMounts.filter(({ source }) => isAnonymousVolume(source)).map(({ target }) => target);
  return { stack, service, ...(volumes.length > 0 && { volumes: volumes.toSorted() }) };
}
