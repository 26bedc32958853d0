import { stringify } from "yaml";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";
import { repositoryFiles } from "../../../support/desired/repository-files.ts";
import { filled, type Kind, kindNamed, merged } from "./kind.ts";
import { NIGHTLY, recurringFiles } from "./recurring-parcel.ts";
import { secretValue } from "./secret-values.ts";

/**
 * What a version of a role does to a machine, taken from the first word of its file.
 * `fails` writes the file and then runs a failing command.
 * `cuts` makes the machine unreachable for as long as it has the file.
 * `picky` fails on every node except n1 and d1.
 * `dies` starts a service that exits two seconds later.
 * `sick` fails the role's health check.
 * `skips` does too, and has a command without `undo` that an earlier step makes unnecessary.
 * `wrecks` fails the check too, which keeps failing after the file is restored.
 * `spoils` overwrites the file of the role b, with a command that has an `undo`.
 * `stops` writes the file, and then has a resource that cannot be applied, with a command below it.
 */
export type Operation = "good" | "fails" | "cuts" | "picky" | "dies" | "sick" | "skips" | "wrecks" | "spoils" | "stops";

export interface RoleRequest {
  readonly version: number;
  /** The file's content, such as `good-12`, which also identifies the version. */
  readonly text: string;
  /** What follows `put back` in `drain.in`: `good-12`, or `fails-12` for a command with a typing error. */
  readonly putBack?: string;
}

export interface NodeRequest {
  readonly class: string;
  readonly address: string;
  /** The node's former names, if any. */
  readonly aliases?: readonly string[];
  readonly joined: boolean;
  readonly roles: readonly string[];
  /** The time at which the node was marked down (RFC 3339). */
  readonly down: string | null;
  /** The names of the declined roles. */
  readonly declines: readonly string[];
  /** The claimed digest of each role. */
  readonly claims: Readonly<Record<string, string>>;
}

const FLEET_OPTIONS = [
  "heal",
  "safe",
  "remove",
  "keep",
  "concurrent",
  "secret",
  "chain",
  "nested",
  "named",
  "served",
  "restarted",
  "shared",
  "single",
  "guarded",
  "staged",
  "drained",
  "balanced",
  "gated",
  "healthy",
  "fragile",
  "paired",
  "age",
  "file",
  "recurring",
  "windowed",
  "hours",
  "checked",
  "crowded",
  "regretted",
  "looping",
  "only",
  "clients",
  "obstructed",
  "earlier",
] as const;
type FleetOption = (typeof FLEET_OPTIONS)[number];

/** The desired state of a small fleet. It is immutable, so each merge creates a new value. */
export interface Declared {
  /** The kind of the fleet's units. `roles` below holds units of this kind. */
  readonly kind: Kind;
  readonly generation: number;
  readonly options: readonly FleetOption[];
  /** The value of the secret, if it is stored in the repository. */
  readonly encrypted?: string;
  /** Set once a fleet with the option `earlier`, whose files are of version 2, has been migrated. */
  readonly isMigrated?: true;
  /** A role is null if its manifest was deleted. */
  readonly roles: Readonly<Record<string, RoleRequest | null>>;
  readonly nodes: Readonly<Record<string, NodeRequest>>;
}

/**
 * Parses `nodes | roles | options`, such as `n1 n2 d1 | a b | remove`. Names that start with d are desktops.
 * Every node has every role, except the load balancer `lb`. With `clients`, the first node has a, and the others b.
 */
export function fleetOf(text: string, kind = kindNamed("role")): Declared {
  const [nodes = [], roles = [], options = []] = text
    .split("|")
    .map((part) => part.split(" ").filter((word) => word !== ""));
  const unknown = options.find((option) => !isOption(option));
  if (unknown !== undefined) throw new Error(`no option ${unknown}; there are: ${FLEET_OPTIONS.join(", ")}`);
  const rolesAt = (index: number) => (options.includes("clients") ? [index === 0 ? "a" : "b"] : roles);
  const wish = (name: string, index: number): NodeRequest => ({
    class: name === "lb" ? "balancer" : name.startsWith("d") ? "desktop" : "server",
    address: `192.0.2.${index + 1}`,
    joined: true,
    roles: name === "lb" ? [] : rolesAt(index),
    down: null,
    declines: [],
    claims: {},
  });
  return {
    kind,
    generation: 1,
    ...(options.includes("age") && { encrypted: secretValue("token", 1) }),
    options: options.filter(isOption),
    roles: Object.fromEntries(roles.map((role, index) => [role, { version: 1, text: `good-${index + 1}` }])),
    nodes: Object.fromEntries(nodes.map((name, index) => [name, wish(name, index)])),
  };
}

function isOption(word: string): word is FleetOption {
  return FLEET_OPTIONS.some((option) => option === word);
}

export function effectOf(text: string): Operation {
  return text.slice(0, text.indexOf("-")) as Operation;
}

export const pathOf = (role: string, { file = "/srv/NAME" }: Partial<Kind> = {}): string => file.replace("NAME", role);
const SAYS = /^SAYS="?([^"\n]*)"?$/m;
/** Extracts the version's text from a file: the `SAYS` variable of an environment file, or else the whole content. */
export const saidIn = (content: string): string => SAYS.exec(content)?.[1] ?? content;
export const saying = (text: string, before: string): string =>
  SAYS.test(before) ? before.replace(SAYS, `SAYS=${text}`) : text;
export const unitOf = ({ kind }: Declared, name: string): string =>
  name === NIGHTLY ? `parcel:${NIGHTLY}` : kind.unit.replace("NAME", name);
