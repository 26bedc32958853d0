// A marker's `drained` list holds `ROLE` while the node may be out of service, and `ROLE@HOST` for each load balancer
// that may have run `out` and has not run `in` since. Version 0.2.0 writes only the first kind and ignores the second.
// A note in parentheses takes the place of a host. No node can have such a name, so older builds ignore the entry.

/** The note after `in` has failed. */
const FAILED = "(failed)";

/** The note of a name that the node had when `out` ran. */
const FORMER_NAME = /^\(as (.+)\)$/;

/** What a node's markers record about one role for which it was taken out of service. */
export interface DrainRecord {
  readonly role: string;
  /** False if only load balancers that sent no requests at the last attempt have to run `in`. */
  readonly isOut: boolean;
  /** The load balancers that still have to run `in`. */
  readonly hosts: readonly string[];
  /** Whether the last attempt to run `in` failed. */
  readonly hasFailed: boolean;
  /** The names under which the node was taken out, if it has been renamed since. */
  readonly formerNames?: readonly string[] | undefined;
}

export function drainEntries({ role, isOut, hosts, hasFailed, formerNames = [] }: DrainRecord): readonly string[] {
  const notes = [...(hasFailed ? [FAILED] : []), ...formerNames.map((name) => `(as ${name})`)];
  return [...(isOut ? [role] : []), ...[...hosts, ...notes].map((host) => `${role}@${host}`)];
}

export function roleOfDrainEntry(entry: string): string {
  return entry.split("@")[0] ?? entry;
}

export function readDrainEntries(all: readonly string[]): readonly DrainRecord[] {
  const entries = [...new Set(all)];
  return [...new Set(entries.map(roleOfDrainEntry))].map((role) => {
    const places = entries.filter((entry) => entry.startsWith(`${role}@`)).map((entry) => entry.slice(role.length + 1));
    return {
      role,
      isOut: entries.includes(role),
      hosts: places.filter((place) => !place.startsWith("(")),
      hasFailed: places.includes(FAILED),
      formerNames: places.flatMap((place) => FORMER_NAME.exec(place)?.[1] ?? []),
    };
  });
}

/** Notes in the entries of a node that is being renamed which name its load balancers were given. */
export function withFormerName(entries: readonly string[], name: string): string[] {
  return readDrainEntries(entries).flatMap((record) =>
    drainEntries({ ...record, formerNames: [...new Set([...(record.formerNames ?? []), name])] }),
  );
}
