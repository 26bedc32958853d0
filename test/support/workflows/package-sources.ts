import { cpSync } from "node:fs";
import { join } from "node:path";

const SOURCES = [
  "src",
  "schemas",
  "docs",
  "CHANGELOG.md",
  "LICENSE",
  ".github/SECURITY.md",
  "host-roles",
  "library",
  "roster",
  "test/support/embedded",
  "test/support/engine/given-secrets.ts",
  ".github/action",
  ".gitignore",
  "package.json",
  "package-lock.json",
  "build.mjs",
  "build-executable.mjs",
  "prepare.mjs",
];

/** Copies what a build needs, without asking git: the checkout may have no .git. */
export function copyPackageSources(target: string): void {
  for (const path of SOURCES) cpSync(path, join(target, path), { recursive: true });
}