export const namedPathOf = (role: string): string => `/srv/${role}.node`;
export const secretPathOf = (role: string): string => `/srv/${role}.env`;
export const serviceOf = (role: string): string => `${role}.service`;
const putBackCommand = (word: string | undefined): string => (word ? `put back ${word}` : "put back");
export const SECRET = "env:TOKEN";
/** Returns the value that the secret has now. */
export function secretOf({ declared, secret }: { declared: Declared; secret: { value: string } }): string {
  return declared.encrypted ?? secret.value;
}

const known = new Map<string, DesiredFiles>();
const made = new WeakMap<Declared, DesiredFiles>();

/** Returns the repository's files. Equal content yields the same object, so that it is parsed only once. */
export function filesOf(declared: Declared): DesiredFiles {
  const before = made.get(declared);
  if (before !== undefined) return before;
  const texts = textsOf(declared);
  const key = JSON.stringify(texts);
  const files = known.get(key) ?? repositoryFiles(texts);
  known.set(key, files);
  made.set(declared, files);
  return files;
}

/** Returns the file contents by path. `commands` holds the command that each kind of harmful version runs. */
export function textsOf(declared: Declared, commands = COMMANDS): Record<string, string> {
  const { generation, options, nodes } = declared;
  const heal = options.includes("heal") ? "drift: { heal: true }\n" : "";
  const joined = Object.entries(nodes).filter(([, { joined: isJoined }]) => isJoined);
  const contents: Record<string, Content> = Object.fromEntries(
    joined.map(([name, node]) => [`roster/nodes/${name}.yaml`, nodeFileOf(declared, name, node)]),
  );
  for (const [name, role] of Object.entries(declared.roles)) {
    if (role === null) continue;
    const having = joined.filter(([, { roles }]) => roles.includes(name)).map(([node]) => node);
    for (const [path, content] of saidOf(declared, name, role, commands))
      for (const NODE of JSON.stringify([path, content]).includes("NODE") ? having : [""]) {
        const at = path.replace("NODE", NODE);
        contents[at] = merged(contents[at], filled(content, { NODE }));
      }
  }
  const approval = options.includes("gated") ? ", approval: manual" : "";
  const stages = options.includes("staged")
    ? `stages: [{ name: first, match: [class:desktop] }, { name: rest${approval} }]\n`
    : "";
  // No command of a test runs in this minute.
  const hours = options.includes("hours") ? ', hours: "Sun 05:58-05:59 UTC"' : "";
  const fleet = `${versionOf(declared)}\ngeneration: ${generation}\nrollout: { parallel: 3${hours} }\nsecrets: ${secretsOf(declared)}\n${heal}${stages}`;
  const encrypted = declared.encrypted && {
    "roster/secrets/token.age": `age-encryption.org/v1\n${declared.encrypted}\n`,
  };
  const texts = Object.entries(contents).map(([path, content]) => [path, stringify(content, { schema: "failsafe" })]);
  const parcel = options.includes("recurring") && {
    ...recurringFiles(options.includes("windowed")),
    "roster/fleet.yaml": `${fleet}signatures: off\n`,
  };
  return { "roster/fleet.yaml": fleet, ...parcel, ...encrypted, ...Object.fromEntries(texts) };
}

function secretsOf({ options }: Declared): string {
  if (options.includes("file")) return "{ folder: /run/secrets }";

  const isOrdered = options.includes("paired") || options.includes("clients");
  return options.includes("secret") && !isOrdered ? `{ env: [TOKEN], independent: ["${SECRET}"] }` : "{ env: [TOKEN] }";
}

function versionOf({ options, isMigrated }: Declared): string {
  if (!options.includes("earlier")) return "version: 3";
  return isMigrated ? "version: 3\ncounters: written" : "version: 2";
}

type Content = ReturnType<typeof filled>;

const COMMANDS: Readonly<Record<Operation, string | null>> = {
  good: null,
  fails: "false",
  cuts: null,
  picky: "picky",
  dies: null,
  sick: null,
  skips: null,
  wrecks: null,
  spoils: null,
  stops: null,
};

/** Returns the file fragments that the unit kind defines for this version, in order. */
function saidOf(
  { kind, options }: Declared,
  name: string,
  { version, text, putBack }: RoleRequest,
  commands: typeof COMMANDS,
): [path: string, content: Content][] {
  const run = commands[effectOf(text)];
  const SOURCE = options.includes("age") ? "age:token" : options.includes("file") ? "file:token" : SECRET;
  const words = {
    SOURCE,
    NAME: name,
    TEXT: text,
    VERSION: String(version),
    RUN: run ?? "",
    PUTBACK: putBackCommand(putBack),
  };
  const said = ["always", ...options, effectOf(text), ...(run === null ? [] : ["runs"])];
  return said.flatMap((word) => Object.entries(filled(kind.says[word] ?? {}, words) as Record<string, Content>));
}

function nodeFileOf(declared: Declared, name: string, node: NodeRequest): Content {
  const said = { by: "o", at: "2026-12-01T00:00:00Z" };
  const { down, declines, claims, address, aliases } = node;
  return {
    name,
    class: node.class,
    address,
    ...(aliases !== undefined && { aliases }),
    ...(down !== null && { down: { reason: "psu", recheck: "reachable", by: "o", since: down } }),
    declines: declines.map((role) => ({ unit: unitOf(declared, role), reason: "no", ...said })),
    claims: Object.entries(claims).map(([role, digest]) => ({
      unit: unitOf(declared, role),
      digest,
      note: "by hand",
      ...said,
    })),
  };
}
