import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The pages outside docs/ that the manual links to, by their names. */
const OTHER_PAGES = { changelog: "CHANGELOG.md", security: ".github/SECURITY.md" };

/** Reads the pages of the package at `root`, by names such as `guides/ssh`. The action for GitHub has none. */
export function readManual(root: string): ReadonlyMap<string, string> {
  const docs = join(root, "docs");
  if (!existsSync(docs)) return new Map();
  const files = readdirSync(docs, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".md"));
  const pages = [
    ...files.sort().map((file) => [file.replaceAll("\\", "/").slice(0, -3), join("docs", file)] as const),
    ...Object.entries(OTHER_PAGES),
  ];
  return new Map(pages.map(([name, path]) => [name, readFileSync(join(root, path), "utf8")]));
}
