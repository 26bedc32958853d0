import type { ProbeQuery } from "./probe.ts";
import { probeKey } from "./probe.ts";
import type { Payload, StepText } from "./step.ts";

/** How often a sampled check runs, unless that would take longer than {@link SAMPLE_MS}. */
export const SAMPLE_RUNS = 10;
export const SAMPLE_MS = 1000;

/**
 * The queries for one node. Those of all its resources are merged into one round trip, and each kind of query starts a
 * fixed number of processes however many names it has. A transport answers them with `NodeFacts`.
 */
export interface NodeQueries {
  /** The dpkg package names to query, optionally with `:arch`. */
  readonly packages: readonly string[];
  readonly paths: readonly PathQuery[];
  readonly units: readonly UnitName[];
  /** The paths of regular files to read, each up to {@link MAX_TEXT_BYTES} bytes. */
  readonly texts: readonly string[];
  /** The commands to run for their exit status. */
  readonly checks: readonly CheckQuery[];
  /**
   * Set if the checks run at the same time after a pause, each up to {@link SAMPLE_RUNS} times, and no output is read.
   * Merged queries lose it.
   */
  readonly sampling?: { readonly pauseSeconds: number };
  /** Whether to list the sessions of the agents' tmux server. */
  readonly terminals: boolean;
  /** The payloads to upload before the checks run, because an earlier answer reported them missing. */
  readonly payloads: readonly Payload[];
  /** Requests a survey of the machine's customizations, which is used for an import. */
  readonly survey?: true;
  readonly probes?: readonly ProbeQuery[];
  /** The names of Compose stacks. */
  readonly stacks?: readonly string[];
  /** The declared Compose files of stacks, by name. The node's Compose reads them if they have changed. */
  readonly stackFiles?: Readonly<Record<string, readonly string[]>>;
  /** The volumes and paths in which the services of stacks hold data, by the stack's name. */
  readonly stackStorage?: Readonly<Record<string, readonly string[]>>;
  /** The digest of the paths that each stack ships. */
  readonly stackLists?: Readonly<Record<string, string>>;
  /** The names of the networks that stacks create if they are missing. */
  readonly stackNetworks?: readonly string[];
  /** The entries of `texts` that contain secrets, at most one for each path. */
  readonly secretTexts?: readonly SecretTextQuery[];
}

/** A query for a file whose secrets must stay on the node. Lines with secrets are returned as hashes. */
export interface SecretTextQuery {
  readonly path: string;
  /** The prefixes of lines that contain secrets. Empty for an environment file, in which any value may be a secret. */
  readonly prefixes: readonly string[];
  /**
   * The expected lines or groups of lines, which the controller recognizes by their hashes. They are not sent to the
   * node.
   */
  readonly expected: readonly string[];
  /**
   * The expected content of the whole file. Only its hash is sent, and a file that matches is not read line by line.
   */
  readonly whole?: string | undefined;
}

export interface CheckQuery {
  /** The id of the resource that the check belongs to. */
  readonly key: string;
  readonly step: StepText;
  /** Set for a role's health check or assertion, which a simulated node passes by default. */
  readonly isHealth?: true;
  /** Set if the output is a message for the operator, which reports show. */
  readonly isMessage?: true;
  /** Set if the output is a list that must arrive whole. It is never stored. */
  readonly isListing?: true;
  /** Set for a check that takes seconds. A run leaves it out of reads whose result only serves other roles. */
  readonly isSlow?: true;
  /** Replaces {@link CHECK_TIMEOUT_SECONDS}. */
  readonly timeoutSeconds?: number;
}

/** The timeout for one check, in seconds. */
export const CHECK_TIMEOUT_SECONDS = 30;

/** The size in bytes above which a file's content is not read. */
export const MAX_TEXT_BYTES = 262_144;

export interface PathQuery {
  /** An absolute path without control characters. */
  readonly path: string;
  /** Whether to compute the SHA-256 if the path is a regular file. */
  readonly hash: boolean;
  /** Whether to check for emptiness if the path is a directory. */
  readonly entries: boolean;
}

export interface UnitName {
  readonly name: string;
  /** The user whose systemd instance owns the unit, or null for a system unit. */
  readonly user: string | null;
}

export const NO_QUERIES: NodeQueries = {
  packages: [],
  paths: [],
  units: [],
  texts: [],
  checks: [],
  terminals: false,
  payloads: [],
};

/**
 * Merges sets of queries, removing duplicates and combining the options for each path. The order of first mention is
 * kept.
 */
export function mergeQueries(parts: readonly NodeQueries[]): NodeQueries {
  const paths = new Map<string, PathQuery>();
  for (const query of parts.flatMap((part) => part.paths)) {
    const known = paths.get(query.path);
    paths.set(query.path, {
      path: query.path,
      hash: query.hash || (known?.hash ?? false),
      entries: query.entries || (known?.entries ?? false),
    });
  }

  const units = new Map(parts.flatMap((part) => part.units).map((unit) => [unitKey(unit), unit]));
  const probes = new Map(parts.flatMap((part) => part.probes ?? []).map((query) => [probeKey(query), query]));
  const stacks = [...new Set(parts.flatMap((part) => part.stacks ?? []))];
  const secretTexts = [
    ...Map.groupBy(
      parts.flatMap((part) => part.secretTexts ?? []),
      ({ path }) => path,
    ),
  ].map(([path, all]) => ({
    path,
    prefixes: all.flatMap(({ prefixes }) => prefixes),
    expected: all.flatMap(({ expected }) => expected),
    whole: all[0]?.whole,
  }));

  return {
    ...(secretTexts.length === 0 ? {} : { secretTexts }),
    ...(probes.size === 0 ? {} : { probes: [...probes.values()] }),
    ...(stacks.length === 0
      ? {}
      : {
          stacks,
          stackFiles: Object.assign({}, ...parts.map((part) => part.stackFiles)),
          stackLists: Object.assign({}, ...parts.map((part) => part.stackLists)),
          stackStorage: Object.assign({}, ...parts.map((part) => part.stackStorage)),
          stackNetworks: [...new Set(parts.flatMap((part) => part.stackNetworks ?? []))],
        }),
    packages: [...new Set(parts.flatMap((part) => part.packages))],
    paths: [...paths.values()],
    units: [...units.values()],
    texts: [...new Set(parts.flatMap((part) => part.texts))],
    checks: [...new Map(parts.flatMap((part) => part.checks).map((check) => [check.key, check])).values()],
    terminals: parts.some((part) => part.terminals),
    payloads: [...new Map(parts.flatMap((part) => part.payloads).map((payload) => [payload.digest, payload])).values()],
  };
}

/**
 * Returns a unit's key in `NodeFacts`: `caddy.service` for a system unit, or `agents//scribe.service` for a unit of the
 * user `agents`.
 */
export function unitKey(unit: UnitName): string {
  return unit.user === null ? unit.name : `${unit.user}//${unit.name}`;
}
