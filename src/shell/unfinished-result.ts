import { sha256Hex } from "../kit/digest.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import { quote } from "./text.ts";

/**
 * A power cut during a command can leave the file in `creates` with its name and without its content. Such a file is
 * removed and the command runs again. Anything else at that path stays, because it may hold data.
 */

function noteName(creates: string): string {
  return `creates-${sha256Hex(creates).slice(0, 16)}`;
}

/** Returns the shell that comes directly before the command. */
export function noteUnfinishedResult(creates: string): string {
  return `rc_note_unfinished ${noteName(creates)} || return 1`;
}

export function isUnfinishedResult(creates: string, facts: NodeFacts): boolean {
  const found = facts.paths.get(creates)?.found;
  return found?.type === "file" && found.size === 0 && facts.unfinished?.has(noteName(creates)) === true;
}

/** Returns shell that removes the file if {@link isUnfinishedResult} holds. */
export function discardUnfinishedResult(creates: string): string {
  const path = quote(creates);
  return `if [ -e "$rc_state"/unfinished/${noteName(creates)} ] && [ -f ${path} ] && [ ! -L ${path} ] && [ ! -s ${path} ]; then rm -f -- ${path}; fi`;
}
