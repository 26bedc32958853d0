import type { RefusalIfNew } from "../../../kit/diagnostic.ts";
import { normalizePath } from "../../../kit/paths.ts";
import type { ResourceProblem } from "../../contract.ts";

/** A value of a Compose file. Scalars are text, as Compose converts them by key. */
export type ComposeValue = string | null | readonly ComposeValue[] | ComposeMap;

export interface ComposeMap {
  readonly [key: string]: ComposeValue | undefined;
}

/** The keys that lead to a value. A number is an index into a list. */
export type KeyPath = readonly (string | number)[];

/** A problem in a Compose file, which is an error unless it says otherwise. */
export type FileProblem = Pick<ResourceProblem, "code" | "message" | "hint" | "missingPath" | keyof RefusalIfNew> & {
  readonly severity?: "warning";
};

export function isComposeMap(value: ComposeValue | undefined): value is ComposeMap {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function composeMap(value: ComposeValue | undefined): ComposeMap {
  return isComposeMap(value) ? value : {};
}

/** Many keys take either one value or a list. */
export function composeList(value: ComposeValue | undefined): readonly ComposeValue[] {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) ? value : [value];
}

export function asText(value: ComposeValue | undefined): string {
  return typeof value === "string" ? value : "";
}

/** Anything that is not clearly false counts as true, so that no spelling hides a privilege. */
export function isTrue(value: ComposeValue | undefined): boolean {
  return value !== undefined && value !== null && !/^(false|no?|off|0|)$/i.test(String(value));
}

/** Returns a path on the node. A relative one starts in `directory`, and `~` is root's home. */
export function resolvePath(written: string, directory: string): string {
  const whole = written.startsWith("/")
    ? written
    : written.replace(/^~(?=\/|$)|^/, (home) => (home ? "/root" : `${directory}/`));
  return normalizePath(whole);
}
