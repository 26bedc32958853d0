// Each release's `facts.json` has what that release read from its own stored state, with one line for each fact.
// The lines hold values and no names of JSON fields, so that renaming a field changes only this file.
import { readFileSync, writeFileSync } from "node:fs";
import type { Board } from "../../../src/model/document/board.ts";
import { fixturePath, type Release } from "./fixture.ts";

/** Runs a command with `--json`, and returns its document. */
type ReadJson = (...words: string[]) => unknown;

/** A topic is missing if the release could not show it. */
export interface Facts {
  readonly cells: readonly string[];
  readonly digests?: readonly string[];
  readonly certificates?: readonly string[];
  readonly rollouts?: readonly string[];
  readonly events?: readonly string[];
  /** The releases of the role `listed`. */
  readonly releases?: readonly string[];
  readonly releaseTitles?: readonly string[];
}

export interface SavedFacts {
  readonly generation: number;
  readonly facts: Facts;
  /** The cells after the first run of an early release. */
  readonly earlier?: { readonly at: string; readonly cells: readonly string[] };
}

export function readSavedFacts(release: Release): SavedFacts {
  return JSON.parse(withCurrentEvents(readFileSync(fixturePath(release, "facts.json"), "utf8")));
}

/**
 * Releases up to 0.10.0 logged saved copies and rotated secrets as `drift-found`. One log of 0.5.0 ends with
 * `rollback-continued`, which the conversion drops, so its last time is that of the event before.
 */
function withCurrentEvents(text: string): string {
  return text
    .replaceAll(/drift-found(?= \| before overwriting, )/g, "remark")
    .replaceAll(/drift-found(?= \| new value of the secret )/g, "secrets-rotated")
    .replace("13:08:07.592Z | 2026-12-29T13:11:54.011Z", "13:08:07.592Z | 2026-12-29T13:10:12.094Z");
}

export function saveFacts(release: Release, saved: SavedFacts): void {
  writeFileSync(fixturePath(release, "facts.json"), `${JSON.stringify(saved, null, 2)}\n`);
}

/** Reads the facts from a fleet's stored state. No node is contacted. */
export async function readFacts(json: ReadJson): Promise<Facts> {
  const board = await json("board");
  const { rollouts } = await json("rollout", "list", "--all");
  const { entries } = await json("history", "--most", "1000");
  const hasListedRole = board.units.some(({ unit }) => unit === "role:listed");
  const { releases } = hasListedRole ? await json("history", "role:listed") : { releases: [] };

  return {
    cells: cellsOf(board),
    digests: board.units.map(({ unit, digest, standing, applied }) => line(unit, digest, standing, applied)).sort(),
    certificates: board.units
      .flatMap(({ certificates = [] }) => certificates)
      .map(({ node, name, expires_at, overdue }) => line(node, name, expires_at, overdue)),
    rollouts: rollouts.map(rolloutLine),
    events: entries.map(({ at, rollout, actor, node, event, what }) => line(at, rollout, actor, node, event, what)),
    releases: releases.map(({ stage, version, commit, pull_requests, at, state, nodes }) =>
      line(stage, version, commit, pull_requests, at, state, nodes),
    ),
    releaseTitles: releases.map(({ stage, version, title, reason }) => line(stage, version, title, reason)),
  };
}

/** Returns one line for each role, with the nodes that are in each state. */
export function cellsOf({ units }: Board): string[] {
  const roles = units.filter(({ kind }) => kind === "role");
  const lines = roles.map(({ unit, version, applied, claimed, not_for_me, pending, grades }) =>
    line(
      unit,
      version,
      `applied: ${applied}`,
      `claimed: ${claimed}`,
      `declined: ${not_for_me.map(({ node, by, reason }) => `${node} by ${by} (${reason})`)}`,
      `pending: ${pending.map(({ node }) => node)}`,
      `${grades.transition} changed, ${grades["already-true"]} already true`,
    ),
  );
  return lines.sort();
}

function rolloutLine(rollout): string {
  const { id, unit, digest, current, round, state, standing, reason, generation } = rollout;
  const { wave, waves, targets, applied, failed, waiting, created_at, last_at } = rollout;
  return line(
    id,
    unit,
    digest,
    current,
    `round ${round}`,
    state,
    standing,
    reason && `${reason.code}: ${reason.detail}`,
    `generation ${generation}`,
    `wave ${wave} of ${waves}`,
    `${applied} of ${targets} applied, ${failed} failed, ${waiting} waiting`,
    created_at,
    last_at,
  );
}

function line(...values: readonly unknown[]): string {
  return values.map(String).join(" | ");
}
