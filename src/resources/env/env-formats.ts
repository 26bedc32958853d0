import { parseEnvironmentFile } from "../../kit/environment-file/environment-file.ts";
import {
  type EnvironmentFormatting,
  type EnvironmentProblem,
  findEnvironmentProblems,
  formatEnvironmentFile,
} from "../../kit/environment-file/environment-file-format.ts";
import { ENVIRONMENT_NAME } from "../../kit/environment-file/environment-name.ts";
import { decodeUtf8 } from "../../kit/text.ts";
import { composeEnvText } from "../compose-env-text.ts";

export const ENV_FORMAT_NAMES = ["systemd", "compose", "raw"] as const;
export type EnvFormatName = (typeof ENV_FORMAT_NAMES)[number];

type Variables = ReadonlyMap<string, string>;

/** How one kind of program reads an environment file. */
interface EnvFormat {
  write(vars: Variables): EnvironmentFormatting;
  /** Returns the values that the program gets, or null if they are not certain. */
  read(bytes: Uint8Array): Variables | null;
}

const FORMATS: Readonly<Record<EnvFormatName, EnvFormat>> = {
  systemd: { write: formatEnvironmentFile, read: readSystemdFile },
  compose: {
    write: (vars) => formatUnless(findEnvironmentProblems(vars), composeEnvText(vars)),
    read: (bytes) => readLines(bytes, readComposeValue),
  },
  raw: {
    write: (vars) =>
      formatUnless(
        [...findEnvironmentProblems(vars), ...[...vars].flatMap(([name, value]) => rawProblem(name, value) ?? [])],
        [...vars].map(([name, value]) => `${name}=${value}\n`).join(""),
      ),
    read: (bytes) => readLines(bytes, (value) => value),
  },
};

export function envFormatOf({ format = "systemd" }: { readonly format?: EnvFormatName | undefined }): EnvFormat {
  return FORMATS[format];
}

function formatUnless(problems: readonly EnvironmentProblem[], text: string): EnvironmentFormatting {
  return problems.length > 0 ? { kind: "problems", problems } : { kind: "formatted", text };
}

/** Docker and Podman refuse a file with a longer line. */
const MAX_RAW_LINE_BYTES = 65_535;

function rawProblem(name: string, value: string): EnvironmentProblem | null {
  const hint = "Encode the value, for example as base64, or put it into a file resource.";
  if (/\n|\r$/.test(value))
    return { code: "line-break", name, message: "format: raw cannot hold a value with a line break", hint };
  if (new TextEncoder().encode(`${name}=${value}`).length <= MAX_RAW_LINE_BYTES) return null;
  return { code: "too-long", name, message: `format: raw holds at most ${MAX_RAW_LINE_BYTES} bytes in a line`, hint };
}

function readSystemdFile(bytes: Uint8Array): Variables | null {
  const reading = parseEnvironmentFile(bytes);
  // Syntax that another systemd version or a shell might read differently also counts as malformed.
  if (reading.kind === "refused" || reading.oddities.length > 0) return null;
  return new Map(reading.entries.map(({ name, value }) => [name, value]));
}

/** Reads a file that has only comments, empty lines, and one `NAME=value` for each variable. */
function readLines(bytes: Uint8Array, readValue: (written: string) => string | null): Variables | null {
  const text = decodeUtf8(bytes);
  if (text === undefined || text.includes("\0")) return null;

  const vars = new Map<string, string>();
  for (const line of text.split(/\r?\n/).filter((written) => !/^[ \t]*(#|$)/.test(written))) {
    const [, name = "", written = ""] = /^([^=]*)=(.*)$/s.exec(line) ?? [];
    const value = readValue(written);
    if (!ENVIRONMENT_NAME.test(name) || vars.has(name) || value === null) return null;
    vars.set(name, value);
  }
  return vars;
}

const COMPOSE_ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", '"': '"', "\\": "\\", $: "$" };

/** Returns null for a value that Compose would interpolate, or that has a comment or an unusual escape. */
function readComposeValue(written: string): string | null {
  if (/^[^\s'"$#\\]*$/.test(written)) return written;
  if (/^'[^'\\\r]*'$/.test(written)) return written.slice(1, -1);
  if (!/^".*"$/s.test(written)) return null;
  const inner = written.slice(1, -1);
  if (/["\\$\r]/.test(inner.replace(/\\[nr"\\$]/g, ""))) return null;
  return inner.replace(/\\(.)/g, (_escape, character: string) => COMPOSE_ESCAPES[character] ?? "");
}
