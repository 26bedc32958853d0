/** The forms that the dummy value of a secret can take in a rehearsal. */
export const SECRET_SHAPES = [
  "password",
  "hex",
  "base64",
  "password-hash",
  "ssh-key",
  "tls-key",
  "tls-certificate",
  "tls-bundle",
] as const;

/** A form of dummy value, or the value itself. */
export type SecretShape = (typeof SECRET_SHAPES)[number] | { readonly value: string };

export const MAX_MACHINES = 20;

/** The `rehearsal` section of fleet.yaml. */
export interface RehearsalSettings {
  /** The container image of every machine, or null to choose one by each node's facts. */
  readonly image: string | null;
  readonly maxMachines: number;
  /** Further hosts that machines may download from, each as `host` or `host:port`. */
  readonly hosts: readonly string[];
  /** The address that SSH connections come from, or null if no firewall depends on it. */
  readonly controllerAddress: string | null;
  /** The shapes of dummy values, by secret reference. */
  readonly secrets: Readonly<Record<string, SecretShape>>;
  /** The paths of committed certificates, which are replaced by the one that fits the dummy key. */
  readonly certificates: readonly string[];
}

export const DEFAULT_REHEARSAL: RehearsalSettings = {
  image: null,
  maxMachines: 6,
  hosts: [],
  controllerAddress: null,
  secrets: {},
  certificates: [],
};
