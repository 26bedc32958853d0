import * as z from "zod";
import { sha256Hex } from "../../kit/digest.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { NodeEffect } from "../../model/node/node-effect.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { SecretTextQuestion } from "../../model/node/node-question.ts";
import { boolean } from "../../model/scalar.ts";
import { byteContent } from "../../model/text-content.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { latin1Bytes, latin1Of, quote, textOf } from "../../shell/text.ts";
import { presence } from "../common-keys.ts";
import type { CompareContext, Declared, Finding, Problem, ResourceRecord, ResourceType } from "../contract.ts";
import { drifted } from "../drift-finding.ts";
import { exclusiveKeys } from "../key-problems.ts";
import { notRegular } from "../paths/path-comparison.ts";
import {
  DIRECTORY_IN_THE_WAY,
  EXISTS_REASON,
  FILE_MISSING,
  MISSING_REASON,
  NOT_OBSERVED,
  PATH_OBSTACLES,
} from "../paths/path-docs.ts";
import { pathProblems } from "../paths/path-problems.ts";
import { observePath, pathQuestions } from "../paths/regular-file.ts";
import { onSafePath } from "../paths/unsafe-path.ts";
import type { ReasonDoc, VerbDoc } from "../resource-docs.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { validateCandidate, validationRuns } from "../validate-key.ts";

/** What `line` and `block` share: they change part of a file and leave every other byte alone. */
export interface EditRecord extends ResourceRecord {
  readonly path: string;
  readonly after?: string | undefined;
  readonly before?: string | undefined;
  readonly create: boolean;
  readonly validate?: string | undefined;
  readonly state: "present" | "absent";
}

/** Replaces `count` lines from `start` on. */
export interface Splice {
  readonly start: number;
  readonly count: number;
  readonly lines: readonly string[];
}

/** Splices in ascending order, none if the file is as declared; or why the place is not clear. */
export type Edit = readonly Splice[] | { readonly reason: string; readonly at: readonly number[] };

export const linePattern = z
  .string()
  .min(1)
  .max(1000)
  .superRefine((pattern, context) => {
    if (/\[:[a-z]+:\]|(?<!\\)\\[AZz]/.test(pattern))
      context.addIssue({
        code: "custom",
        message: "must be a JavaScript regular expression: write \\s for [[:space:]], ^ for \\A and $ for \\Z",
      });
    try {
      compile(pattern);
    } catch (cause) {
      context.addIssue({ code: "custom", message: `must be a regular expression: ${(cause as Error).message}` });
    }
  });

function compile(pattern: string): RegExp {
  return pattern.startsWith("(?i)") ? new RegExp(pattern.slice(4), "i") : new RegExp(pattern);
}

export function matchingLines(lines: readonly string[], pattern: string): number[] {
  const expression = compile(pattern);
  return lines.flatMap((line, index) => (expression.test(line) ? index : []));
}

export const editKeys = {
  after: linePattern
    .optional()
    .describe("New text goes after the last line that matches this expression. Without a match it is appended."),
  before: linePattern
    .optional()
    .describe("New text goes before the first line that matches this expression. Without a match it is appended."),
  create: boolean
    .prefault("false")
    .describe("true: create a missing file, owned by root with mode 0644, or 0600 for a secret."),
  validate: validateCandidate,
  state: presence,
};

export function insertion({ after, before }: EditRecord, file: readonly string[], lines: readonly string[]): Splice {
  const above = after === undefined ? undefined : matchingLines(file, after).at(-1);
  const below = before === undefined ? undefined : matchingLines(file, before)[0];
  return { start: above === undefined ? (below ?? file.length) : above + 1, count: 0, lines };
}

export function editProblems({ path, after, before }: EditRecord): readonly Problem[] {
  return [...pathProblems(path), ...exclusiveKeys({ after, before })];
}

/** Each line with its ending, as Latin-1 so that no byte is lost. */
function rawLines(path: string, facts: NodeFacts): string[] {
  const bytes = facts.texts.get(path) ?? new Uint8Array();
  return (
    Array.from(bytes, (byte) => String.fromCharCode(byte))
      .join("")
      .match(/[^\n]*\n|[^\n]+/g) ?? []
  );
}

export function fileLines(path: string, facts: NodeFacts): readonly string[] {
  return rawLines(path, facts).map((line) => textOf(line).replace(/\r?\n$/, ""));
}

function spliced(path: string, splices: readonly Splice[], facts: NodeFacts): FileContent {
  const raw = rawLines(path, facts);
  const ending = raw[0]?.endsWith("\r\n") ? "\r\n" : "\n";
  for (const { start, count, lines } of splices.toReversed())
    raw.splice(start, count, ...lines.map((line) => latin1Of(line) + ending));
  const ended = raw.map((line, index) => (line.endsWith("\n") || index === raw.length - 1 ? line : line + ending));
  return byteContent(latin1Bytes(ended.join("")));
}

/** The new content was computed from the old, so it must not overwrite what someone has written since. */
const expectContent = defineOperation<{ readonly path: string; readonly digests: readonly string[] }>(
  "expect-content",
  {
    shell: ({ path, digests }) => `rc_my_sum=none
[ ! -f ${quote(path)} ] || rc_my_sum=$(sha256sum <${quote(path)})
case \${rc_my_sum%% *} in ${digests.join(" | ")}) return 0 ;; esac
rc_fail content-mismatch ${quote(`${path} changed after it was read; apply again`)}`,
    simulate: () => null,
    inverse: () => [],
  },
);

