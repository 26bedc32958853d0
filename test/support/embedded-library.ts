// Gives the source the library that the build embeds.
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

const ROOT = join(import.meta.dirname, "../../library");

const files = readdirSync(ROOT, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map(({ parentPath, name }) => join(parentPath, name))
  .map((path) => [`host-roles/${relative(ROOT, path)}`, readFileSync(path, "utf8")]);

Object.assign(globalThis, { __ROLLCALL_LIBRARY__: Object.fromEntries(files) });
