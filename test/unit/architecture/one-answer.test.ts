import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

const sources = readdirSync("src", { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".ts"))
  .map((path) => ({ path, text: readFileSync(`src/${path}`, "utf8") }));

it.each([
  ["reads a node's record", /(?<!function )\bparseStoredRecord\(/, ["plan/record/release-on.ts"]],
  [
    "touches the copy of a record",
    /marker\??\.record\b/,
    // The others only store it, or carry it to the next marker.
    ["plan/record/release-on.ts", "engine/run/running-wave.ts", "engine/run/wave-results.ts"],
  ],
  ["asks a resource whether its release is irreversible", /\.whyIrreversible\b/, ["plan/record/judge-move.ts"]],
  ["asks a resource for its code", /\.codeOf\?\.\(/, ["plan/record/role-code.ts"]],
  [
    "infers from a missing holds_data that a service may hold data",
    /holds_data [!=]== undefined/,
    // The second asks whether two containers can share a mount.
    ["resources/compose/data/data-policy.ts", "resources/compose/proxy/start-first-problems.ts"],
  ],
  ["gives a verdict on a move", /verdict: .*"needs-flag"/, ["plan/record/judge-move.ts"]],
  [
    "takes a cause from a message",
    /(?<!function )\bdecodeFailureCause\(/,
    ["features/migration/observed/convert-event.ts"],
  ],
  ["advises a revert or a rollback", /(?<!readonly )do: "(revert|roll-back-role)"/, ["plan/record/return-advice.ts"]],
  [
    "spells the revert of earlier changes without the judge's warning",
    /^(?![\s\S]*describeRevertRisk\()[\s\S]*(describeRevert\(|Command\("revert")/,
    // It only lists commands for a mistyped one.
    ["cli/suggest-command.ts"],
  ],
  [
    "advises a restore",
    /Command\("restore"/,
    // The second only repeats the logged words of an unfinished one.
    ["plan/record/return-advice.ts", "plan/actions/action-command.ts"],
  ],
])("no further module %s", (_name, pattern, expected) => {
  const found = sources.filter(({ text }) => pattern.test(text)).map(({ path }) => path);
  expect(found.sort()).toEqual(expected.sort());
});

it("the judge, repairs, rollbacks and unattended merges ask the data policy, and not its inputs", () => {
  const callers = sources.filter(({ path }) =>
    /^(plan\/|features\/(plans\/document|rollback\/request|revert\/prepare)\/|resources\/compose\/.*(irreversible-release|replaced-images|service-changes|compare-stack|stack-images))/.test(
      path,
    ),
  );
  expect(callers.filter(({ text }) => /holdsData|\.rollback_data/.test(text)).map(({ path }) => path)).toEqual([]);
});
