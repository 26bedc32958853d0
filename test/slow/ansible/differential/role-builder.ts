import { stringify } from "yaml";

export type Task = Record<string, unknown>;

/** Where a task is generated: how deeply it is nested, and the loop variables that its paths have to contain. */
export interface Place {
  readonly depth: number;
  readonly suffix: string;
}

export const TOP: Place = { depth: 0, suffix: "" };

/** Collects the files of one generated role. Its paths, variables, accounts and unit all contain its name. */
export class RoleBuilder {
  readonly name: string;
  readonly directory: string;
  readonly files: Record<string, string> = {};
  readonly handlers: Task[] = [];
  /** The keys of the role's entry in its play. */
  readonly entry: Task = {};
  hosts = "web1";
  #state: number;
  #count = 0;

  constructor(name: string, seed: number) {
    this.name = name;
    this.directory = `/srv/cases/${name}`;
    this.#state = seed;
  }

  /** Returns a number below `limit`, from the mulberry32 generator. */
  below(limit: number): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % limit;
  }

  pick<Item>(...items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  /** Returns the keys with the given probability in percent, and otherwise nothing. */
  maybe(percent: number, keys: () => Task): Task {
    return this.below(100) < percent ? keys() : {};
  }

  fresh(prefix: string): string {
    return `${prefix}${++this.#count}`;
  }

  variable(name: string): string {
    return `${this.name}_${name}`;
  }

  newPath({ suffix }: Place, prefix = "f"): string {
    return `${this.directory}/${this.fresh(prefix)}${suffix}`;
  }

  /** Returns a shell line that logs which files exist when it runs, and what the unit has last seen. */
  log(label: string): string {
    return `cd ${this.directory} && echo ${label} $(LC_ALL=C ls | grep -v '^log$') $(cat seen 2>/dev/null) >>log`;
  }

  loggingCommand(place: Place): Task {
    const path = this.newPath(place, "done");
    return { shell: `${this.log(this.fresh("task"))} && touch ${path}`, args: { creates: path } };
  }

  copy(place: Place, content = this.fresh("text")): Task {
    return { copy: { dest: this.newPath(place), content: `${content}\n` } };
  }

  /** Adds a handler, and returns its name. */
  handler(keys: Task = {}): string {
    const name = this.fresh("handler");
    this.handlers.push({ name, ...("service" in keys || "debug" in keys ? {} : { shell: this.log(name) }), ...keys });
    return name;
  }

  /** Adds a YAML file to a directory of the role, and returns its name. */
  write(directory: string, content: unknown, name = `${this.fresh("part")}.yml`): string {
    this.files[`roles/${this.name}/${directory}/${name}`] = toYaml(content);
    return name;
  }
}

export function toYaml(content: unknown): string {
  return stringify(content, { compat: "yaml-1.1", aliasDuplicateObjects: false, lineWidth: 0 });
}
