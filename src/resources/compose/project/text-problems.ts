import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { findEnvironmentProblems } from "../../../kit/environment-file/environment-file-format.ts";
import { decodePlainText } from "../../../kit/text.ts";
import { codePointName, MAX_YAML_SIZE } from "../../../kit/yaml-text.ts";
import type { ResourceProblem } from "../../contract.ts";
import { inlineSecretProblems } from "../../key-problems.ts";
import type { FileProblem } from "./compose-value.ts";
import type { StackFile } from "./stack-files.ts";

/** Compose's YAML ends a line at each of these, and so would read keys that look like part of a comment. */
const YAML_LINE_BREAK = /\r(?!\n)|[\u0085\u2028\u2029]/;
const LONE_CARRIAGE_RETURN = /\r(?!\n)/;
const ASSIGNMENT = /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:][ \t]*(?:"([^"]*)"|'([^']*)'|([^\n]*))/gm;

export function composeTextProblems(file: StackFile): readonly ResourceProblem[] {
  return textProblems(file, YAML_LINE_BREAK);
}

/** Checks a file under `env_file` or `label_file`. */
export function variableFileProblems(file: StackFile): readonly ResourceProblem[] {
  const problems = textProblems(file, LONE_CARRIAGE_RETURN);
  if (problems.length > 0) return problems;

  const text = new TextDecoder().decode(file.content.bytes());
  return [...text.matchAll(ASSIGNMENT)].flatMap(({ 1: name = "", 2: double, 3: single, 4: bare = "", index }) =>
    // Compose allows more names than systemd does, so only the size is checked, under a name of the same length.
    findEnvironmentProblems(new Map([[name.replace(/./g, "_"), double ?? single ?? bare]]))
      .filter(({ code }) => code === "too-long")
      .map(({ message, hint }) =>
        problemAt(file, text.slice(0, index), {
          code: "invalid-value",
          about: name,
          message: `${name}: ${message}`,
          hint,
        }),
      ),
  );
}

export const SOPS_VALUE = /ENC\[AES256_GCM,data:/;
const SOPS_FILE: FileProblem = {
  code: "compose-unsupported",
  message: "the file is encrypted with sops, so the container would get the ciphertext",
  hint: "Store its values as secrets, and put references here; see rollcall manual secrets. Nothing has leaked.",
};

/** Refuses an `env_file` of sops, and warns about the values of any other that would be refused under `env`. */
export function plainSecretProblems(file: StackFile): readonly ResourceProblem[] {
  if (textProblems(file, LONE_CARRIAGE_RETURN).length > 0) return [];

  const text = new TextDecoder().decode(file.content.bytes());
  if (SOPS_VALUE.test(text)) return [problemAt(file, text.slice(0, text.search(SOPS_VALUE)), SOPS_FILE)];

  return [...text.matchAll(ASSIGNMENT)].flatMap(({ 1: name = "", 2: double, 3: single, 4: bare = "", index }) => {
    const value = double ?? single ?? bare.trim();
    if (single === undefined && /^\$\{?\w+/.test(value)) return [];

    const hint = `Write ${name}=\${${name}} here and a secret_ref under the stack's env, and rotate the secret: it is in the git history now.`;
    const place = placeAfter(file, text.slice(0, index));
    return inlineSecretProblems("", { [name]: value }).map((problem) => ({
      ...problem,
      severity: "warning" as const,
      key: "",
      hint,
      place,
    }));
  });
}

function textProblems(file: StackFile, lineBreak: RegExp): readonly ResourceProblem[] {
  const { content } = file;
  if (content.size > MAX_YAML_SIZE) {
    const message = `the file has ${content.size} bytes; the limit is ${MAX_YAML_SIZE}`;
    const hint = "Split it, or move large content into a file that the service mounts.";
    return [{ code: "file-too-large", severity: "error", key: "", message, hint, place: placeAfter(file, "") }];
  }

  const text = decodePlainText(content.bytes());
  if (text === undefined)
    return [
      problemAt(file, "", { code: "invalid-utf8", message: "the file is not UTF-8 text", hint: "Save it as UTF-8." }),
    ];

  const at = text.search(lineBreak);
  if (at === -1) return [];

  const character = text[at] === "\r" ? "a CR without LF" : codePointName(text.charCodeAt(at));
  const message = `the file has ${character}, which only some programs read as the end of a line`;
  const hint = "Save it with LF line ends.";
  const occurrences = text.split(lineBreak).length - 1;
  return [problemAt(file, text.slice(0, at), { code: "carriage-return", message, hint, occurrences })];
}

function problemAt(file: StackFile, before: string, problem: FileProblem): ResourceProblem {
  return { ...problem, ...ERROR_IF_NEW, key: "", place: placeAfter(file, before) };
}

function placeAfter({ file }: StackFile, before: string): NonNullable<ResourceProblem["place"]> {
  return { file, line: before.split("\n").length, column: before.length - before.lastIndexOf("\n") };
}
