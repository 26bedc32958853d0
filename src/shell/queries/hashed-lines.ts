import { sha256Hex } from "../../kit/digest.ts";
import type { SecretTextQuery } from "../../model/node/node-query.ts";
import { latin1ToText, quote } from "../text.ts";
import FUNCTIONS from "./hashed-lines.sh";

/** Renders shell that reads files without sending their secrets, which sudo's session log would record. */
export function renderHashedLines(queries: readonly SecretTextQuery[]): string {
  const calls = queries.map(({ path, prefixes, whole }, index) => {
    const byLine = `rc_hashed_lines ${index} ${[path, ...prefixes].map(quote).join(" ")}`;
    return whole === undefined ? byLine : `rc_is_whole ${index} ${quote(path)} ${sha256Hex(whole)} || ${byLine}`;
  });
  const known = queries.filter(({ whole }) => whole !== undefined).map(({ path }) => quote(path));
  return [FUNCTIONS, `rc_hash_files ${known.join(" ")}`, ...calls].join("\n");
}

interface Line {
  readonly hash: string;
  readonly shown: string;
}

/**
 * Reconstructs each file from its hashed lines. The node sends only a prefix and a hash of a line that may hold a
 * secret. If the hash matches a declared line, that line is used, and otherwise a placeholder.
 */
export function parseHashedLines(section: string, queries: readonly SecretTextQuery[]): [string, Uint8Array | null][] {
  const byFile = Map.groupBy(
    latin1ToText(section)
      .split("\n")
      .map((line) => line.split(" ")),
    ([index]) => index,
  );
  return queries.map(({ path, expected, whole }, index) => {
    const lines = (byFile.get(String(index)) ?? []).map(([, hash = "", ...words]) => ({
      hash,
      shown: words.join(" "),
    }));
    if (whole !== undefined && lines[0]?.hash === "whole") return [path, new TextEncoder().encode(whole)];
    return [path, lines.pop()?.hash === "end" ? new TextEncoder().encode(restored(lines, expected)) : null];
  });
}

function restored(lines: readonly Line[], expected: readonly string[]): string {
  const candidates = expected.map((text) =>
    text.split("\n").map((shown) => ({ shown, hash: sha256Hex(shown).slice(0, 16) })),
  );
  const fits = (wanted: Line, found?: Line): boolean =>
    found?.hash === "-" ? found.shown === wanted.shown : found?.hash === wanted.hash;
  const result: string[] = [];

  let isInValue = false;
  for (const [index, { hash, shown }] of lines.entries()) {
    if (index < result.length) continue;
    const match = candidates.find((candidate) => candidate.every((line, offset) => fits(line, lines[index + offset])));
    if (match !== undefined) result.push(...match.map((line) => line.shown));
    // An unnamed line after an unknown value continues that value, so it becomes a comment.
    else result.push(hash === "-" ? shown : `${shown || (isInValue ? "#" : "")}hidden-${hash}`);
    isInValue = match === undefined && (isInValue || shown.endsWith("="));
  }
  return result.map((line) => `${line}\n`).join("");
}
