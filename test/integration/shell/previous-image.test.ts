import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import inspectStacks from "../../../src/shell/compose/inspect-stacks.sh";
import changeStack from "../../../src/shell/compose/release/change-stack.sh";
import { inDirectory } from "../../support/shell/real-shells.ts";

const line = (image, id, digest) => `service app first - ${image} ${id} - config own ${digest}\n`;

it.each([
  ["is tagged again", line("app:edge", "new", "bad"), line("app:edge", "old", "good"), /^tag old app:edge\n$/],
  ["needs no record if its tag differs", line("app:2", "new", "bad"), null, /^$/],
  ["follows the others if its definition stays", line("app:edge", "new", "good"), null, /^$/],
  ["is not guessed if its tag has moved without a record", line("app:edge", "new", "bad"), null, /has no record/],
])("in a rollback, the previous image of a service %s", (_, current, earlier, expected) =>
  inDirectory(async (directory) => {
    const record = `${directory}/stack-shop`;
    writeFileSync(record, current);
    if (earlier !== null) writeFileSync(`${record}.earlier`, earlier);
    const input = `${inspectStacks}\n${changeStack}
rc_ct() { echo "$@"; }; rc_fail() { echo "$2"; return 1; }
rc_st_return_image app first good app:edge`;
    const env = { PATH: process.env.PATH, rc_st_record: record };
    expect(spawnSync("sh", { input, env, encoding: "utf8" }).stdout).toMatch(expected);
  }),
);
