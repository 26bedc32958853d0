import { decodePlainText } from "../../kit/text.ts";
import type { Payload } from "../../model/node/step.ts";
import type { ReviewableScript } from "../contract.ts";

/** The most bytes of a payload's scripts that a plan prints. With more, its comment would have no room for the steps. */
const MAX_BYTES = 6000;

/** Larger files are not read to see whether they start like a script. */
const MAX_SCRIPT_BYTES = 1 << 20;

/** Returns the scripts of a payload, because a step that only calls one of them tells a reviewer nothing. */
export function listPayloadScripts(payload: Payload | null, steps: string, as: string): readonly ReviewableScript[] {
  const scripts: ReviewableScript[] = [];
  let room = MAX_BYTES;
  for (const { name, content } of payload?.files ?? []) {
    const text = content.size > MAX_SCRIPT_BYTES ? undefined : decodePlainText(content.bytes());
    if (typeof text !== "string" || !isScript(name, text, steps)) continue;

    const fits = content.size <= room;
    if (fits) room -= content.size;
    const body = fits ? text : `# ${content.size} bytes are too many to show here; read the file`;
    scripts.push({ step: "payload", text: `# payload/${name}\n${body}`, as });
  }
  return scripts;
}

function isScript(name: string, text: string, steps: string): boolean {
  const isInterpreted = new RegExp(`(\\b(sh|bash|source)|(^|[;&|]) *\\.) +\\S*${RegExp.escape(name)}`, "m").test(steps);
  return text.startsWith("#!") || /\.(sh|bash|py|pl|rb|js|sql)$/.test(name) || isInterpreted;
}
