/** The names of the variables in an encrypted file. It gives null without a password, or if the file holds something else. */
export type VaultReader = (path: string, text: string) => readonly string[] | null;

/** Read-only access to an Ansible project. Paths are absolute. Whatever lies outside the project and its role paths does not exist. */
export interface AnsibleSource {
  /** Reports name files relative to this directory. */
  readonly root: string;
  readonly rolePaths: readonly string[];
  /** The settings of ansible.cfg. */
  readonly settings: ReadonlyMap<string, string>;
  readonly readVault?: VaultReader;
  resolve(directory: string, path: string): string;
  kind(path: string): "file" | "directory" | null;
  /** All files below a directory, relative to it and sorted. */
  list(directory: string): readonly string[];
  read(path: string): Uint8Array;
}
