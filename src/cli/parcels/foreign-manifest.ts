import { readFileSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { ForeignManifest } from "../../features/parcels/convert-manifest.ts";
import { textContent } from "../../model/text-content.ts";

function textAt(path: string): string | undefined {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, "utf8") : undefined;
}

/**
 * Reads another tool's upgrade manifest. Unless `templates` is given, templates are looked up next to it and above its
 * `upgrades` directory.
 */
export function readForeignManifest(path: string, templates: string | undefined): ForeignManifest | undefined {
  const text = textAt(path);
  if (text === undefined) return undefined;

  const beside = dirname(resolve(path));
  const root = join(beside, "../..");
  const above = basename(dirname(beside)) === "upgrades" ? [join(root, basename(beside)), root] : [];
  const directories =
    templates === undefined
      ? [beside, ...above].flatMap((directory) => [join(directory, "templates"), directory])
      : [templates];

  return {
    path,
    content: textContent(text),
    template(name) {
      for (const file of directories.map((directory) => join(directory, name))) {
        const found = textAt(file);
        if (found !== undefined) return { path: file, text: found };
      }
      return undefined;
    },
  };
}
