/** An installed collection of Ansible. */
export interface Collection {
  /** Its name, such as `acme.base`. */
  readonly name: string;
  readonly directory: string;
}

/** Returns the collection to which the directory or a file of a role belongs, or null if it belongs to none. */
export function collectionOf(path: string): Collection | null {
  const [, directory, namespace, name] = /^(.*\/ansible_collections\/(\w+)\/(\w+))\/roles\/./.exec(path) ?? [];
  return directory === undefined ? null : { name: `${namespace}.${name}`, directory };
}

/** Returns the directory of a role such as `acme.base.motd`, below an `ansible_collections`, or null for another name. */
export function collectionRolePath(fullName: string): string | null {
  const [, namespace, collection, role] = /^(\w+)\.(\w+)\.(\w[\w.-]*)$/.exec(fullName) ?? [];
  return role === undefined ? null : `${namespace}/${collection}/roles/${role.replaceAll(".", "/")}`;
}
