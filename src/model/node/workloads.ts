/** What a machine runs for its users. An import reports these first. */
export interface Workloads {
  /** Null if the machine has a `docker` command whose engine does not answer. */
  readonly containers: readonly FoundContainer[] | null;
  /** The configuration files of web servers, with the names that they serve. */
  readonly sites: readonly { readonly path: string; readonly names: readonly string[] }[];
  readonly certificates: readonly string[];
  /** The local accounts of people, without root. */
  readonly accounts: readonly string[];
  readonly crontabs: readonly { readonly user: string; readonly jobs: number }[];
}

export interface FoundContainer {
  readonly name: string;
  readonly image: string;
  /** The engine's word, such as `running` or `exited`. */
  readonly status: string;
  readonly exitCode: number;
  /** Null unless Compose created it for a service. */
  readonly origin: ComposeOrigin | null;
}

/** The labels with which Compose notes how it was started. */
export interface ComposeOrigin {
  readonly project: string;
  readonly service: string;
  readonly directory: string;
  readonly files: readonly string[];
  /** The value of `--env-file`, or an empty string. */
  readonly variableFile: string;
}
