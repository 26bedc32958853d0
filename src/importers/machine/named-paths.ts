import type { NodeFacts } from "../../model/node/node-facts.ts";

/** Belong to everybody on the machine, or are made by programs. */
const SHARED =
  /^\/etc\/(systemd|ssl|pki|ca-certificates|alternatives)\/|^\/etc\/(passwd|group|hosts|resolv\.conf|machine-id)$/;

/** Where packages put nothing. */
const BY_HAND = /(?<![\w/])\/(?:etc|usr\/local|opt|srv)\/[\w.@+/-]*\w/g;

/** What a machine's own services name: their configuration, and programs that no package brought. A script among these names more. */
export function namedPaths({ texts }: Pick<NodeFacts, "texts">): readonly string[] {
  return [...new Set([...texts.values()].flatMap(namedIn))].sort();
}

/** All that is read when the unit of this file starts, as far as texts tell. */
export function readAtStart(file: string, { texts }: Pick<NodeFacts, "texts">): ReadonlySet<string> {
  const read = new Set(namedIn(texts.get(file) ?? null));
  for (const path of read) for (const named of namedIn(texts.get(path) ?? null)) read.add(named);
  return read;
}

function namedIn(bytes: Uint8Array | null): readonly string[] {
  const text = new TextDecoder().decode(bytes ?? new Uint8Array());
  const isTold = text.startsWith("#!") ? /^\s*[^\s#]/ : /^(Exec\w+|EnvironmentFile|LoadCredential)=/;
  const named = text.split("\n").flatMap((line) => (isTold.test(line) ? (line.match(BY_HAND) ?? []) : []));
  return named.map(plainForm).filter((path) => path.match(BY_HAND)?.[0] === path && !SHARED.test(path));
}

/** As a manifest wants it: a unit may well say `/opt/shop/bin/../shop`. */
function plainForm(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return `/${parts.join("/")}`;
}
