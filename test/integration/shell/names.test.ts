import { expect, it } from "vitest";
import { scopeProblems } from "../../support/shell/function-scopes.ts";
import { realScripts } from "../../support/shell/real-scripts.ts";
import { missingNames, unmatchedNames } from "../../support/shell/shell-names.ts";
import { shellFiles, shellInTypeScript } from "../../support/shell/shell-sources.ts";

/** What a script may lack, because a condition keeps it from being used there. */
const GUARDED = [
  // Only steps that bring the function with them fill rc_folders.
  "rc_flush_batch in rc_flush_changes",
  // These are used only if the runner has set rc_home or rc_began.
  "$rc_home in rc_my_note_wait",
  "$rc_began in main",
  "$rc_now in main",
  "rc_clock in main",
  // The check of a container has docker.sh in a here-document, and never pulls.
  "rc_fail in main",
];

const sources = [...shellFiles(), ...shellInTypeScript()];

it("every variable of the node's shell is assigned and read, and every function is defined and called", () => {
  expect(unmatchedNames(sources)).toEqual([]);
});

it.each([
  [
    "src/shell/compose/run-compose.sh",
    '"$rc_st_directory"',
    '"$rc_st_directroy"',
    "$rc_st_directroy is never assigned",
  ],
  ["src/shell/compose/run-compose.sh", "rc_st_waiting=''", "rc_st_wating=''", "$rc_st_wating is never read"],
  ["src/shell/compose/run-compose.sh", "$((tries - 1))", "$((rc_trys - 1))", "$rc_trys is never assigned"],
  ["src/shell/change-script.ts", '-z "$rc_missing"', '-z "$rs_missing"', "$rs_missing is never assigned"],
  ["src/shell/compose/release/change-stack.ts", "rc_st_commit", "rc_st_comit", "rc_st_comit is never defined"],
])("in %s, %s mistyped as %s is found", (file, right, wrong, message) => {
  const mistyped = sources.map((one) =>
    one.file === file ? { file, text: one.text.replace(right, () => wrong) } : one,
  );
  expect(unmatchedNames(mistyped)).toContain(`${file}: ${message}`);
});

it("the functions in the directories of src/shell declare each variable that has no prefix", () => {
  const files = shellFiles().filter(({ file }) => /^src\/shell\/\w+\//.test(file));
  const [, listed] = /^# Its global variables: (.*)\.$/m.exec(
    files.find(({ file }) => file.endsWith("backup/frame.sh")).text,
  );
  const globalsOf = (file: string) => (/backup\/(?!steps)/.test(file) ? listed.split(", ") : []);
  expect(
    files.flatMap(({ file, text }) => scopeProblems(text, globalsOf(file)).map((one) => `${file}: ${one}`)),
  ).toEqual([]);
});

it.each([
  ['for path; do echo "$path"; done', "path is not declared local"],
  ['local path="$1"; echo "$path $((count + 1))"', "count is not declared local"],
  ['local path; read -r path rest; echo "$(cat "$path")"', "rest is not declared local"],
  ["cat <<END\n$text\nEND", "text is not declared local"],
  ['local path="$1"', "path is never read"],
  ['local path; echo "$path"', "path is never assigned"],
  ['local path=$1; echo "$path"', "local path needs quotes"],
  ['local path="$(pwd)"; echo "$path"', "local path hides the status of a command"],
])("a function with the body %j is reported: %s", (body, message) => {
  expect(scopeProblems(`rc_show() {\n${body}\n}`)).toEqual([`rc_show: ${message}`]);
});

it("each script that a node gets has the variables and functions that it can reach", async () => {
  const scripts = await realScripts();
  const missing = scripts.flatMap(({ name, text }) =>
    missingNames(text)
      .filter((one) => !GUARDED.includes(one))
      .map((one) => `${name}: ${one}`),
  );
  expect([...new Set(missing)]).toEqual([]);
  const { text } = scripts.find(({ name }) => name === "compose check");
  expect(missingNames(text.replace("rc_st_inspect() {", "rc_st_other() {"))).toEqual(["rc_st_inspect in rc_st_read"]);
}, 300_000);
