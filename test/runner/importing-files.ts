import { globSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { type Costs, costOf } from "./costs.ts";

/** Maps each path of the repository to the files that import it. */
export type Importers = ReadonlyMap<string, readonly string[]>;

const RELATIVE_IMPORT = /(?:from |import\(?\s*)"(\.[^"?]+)/g;

export function readImporters(): Importers {
  const imports = globSync(["src/**/*.ts", "test/**/*.{ts,mjs}"]).flatMap((file) =>
    Array.from(readFileSync(file, "utf8").matchAll(RELATIVE_IMPORT), ([, path]) => ({
      file,
      path: posix.join(posix.dirname(file), path),
    })),
  );
  return new Map(
    Array.from(
      Map.groupBy(imports, ({ path }) => path),
      ([path, own]) => [path, own.map(({ file }) => file)],
    ),
  );
}

/**
 * Returns those of `files` that are among the paths or import one, as far as they fit into `budget` CPU seconds. Nearly
 * every test imports nearly everything in the end, so the shortest chains of imports come first, and then the cheapest files.
 */
export function importingFiles(
  paths: readonly string[],
  files: readonly string[],
  { importers, budget, costs }: { readonly importers: Importers; readonly budget: number; readonly costs?: Costs },
): string[] {
  const chosen: string[] = [];
  const seen = new Set(paths);
  let left = budget;

  for (let level = new Set(paths); level.size > 0;) {
    const tests = files.filter((file) => level.has(`test/${file}`));
    for (const file of tests.toSorted((a, b) => costOf(a, costs) - costOf(b, costs))) {
      if (costOf(file, costs) > left) break;
      left -= costOf(file, costs);
      chosen.push(file);
    }

    level = new Set([...level].flatMap((path) => importers.get(path) ?? [])).difference(seen);
    for (const path of level) seen.add(path);
  }
  return chosen;
}
