import { sha256Hex } from "../../kit/digest.ts";

const STAMP = /^# Written by rollcall .*? \(([0-9a-f]{16})\)\.[^\n]*\n/;

/** `text` with a first line that says which rollcall wrote it, and by which a later one sees whether people changed it. */
export function stamped(text: string, version: string): string {
  const keeps = "Change it as you like: `rollcall workflows --write` keeps that.";
  return `# Written by rollcall ${version} (${digestOf(text)}). ${keeps}\n${text}`;
}

/** The first line of a written file; null: it has none. */
export function stampIn(text: string): { readonly line: string; readonly digest: string } | null {
  const [line, digest] = STAMP.exec(text) ?? [];
  return line === undefined || digest === undefined ? null : { line, digest };
}

/** Whether it is as rollcall wrote it. */
export function isAsWritten(text: string): boolean {
  const stamp = stampIn(text);
  if (stamp !== null) return stamp.digest === digestOf(text.slice(stamp.line.length));
  return UNSTAMPED.includes(digestOf(text.replace(/uses: \S*\.github\/actions\/rollcall\b.*/g, "uses: rollcall")));
}

/** Digests of the first release's four workflows, without the action's pin. Users copied them, so they have no stamp. */
const UNSTAMPED = ["bdc5837909b43579", "a53f6cdd1a5da562", "a45842fc3fc240b9", "d197c470115e2f68"];

/** The version that wrote the file if it is newer than `own`, or null. */
export function newerVersionIn(text: string, own: string): string | null {
  const [, version] = /^# Written by rollcall (\d+\.\d+\.\d+)/.exec(text) ?? [];
  return version !== undefined && version.localeCompare(own, "en", { numeric: true }) > 0 ? version : null;
}

export const digestOf = (text: string): string => sha256Hex(text).slice(0, 16);
