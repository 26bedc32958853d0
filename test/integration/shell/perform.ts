import { mkdirSync, writeFileSync } from "node:fs";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { operationLibrary } from "../../../src/shell/library.ts";
import { operationFunctions, renderOperation } from "../../../src/shell/operations/index.ts";
import { uploadsOf } from "../../../src/shell/upload.ts";
import { answerOf } from "../../support/shell/real-shells.ts";

/**
 * Runs operations on this machine as a step does, until the first failure. Returns `done`, or the failure code and its
 * detail.
 */
export async function perform(
  shell: readonly string[],
  directory: string,
  operations: NodeOperation | readonly NodeOperation[],
  before = "",
): Promise<string> {
  const all = [operations].flat() as readonly NodeOperation[];
  const body = `${before}${operationLibrary(5)}
${operationFunctions(all)}
${all.map((operation, index) => `rc_body_${index}() {\n${renderOperation(operation)}\n}`).join("\n")}
rc_code='' rc_detail=''
[ -d "$rc_state" ] || mkdir -p "$rc_state"
rc_log=$rc_state/log
{ ${all.map((_operation, index) => `rc_body_${index}`).join(" && ")}; } >"$rc_log" 2>&1
rc_status=$?
rc_section result
printf '%s %s %s\\n' "$rc_status" "$rc_code" "$rc_detail"`;
  // The transport uploads large content before it sends the script.
  for (const content of uploadsOf(all, body)) {
    mkdirSync(`${directory}/state/uploads`, { recursive: true });
    writeFileSync(`${directory}/state/uploads/${content.sha256}`, content.bytes());
  }
  const { frame, stderr } = await answerOf(shell, body, `${directory}/state`);
  if (frame.status !== 0) throw new Error(stderr);
  const [status = "", ...words] = (frame.sections.get("result") ?? "").trim().split(" ");
  return status === "0" ? "done" : words.join(" ");
}
