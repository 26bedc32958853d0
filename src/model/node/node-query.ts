import { groupBy } from "../../kit/group-by.ts";
import type { ProbeQuery } from "./probe.ts";
import { probeKey } from "./probe.ts";
import type { Payload, StepText } from "./step.ts";

/**
 * What a node is asked, as values (host-state §3). The questions of all resources of a node are merged and travel in
 * one round trip; each kind costs a fixed number of processes there, however many names it holds. Transports turn them
 * into shell text or answer them from memory; the answers are `NodeReachability`.
 */
export interface NodeQueries {
  /** dpkg package names, `:arch` allowed. */
  readonly packages: readonly string[];
  readonly paths: readonly PathQuery[];
  readonly units: readonly UnitName[];
  /** Paths of small regular files whose bytes are wanted, {@link TEXT_LIMIT} at most. */
  readonly texts: readonly string[];
  /** Steps whose exit status is the answer. */
  readonly checks: readonly CheckQuery[];
  /** The sessions of the agents' tmux server. */
  readonly terminals: boolean;
  /** Put on the node before the checks are run: those that an earlier answer said it lacks. */
  readonly payloads: readonly Payload[];
  /** What people have made of the machine: asked once, when it is taken in. */
  readonly survey?: true;
  readonly probes?: readonly ProbeQuery[];
  /** Those of `texts` that contain secrets, at most one for each path. */
  readonly secretTexts?: readonly SecretTextQuery[];
}

/** A file whose secrets stay on the node: their lines come back as hashes. */
export interface SecretTextQuery {
  readonly path: string;
  /** How the lines with secrets begin. None: it is an environment file, in which any value may be one. */
  readonly prefixes: readonly string[];
  /** Lines, or runs of lines, that are recognized by their hashes. They are not sent to the node. */
  readonly expected: readonly string[];
  /** The whole file as rollcall writes it. Only its hash is sent, and a file that has this hash is not read by line. */
  readonly whole?: string | undefined;
}

export interface CheckQuery {
  /** Id of the resource that asks. */
  readonly key: string;
  readonly step: StepText;
  /** A role's health check. A simulated node passes it unless it is told otherwise. */
  readonly isHealth?: true;
}

/** That one check may take. */
export const CHECK_SECONDS = 30;

/** Bytes; what is larger is not read. */
export const TEXT_LIMIT = 262_144;

export interface PathQuery {
  /** Absolute, without control characters. */
  readonly path: string;
  /** Also ask for the SHA-256 when a regular file is there. */
  readonly hash: boolean;
  /** Also ask whether a directory there is empty. */
  readonly entries: boolean;
}

export interface UnitName {
  readonly name: string;
  /** Login whose user manager owns the unit; null for the system manager. */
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

/** One set of questions out of many: names once each, a path's wishes joined, in the order of first mention. */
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
  const probes = new Map(parts.flatMap((part) => part.probes ?? []).map((one) => [probeKey(one), one]));
  const secretTexts = [
    ...groupBy(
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
    packages: [...new Set(parts.flatMap((part) => part.packages))],
    paths: [...paths.values()],
    units: [...units.values()],
    texts: [...new Set(parts.flatMap((part) => part.texts))],
    checks: [...new Map(parts.flatMap((part) => part.checks).map((check) => [check.key, check])).values()],
    terminals: parts.some((part) => part.terminals),
    payloads: [...new Map(parts.flatMap((part) => part.payloads).map((one) => [one.digest, one])).values()],
  };
}

/** The key of a unit in `NodeReachability`: `caddy.service`, or `agents@scribe.service` of a user as `agents//scribe.service`. */
export function unitKey(unit: UnitName): string {
  return unit.user === null ? unit.name : `${unit.user}//${unit.name}`;
}
