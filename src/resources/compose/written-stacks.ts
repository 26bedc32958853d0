import { baseName } from "../../kit/paths.ts";
import { isRepositorySource, listedSourceOf } from "../../model/desired-paths.ts";
import { composeEnvText } from "../compose-env-text.ts";
import { evaluateAssignments, parseDotenv } from "./project/dotenv.ts";
import { OVERRIDE_FILES } from "./project/read-stack.ts";

/** A stack as its manifest has it, before anything is rendered. */
export interface WrittenStack {
  readonly name: string;
  /** Its position in `resources`. */
  readonly index: number;
  /** Where its source is listed within the role's files. */
  readonly source: string;
  readonly isReferenced: boolean;
  readonly composeFiles: readonly unknown[];
  readonly templates: readonly unknown[];
}

export function listWrittenStacks(resources: unknown): readonly WrittenStack[] {
  const entries: readonly Readonly<Record<string, unknown>>[] = Array.isArray(resources) ? resources.map(Object) : [];
  return entries
    .filter(({ type, source, state }) => type === "compose" && source !== undefined && state !== "absent")
    .map((entry) => ({
      name: String(entry.name),
      index: entries.indexOf(entry),
      source: listedSourceOf(entry, String(entry.source)),
      isReferenced: isRepositorySource(entry.source),
      composeFiles: Array.isArray(entry.files) ? entry.files : [],
      templates: Array.isArray(entry.templates) ? entry.templates : [],
    }));
}

/** Compose reads these without being told to, and an application's repository has them for development. */
export function isDevelopmentFile({ composeFiles }: WrittenStack, path: string): boolean {
  return baseName(path) === ".env" || (OVERRIDE_FILES.includes(path) && !composeFiles.includes(path));
}

export function readDotenvValue(text: string, name: string): string | undefined {
  const dotenv = parseDotenv(text);
  const values = typeof dotenv === "number" ? [] : evaluateAssignments(text, dotenv, () => undefined);
  return values.findLast((value) => value.name === name)?.text;
}

/** Replaces the value of a variable in a `.env`, or returns null if that does not assign it. */
export function replaceDotenvValue(text: string, name: string, value: string): string | null {
  const dotenv = parseDotenv(text);
  const entry = typeof dotenv === "number" ? undefined : dotenv.entries.findLast((entry) => entry.name === name);
  if (entry === undefined || entry.quote === null) return null;

  const written = composeEnvText(new Map([[name, value]])).slice(name.length + 1, -1);
  return text.slice(0, entry.start - entry.quote.length) + written + text.slice(entry.end + entry.quote.length);
}
