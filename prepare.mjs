// Prepares a checkout for npm: builds it, after working around two faults of `npm install --global <git URL>`.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, realpathSync, unlinkSync } from "node:fs";
import { basename, join } from "node:path";

const root = import.meta.dirname;
const { npm_execpath: npm, npm_config_global_prefix: prefix = "", _PACOTE_NO_PREPARE_: nested } = process.env;

// npm passes --global on to the nested install that should bring the build's dependencies, so they are missing.
if (npm !== undefined && !existsSync(join(root, "node_modules/esbuild"))) {
  const options = ["--global=false", "--location=project", `--prefix=${root}`, "--include=dev", "--ignore-scripts"];
  execFileSync(process.execPath, [npm, "ci", ...options], { cwd: root, stdio: "inherit" });
}

// That nested install also replaces the target directory with a link to the temporary clone, which npm deletes afterwards.
if (basename(root).startsWith("git-clone") && nested === undefined) {
  const { name } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const target = join(prefix, process.platform === "win32" ? "" : "lib", "node_modules", name);
  if (existsSync(target) && realpathSync(target) === root) {
    unlinkSync(target);
    mkdirSync(target);
  }
}

await import("./build.mjs");
