import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { fileURLToPath } from "node:url";
import type { Board } from "../../../src/model/document/board.ts";
import type { Fleet } from "../../fleet/fleet.ts";
import { relay } from "../../support/embedded/relay.ts";

/** The releases that ran the scenario in `write-fixture.ts`. Later ones ran that of `../full-fleet/`. */
export const EARLY_RELEASES = ["6bb5089", "c8a4ab4a"] as const;
/** The commit of each later release. */
export const RELEASE_COMMITS = {
  "0.2.0": "be11443d",
  "0.3.0": "244d970d",
  "0.4.0": "15b91e3c",
  "0.5.0": "e47b3af6",
  "0.6.0": "74424224",
  "0.7.0": "3a0a9b06",
  "0.8.0": "ea487b50",
  "0.9.0": "ee2a3494",
} as const;
export type ReleaseVersion = keyof typeof RELEASE_COMMITS;
export const STORED_FORMATS: Readonly<Record<ReleaseVersion, number>> = {
  "0.2.0": 2,
  "0.3.0": 3,
  "0.4.0": 4,
  "0.5.0": 5,
  "0.6.0": 6,
  "0.7.0": 7,
  "0.8.0": 7,
  "0.9.0": 7,
};

export function isAtLeast(version: ReleaseVersion, earliest: ReleaseVersion): boolean {
  const versions = Object.keys(RELEASE_COMMITS);
  return versions.indexOf(version) >= versions.indexOf(earliest);
}

export const RELEASES = [...EARLY_RELEASES, ...Object.values(RELEASE_COMMITS)] as const;
export type Release = (typeof RELEASES)[number];

export const SECRETS = { APP_KEY: "a-value-for-tests" };

export function fixturePath(release: Release, file: string): string {
  return fileURLToPath(new URL(`${release}/${file}`, import.meta.url));
}

/** What the release itself printed at the end of the scenario. */
export interface Printed {
  readonly board: Board;
  readonly rollouts: { readonly rollouts: readonly Record<string, unknown>[] };
  /** This is null for release 6bb5089, which has no `log` command. */
  readonly log: unknown;
  /** The releases of the role `listed`, since 0.6.0. */
  readonly releases?: object;
  /** The result of {@link printedFields}. */
  readonly fields: readonly string[];
  /** The board after the first run, with its timestamp. */
  readonly early: { readonly at: string; readonly board: Board };
}

/** Releases up to 0.10.0 logged saved copies and rotated secrets as `drift-found`. */
function withCurrentEvent(_key: string, value) {
  if (value?.event !== "drift-found") return value;
  if (value.what.startsWith("before overwriting, ")) return { ...value, event: "remark" };
  return value.what.startsWith("new value of the secret ") ? { ...value, event: "secrets-rotated" } : value;
}

export function printedBy(release: Release): Printed {
  return JSON.parse(readFileSync(fixturePath(release, "printed.json"), "utf8"), withCurrentEvent);
}

/** Units are listed in the order in which they are applied, and since 0.8.0 the backup precedes the roles with data. */
export function withBackupFirst<Entry extends { readonly unit?: unknown }>(entries: readonly Entry[]): Entry[] {
  const isBackup = ({ unit }: Entry): boolean => unit === "role:backup";
  return [...entries.filter(isBackup), ...entries.filter((entry) => !isBackup(entry))];
}

/** The parts of a board that both releases have. */
export function cellsOf({ units }: Board): readonly object[] {
  return withBackupFirst(units)
    .filter(({ kind }) => kind === "role")
    .map(({ unit, version, applied, claimed, not_for_me, pending, grades }) => ({
      unit,
      version,
      applied,
      claimed,
      not_for_me,
      grades,
      pending: pending.map(({ node }) => node),
    }));
}

/** These commands run in this order, starting from the saved state. */
const JSON_COMMANDS = [
  "validate",
  "board",
  "plan",
  "check",
  "audit",
  "log",
  "node list",
  "node show n2",
  "rollout list",
  "rollout get role:failing",
  "rollout nodes role:failing",
  "rollout status role:failing",
  "rollout retry role:failing",
  "reconcile",
  "apply n1 --role edited",
];

/** The path of every field that the commands print with --json. A command that a release lacks has none. */
export async function printedFields(run: (...words: string[]) => Promise<unknown>): Promise<readonly string[]> {
  const fields = new Set<string>();
  const collect = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const item of value) collect(item, `${path}[]`);
    else if (typeof value === "object" && value !== null)
      for (const [key, inner] of Object.entries(value)) {
        fields.add(`${path}.${key}`);
        collect(inner, `${path}.${key}`);
      }
  };
  for (const command of JSON_COMMANDS) {
    const document = await run(...command.split(" "));
    if (Object(document).error?.code !== "usage") collect(document, `${command}: `);
  }
  return [...fields].sort();
}

export const PORT = 22036;

export function addressOf(release: Release, index: number): string {
  return `127.36.${RELEASES.indexOf(release)}.${index + 1}`;
}

export interface FixedAddresses {
  readonly knownHosts: string;
  /** The name of the node for each connection made so far. */
  readonly contacted: string[];
  close(): void;
}

/** Observed state names addresses, and test nodes get new ones on each start. These forwarders give them the fixture's addresses. */
export async function forwardTo(fleet: Fleet, release: Release): Promise<FixedAddresses> {
  const contacted: string[] = [];
  const servers = fleet.nodes.map((node, index) =>
    createServer({ noDelay: true }, (client: Socket) => {
      contacted.push(node.name);
      relay(client, connect({ host: node.address, port: node.port, noDelay: true }));
    }).listen(PORT, addressOf(release, index)),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  return {
    knownHosts: fleet.nodes
      .map(({ hostKey }, index) => `[${addressOf(release, index)}]:${PORT} ${hostKey.type} ${hostKey.base64}\n`)
      .join(""),
    contacted,
    close: () => {
      for (const server of servers) server.close();
    },
  };
}
