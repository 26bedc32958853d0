/** The kind of value that each variable of an Ansible Vault file has, by its name. A number counts as text. */
export type VaultNames = ReadonlyMap<string, "text" | "map" | "list" | "boolean">;

/**
 * Returns the variable names in an Ansible Vault file, or null if there is no password or the file holds no variables.
 */
export type VaultReader = (path: string, text: string) => VaultNames | null;

/**
 * Read-only access to an Ansible project by absolute paths. Files outside the project and its role and collection paths appear not to
 * exist.
 */
export interface AnsibleSource {
  /** The project's root directory. Reports show paths relative to it. */
  readonly root: string;
  readonly rolePaths: readonly string[];
  /** The directories called `ansible_collections`, in the order in which Ansible searches them. */
  readonly collectionPaths: readonly string[];
  /** The settings of ansible.cfg. In those that are paths, `~` and the variables that are set are expanded. */
  readonly settings: ReadonlyMap<string, string>;
  readonly readVault?: VaultReader;
  resolve(directory: string, path: string): string;
  kind(path: string): "file" | "directory" | null;
  /** Returns whether two paths that exist lead to the same place, through any links. */
  isSame(path: string, other: string): boolean;
  /** Lists all files below a directory as sorted relative paths. */
  list(directory: string): readonly string[];
  /** Returns a file's size in bytes, without reading it. */
  size(path: string): number;
  read(path: string): Uint8Array;
}

/** The settings of ansible.cfg that name files or directories which the import reads. */
export const PATH_SETTING = /^(roles_path|collections_paths?|inventory|library|(filter|test|lookup|action)_plugins)$/;
