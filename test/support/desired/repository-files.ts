import { resolveEntries, withReferencedEntries } from "../../../src/adapters/files/desired-entries.ts";
import { isInDesiredDirectory, readAllReferences } from "../../../src/model/desired-paths.ts";
import type { DesiredFiles } from "../../../src/ports/desired-files.ts";
import { textFiles } from "./text-files.ts";

/** Returns the desired state among all files of a repository in memory, whose fleet is at its root. */
export function repositoryFiles(texts: Readonly<Record<string, string | Uint8Array>>): DesiredFiles {
  const all = textFiles(texts);
  const entriesOf = (paths: readonly string[]) => new Map(paths.map((path) => [path, { kind: "file" } as const]));
  const own = resolveEntries(entriesOf(all.paths.filter(isInDesiredDirectory)));
  const references = readAllReferences(all.paths, all.read);
  const { files, refused, storedAs } = withReferencedEntries(own, references, entriesOf(all.paths), "");
  return {
    origin: all.origin,
    converter: all.converter,
    paths: [...files.keys()],
    refused,
    storedAs,
    repository: { prefix: "", listTracked: () => all.paths },
    read: (path) => all.read(files.get(path) ?? ""),
  };
}

/** Moves the stack `shop` out of the role that has it, to `/stacks/ROLE`. Manifests may be YAML or JSON. */
export function withReferencedShop(texts: Readonly<Record<string, string>>): Record<string, string> {
  const entries = Object.entries(texts).map(([path, text]) => {
    const [, role] = /^host-roles\/([^/]+)\.yaml$/.exec(path) ?? [];
    if (role !== undefined) return [path, text.replace(/(source"?: ?"?)shop\b/, `$1/stacks/${role}`)];
    return [path.replace(/^host-roles\/([^/]+)\/files\/shop\//, "stacks/$1/"), text];
  });
  return Object.fromEntries(entries);
}
