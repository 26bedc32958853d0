import { sha256Hex } from "../../../../kit/digest.ts";
import { OLDEST_MERGEABLE_WORKFLOWS } from "../../../migration/oldest-workflows.ts";

const STAMP = /^# Written by rollcall .*? \(([0-9a-f]{16})\)\.[^\n]*\n/;

/** Prepends a header with rollcall's version and a digest of the text, so that later versions can detect edits. */
export function withVersionStamp(text: string, version: string): string {
  const keeps = "Change it as you like: `rollcall workflows --write` keeps that.";
  return `# Written by rollcall ${version} (${workflowDigestOf(text)}). ${keeps}\n${text}`;
}

/** Parses the header line of a generated workflow, or returns null if there is none. */
export function readVersionStamp(text: string): { readonly line: string; readonly digest: string } | null {
  const [line, digest] = STAMP.exec(text) ?? [];
  return line === undefined || digest === undefined ? null : { line, digest };
}

/** Returns true if a workflow file has not been edited since rollcall generated it. */
export function isUneditedWorkflow(text: string): boolean {
  const stamp = readVersionStamp(text);
  return stamp !== null && stamp.digest === workflowDigestOf(text.slice(stamp.line.length));
}

/** Returns the rollcall version that wrote the file if it is newer than `own`, and null otherwise. */
export function newerVersionIn(text: string, own: string): string | null {
  const version = versionIn(text);
  return version !== undefined && isBefore(own, version) ? version : null;
}

export function isTooOldToMerge(text: string): boolean {
  const version = versionIn(text);
  return version !== undefined && isBefore(version, OLDEST_MERGEABLE_WORKFLOWS);
}

function versionIn(text: string): string | undefined {
  return /^# Written by rollcall (\d+\.\d+\.\d+)/.exec(text)?.[1];
}

function isBefore(version: string, other: string): boolean {
  return version.localeCompare(other, "en", { numeric: true }) < 0;
}

export const workflowDigestOf = (text: string): string => sha256Hex(text).slice(0, 16);

/** Returns whether a workflow has nothing to do with rollcall. An edited one may have lost its header, but still runs it. */
export function isForeignWorkflow(text: string): boolean {
  return !text.includes("rollcall");
}
