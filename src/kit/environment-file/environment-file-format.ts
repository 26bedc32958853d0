import { SYSTEMD_INVALID_CODE_POINTS } from "./environment-file.ts";
import { ENVIRONMENT_NAME } from "./environment-name.ts";

/** The reason why a variable cannot be written to an environment file. Messages never contain its value. */
export interface EnvironmentProblem {
  readonly code: "invalid-name" | "nul" | "not-text" | "too-long" | "too-large" | "line-break";
  /** The variable's name, or empty if the problem concerns all variables together. */
  readonly name: string;
  readonly message: string;
  readonly hint: string;
}

export type EnvironmentFormatting =
  | { readonly kind: "formatted"; readonly text: string }
  | { readonly kind: "problems"; readonly problems: readonly EnvironmentProblem[] };

/**
 * Formats variables deterministically as an environment file that systemd, a shell and rollcall all read identically.
 * Values use double quotes, because shells and older systemd versions disagree about single quotes.
 */
export function formatEnvironmentFile(vars: ReadonlyMap<string, string>): EnvironmentFormatting {
  const problems = findEnvironmentProblems(vars);
  if (problems.length > 0) return { kind: "problems", problems };
  return { kind: "formatted", text: [...vars].map(([name, value]) => `${name}=${quoted(value)}\n`).join("") };
}

/** Returns why a process could not get these variables, whatever the syntax of their file. */
export function findEnvironmentProblems(vars: ReadonlyMap<string, string>): readonly EnvironmentProblem[] {
  const problems = [...vars].flatMap(([name, value]) => problemOf(name, value) ?? []);
  const total = [...vars].reduce((sum, [name, value]) => sum + assignmentSize(name, value), 0);
  if (total > TOTAL_LIMIT) {
    const message = `the variables have ${total} bytes together; Linux guarantees only ${TOTAL_LIMIT}`;
    problems.push({ code: "too-large", name: "", message, hint: FILE_HINT });
  }
  return problems;
}

/** The maximum size of one `NAME=value` in bytes: Linux's MAX_ARG_STRLEN, less the final NUL. */
const ASSIGNMENT_LIMIT = 128 * 1024 - 1;
/** The maximum total size of the variables, half of Linux's usual limit for arguments and environment together. */
const TOTAL_LIMIT = 1024 * 1024;
const FILE_HINT = "Put large content into a file resource, and its path into the variable.";

function quoted(value: string): string {
  if (/^[A-Za-z0-9_./:@%+,=-]+$/.test(value)) return value;
  return `"${value.replace(/["\\$`]/g, "\\$&")}"`;
}

function problemOf(name: string, value: string): EnvironmentProblem | undefined {
  if (!ENVIRONMENT_NAME.test(name)) {
    const message = "the name of a variable holds only letters, digits and _, and does not start with a digit";
    return {
      code: "invalid-name",
      name,
      message,
      hint: "Rename it. A container can get such a name from `environment` in its Compose file.",
    };
  }

  if (value.includes("\0")) {
    return { code: "nul", name, message: "no environment variable can hold a NUL character", hint: FILE_HINT };
  }
  if (SYSTEMD_INVALID_CODE_POINTS.test(value)) {
    const message = "the value holds code points that are no characters, which systemd refuses as broken UTF-8";
    return { code: "not-text", name, message, hint: "Encode it, for example as base64." };
  }

  const size = assignmentSize(name, value);
  if (size <= ASSIGNMENT_LIMIT) return undefined;

  const message = `name and value have ${size} bytes; Linux starts no process with more than ${ASSIGNMENT_LIMIT} in one variable`;
  return { code: "too-long", name, message, hint: FILE_HINT };
}

/** Returns the size of `NAME=value` in UTF-8 bytes. */
function assignmentSize(name: string, value: string): number {
  return new TextEncoder().encode(`${name}=${value}`).length;
}