const refuseEdit = defineOperation<{ readonly detail: string }>("refuse-edit", {
  shell: ({ detail }) => `rc_fail write-failed ${quote(detail)}`,
  simulate: (_node, { detail }) => ({ code: "write-failed", detail }),
  inverse: () => [],
});

type Hooks =
  | "query"
  | "questions"
  | "observe"
  | "compare"
  | "actions"
  | "runs"
  | "secretText"
  | "shownPath"
  | "shownContent"
  | "editsPath"
  | "readsEarlier";

/** The parts of a type that follow from how it edits a file's lines. */
export function fileEditor<R extends EditRecord>(
  edit: (resource: Declared<R>, lines: readonly string[]) => Edit,
): Required<Pick<ResourceType<R>, Hooks>> {
  const editOf = (resource: Declared<R>, facts: NodeFacts): Edit =>
    edit(resource, fileLines(resource.record.path, facts));
  return {
    query: "lstat and the content of each file, up to 256 KiB",
    editsPath: true,
    secretText: (resource) => secretText(resource, edit(resource, [])),
    readsEarlier: () => true,
    runs: validationRuns,
    shownPath: ({ path }) => path,
    shownContent: (resource, facts) => {
      const found = editOf(resource, facts);
      return spliced(resource.record.path, "reason" in found ? [] : found, facts);
    },
    questions: ({ path }) => ({ ...pathQuestions(path), texts: [path] }),
    observe: ({ record }, facts) => observePath(record.path, facts),
    compare: (resource, facts, context) =>
      onSafePath(
        resource.record.path,
        facts,
        context,
        compareEdit(resource.record, editOf(resource, facts), facts, context),
      ),
    actions: (resource, { verb }, facts) => singleAction(verb, editEffects(resource, editOf(resource, facts), facts)),
  };
}

/** Lines are cut where a secret begins. Nothing tells the further lines of a long secret from others, so then all are cut. */
function secretText({ record: { path }, content, shown }: Declared<EditRecord>, inEmptyFile: Edit): SecretTextQuestion {
  const expected = "reason" in inEmptyFile ? [] : inEmptyFile.flatMap(({ lines }) => lines);
  if (!content || !shown?.content) return { path, expected, prefixes: [] };
  const [filled = [], masked = []] = [content, shown.content].map((text) =>
    new TextDecoder().decode(text.bytes()).split("\n"),
  );
  const prefixes = masked.flatMap((line) => (line.includes("<secret ") ? line.slice(0, line.indexOf("<")) : []));
  return { path, expected, prefixes: filled.length === masked.length ? prefixes : [""] };
}

function compareEdit(
  { path, create, state }: EditRecord,
  edit: Edit,
  facts: NodeFacts,
  context: CompareContext,
): Finding | null {
  const found = facts.paths.get(path)?.found;
  if (found === undefined) return unsatisfiable("not-observed");
  if (found === null && state === "present" && !create && !context.earlierDrift) return unsatisfiable("file-missing");
  if (found !== null && !facts.texts.get(path)) return notRegular(found) ?? unsatisfiable("too-large");
  if ("reason" in edit)
    return unsatisfiable(edit.reason, ...edit.at.slice(0, 5).map((index) => `${path}:${index + 1}`));
  if (edit.length === 0) return null;
  return state === "absent"
    ? drifted("remove", ["exists"])
    : drifted("write", [edit[0]?.count === 0 ? "missing" : "content"]);
}

function editEffects({ record, marked }: Declared<EditRecord>, edit: Edit, facts: NodeFacts): readonly NodeEffect[] {
  const { path, create, validate } = record;
  if ("reason" in edit)
    return [refuseEdit({ detail: `${edit.reason} in ${path}, lines ${edit.at.map((at) => at + 1).join(", ")}` })];
  if (edit.length === 0) return [];
  const old = facts.texts.get(path) ?? null;
  if (old === null && !create)
    return [refuseEdit({ detail: `${path} does not exist; declare what creates it above, or set create: true` })];
  const content = spliced(path, edit, facts);
  const {
    mode = marked === undefined ? "0644" : "0600",
    owner = "root",
    group = "root",
    acl,
  } = facts.paths.get(path)?.found ?? {};
  return [
    expectContent({ path, digests: [old === null ? "none" : sha256Hex(old), content.sha256] }),
    {
      do: "write-file",
      path,
      content,
      mode,
      owner,
      group,
      ...(acl === undefined ? {} : { keepsAcl: true }),
      ...(validate === undefined ? {} : { validate }),
    },
  ];
}

export const EDIT_VERBS: readonly VerbDoc[] = [
  {
    verb: "write",
    does: "inserts or replaces it; the file is replaced atomically and keeps its owner and mode",
    params: {},
  },
  { verb: "remove", does: "deletes it from the file", params: {} },
];

export const EDIT_REASONS: readonly ReasonDoc[] = [
  MISSING_REASON,
  { codes: ["content"], severity: "drift", means: "the content differs" },
  EXISTS_REASON,
  FILE_MISSING,
  { codes: ["too-large"], severity: "error", means: "the file is larger than 256 KiB, or changed while it was read" },
  DIRECTORY_IN_THE_WAY,
  ...PATH_OBSTACLES,
  NOT_OBSERVED,
];
