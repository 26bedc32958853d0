/** What a machine depends on, besides its packages and the files under `/etc`. */
export interface RebuildNeeds {
  readonly mounts: readonly FoundMount[];
  readonly networks: readonly FoundNetwork[];
  /** The images that came from no registry. */
  readonly unpublishedImages: readonly string[];
  /** False if the engine cannot tell a pulled image from one that `docker build` or `docker load` has made. */
  readonly knowsImageOrigins: boolean;
  /** The registries for which an account has a stored login. */
  readonly logins: readonly string[];
  /** The cron files and units that pull images. */
  readonly updaters: readonly string[];
  readonly programs: readonly string[];
  /** The data directories of database servers that run outside containers. */
  readonly databases: readonly string[];
  /** The directories that services outside containers write to. */
  readonly writers: readonly { readonly unit: string; readonly path: string }[];
  readonly checkouts: readonly string[];
  /** The unpackaged directories in which services usually keep code and data, and a sample of the files in them. */
  readonly directories: readonly string[];
  readonly contents: readonly string[];
  /** Docker's installed packages, and the files of its own package source with their keys. */
  readonly enginePackages: readonly string[];
  readonly engineSources: readonly string[];
  readonly hasDockerSnap: boolean;
}

export interface FoundMount {
  readonly container: string;
  /** The name of a volume, or null for a path of the machine. */
  readonly volume: string | null;
  readonly source: string;
  readonly target: string;
  readonly isWritable: boolean;
}

export interface FoundNetwork {
  readonly name: string;
  readonly driver: string;
  readonly isInternal: boolean;
  readonly hasIpv6: boolean;
  /** The Compose project that created it, or null. */
  readonly project: string | null;
  readonly subnets: readonly string[];
}

export function isUnpublished(image: string, unpublished: readonly string[]): boolean {
  return unpublished.includes(image) || unpublished.includes(`${image}:latest`);
}
