// Prepares a process in which the source runs as the built program does, but reaches only nodes in memory.
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { resolve } from "node:path";
import { replaceAdapters } from "./replace-adapters.mjs";

registerHooks({ resolve: replaceAdapters });

Object.assign(globalThis, {
  __dirname: resolve("dist"),
  __ROLLCALL_ACTION__: "",
  __ROLLCALL_VERSION__: JSON.parse(readFileSync("package.json", "utf8")).version,
});

await import("../../../support/embedded-library.ts");
