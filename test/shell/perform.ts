import { mkdirSync, writeFileSync } from "node:fs";
import type { NodeEffect } from "../../src/model/node/node-effect.ts";
import { effectLibrary } from "../../src/shell/library.ts";
import { operationFunctions, renderOperation } from "../../src/shell/operations/index.ts";
import { uploadsOf } from "../../src/shell/upload.ts";
import { answerOf } from "./real-shells.ts";

/** Runs effects on this machine as a step does, up to the first that fails. Gives `done`, or the code and what it says. */
export async function perform(
  shell: readonly string[],
  directory: string,
  effects: NodeEffect | readonly NodeEffect[],
  before = "",
): Promise<string> {
  const all = [effects].flat() as readonly NodeEffect[];
  const body = `${before}${effectLibrary(5)}
${operationFunctions(all)}
${all.map((effect, index) => `rc_body_${index}() {\n${renderOperation(effect)}\n}`).join("\n")}
rc_code='' rc_detail=''
[ -d "$rc_state" ] || mkdir -p "$rc_state"
rc_log=$rc_state/log
{ ${all.map((_effect, index) => `rc_body_${index}`).join(" && ")}; } >"$rc_log" 2>&1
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
