import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { runNodeSet } from "../../../../src/features/roster/nodes/node-edit.ts";

// Runs one `node set` in a separate process for desired-editor.test.ts. If n is given, it kills itself before operation
// n.
const [root = "", generation = "", word = "", killAt = ""] = process.argv.slice(2);
let operations = 0;
const editor = desiredEditor(root, {
  beforeOperation: () => {
    if (killAt !== "" && operations++ === Number(killAt)) process.kill(process.pid, "SIGKILL");
  },
});
const { exitCode } = await runNodeSet(editor, { name: "a", words: [word], generation: Number(generation) });
process.exitCode = exitCode;
