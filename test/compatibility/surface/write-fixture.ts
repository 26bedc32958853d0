// Adds what a built release offers to released.txt, and its codes to codes.txt. Nothing is ever removed from them.
//   node --import ./test/support/loader/register.mjs THIS_FILE CHECKOUT
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { surfaceOf } from "./surface.ts";

const root = process.argv[2] ?? ".";

function commandsOf(words: readonly string[]): readonly string[] {
  const request = words.length === 0 ? ["help", "--all"] : [...words, "--help"];
  const help = execFileSync(process.execPath, [`${root}/dist/main.js`, ...request], { encoding: "utf8" });
  const name = ["rollcall", ...words].join(" ");
  const terms = [...help.slice(help.indexOf("\nOptions:")).matchAll(/^ {2}(?:-\w, )?([\w-]+)/gm)].map(
    ([, term = ""]) => term,
  );
  const own = terms.filter((term) => term !== "help" && term !== "--help");
  return [name, ...own.flatMap((term) => (term.startsWith("-") ? `${name} ${term}` : commandsOf([...words, term])))];
}

function addLines(name: string, added: readonly string[]): void {
  const file = new URL(name, import.meta.url);
  const lines = new Set([...readFileSync(file, "utf8").split("\n"), ...added]);
  writeFileSync(file, `${[...lines].filter(Boolean).sort().join("\n")}\n`);
}

const { CODE_EXPLANATIONS } = await import(resolve(root, "src/features/manual/codes/explain.ts"));
addLines("released.txt", [...commandsOf([]), ...surfaceOf(root)]);
addLines("codes.txt", [...CODE_EXPLANATIONS.keys()]);
