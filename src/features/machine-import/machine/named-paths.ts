import type { NodeFacts } from "../../../model/node/node-facts.ts";

/** Matches system-wide or generated paths, which do not belong to any one service. */
const SHARED =
  /^\/etc\/(systemd|ssl|pki|ca-certificates|alternatives)\/|^\/etc\/(passwd|group|hosts|resolv\.conf|machine-id)$/;

/** Matches paths in the directories where administrators install files by hand. */
const BY_HAND = /(?<![\w/])\/(?:etc|usr\/local|opt|srv)\/[\w.@+/-]*\w/g;

/** Returns the config files and unpackaged programs that the given unit files and scripts mention. */
export function findMentionedPaths({ texts }: Pick<NodeFacts, "texts">): readonly string[] {
  return [...new Set([...texts.values()].flatMap(namedIn))].sort();
}

/** Returns the paths that a unit file mentions, directly or through the scripts that it starts. */
export function pathsReadByUnit(file: string, { texts }: Pick<NodeFacts, "texts">): ReadonlySet<string> {
  const read = new Set(namedIn(texts.get(file) ?? null));
  for (const path of read) for (const named of namedIn(texts.get(path) ?? null)) read.add(named);
  return read;
}

function namedIn(bytes: Uint8Array | null): readonly string[] {
  const text = new TextDecoder().decode(bytes ?? new Uint8Array());
  const relevantLine = text.startsWith("#!") ? /^\s*[^\s#]/ : /^(Exec\w+|EnvironmentFile|LoadCredential)=/;
  const named = text.split("\n").flatMap((line) => (relevantLine.test(line) ? (line.match(BY_HAND) ?? []) : []));
  return named.map(normalizePath).filter((path) => path.match(BY_HAND)?.[0] === path && !SHARED.test(path));
}

/** Normalizes a path, because a unit file may contain `/opt/shop/bin/../shop` and manifests reject `..`. */
function normalizePath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return `/${parts.join("/")}`;
}
