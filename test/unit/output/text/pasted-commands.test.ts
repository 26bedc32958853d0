import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { expect, it } from "vitest";
import { renderInit } from "../../../../src/features/roster/init/render-init.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { wrapWords } from "../../../../src/output/text/wrap.ts";
import { emptyDirectory } from "../../../support/git-remote/bare-remote.ts";

it.each([
  "sh /var/lib/rollcall/undo/role:web/*-run/do",
  'rollcall rollout skip role:web web-01 web-02 --reason "disk; later"',
  "git log -p observed -- fleet.json",
])("line wrapping never splits the command %s", (command) => {
  const text = `the change failed on the node, so run: ${command}; then try again`;
  for (let width = 10; width < text.length; width++) {
    expect(wrapWords(text, width).join("\n")).toContain(command);
    expect(wrapWords(text, width).join(" ")).toBe(text);
  }
});

it.each(["my fleet's $(x)", "-fleet", "a*b"])(
  "the cd command that init prints works for the directory %s",
  (directory) => {
    const cwd = emptyDirectory();
    mkdirSync(`${cwd}/${directory}`);
    const [command] = /cd .*/.exec(renderInit(directory, [], false, PLAIN)) ?? [];
    expect(execFileSync("sh", ["-c", `${command} && pwd`], { cwd, encoding: "utf8" })).toContain(`/${directory}\n`);
  },
);
