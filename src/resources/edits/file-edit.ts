import * as z from "zod";
import { sha256Hex } from "../../kit/digest.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { SecretTextQuery } from "../../model/node/node-query.ts";
import { boolean } from "../../model/scalar.ts";
import { byteContent } from "../../model/text-content.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { latin1Bytes, latin1ToText, quote, textToLatin1 } from "../../shell/text.ts";
import { presenceSchema } from "../common-keys.ts";
import type {
  BoundResource,
  CompareContext,
  DeclaredResource,
  ResourceFinding,
  ResourceProblem,
  ResourceSpec,
} from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { exclusiveKeyProblems } from "../key-problems.ts";
import { declaredPath, isDeclaredPresent } from "../paths/declared-path.ts";
import { missingParentFinding, nonRegularFileFinding, pathExistsOnNode } from "../paths/path-comparison.ts";
import {
  EXISTS_REASON,
  FILE_MISSING,
  MISSING_REASON,
  NOT_OBSERVED,
  PATH_IS_DIRECTORY_REASON,
  PATH_OBSTACLES,
} from "../paths/path-docs.ts";
import { pathProblems } from "../paths/path-problems.ts";
import { observePath, pathQueries } from "../paths/regular-file.ts";
import { type IgnoredSetting, SSHD_REASON, sshdQueries, sshdSettingFinding } from "../paths/sshd-settings.ts";
import { rejectUnsafePath } from "../paths/unsafe-path.ts";
import type { ReasonDoc, ResourceVerbDoc } from "../resource-docs.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { validateKeySchema, validationRuns } from "../validate-key.ts";
import { linePattern, matchingLines, unlessPatternIsSlow } from "./line-pattern.ts";
import { narrowedMode, SECRET_MODE_REASONS, withSecretMode } from "./secret-mode.ts";
import { isMeantGlobally } from "./sshd-sections.ts";

/** The keys shared by `line` and `block`, which change part of a file and preserve the rest. */
export interface EditSpec extends ResourceSpec {
  readonly path: string;
  readonly after?: string | undefined;
  readonly before?: string | undefined;
  readonly occurrence?: "first" | "last" | undefined;
  readonly create: boolean;
  readonly validate?: string | undefined;
  readonly state: "present" | "absent";
}

/** A replacement of `count` lines, starting at the index `start`. */
export interface Splice {
  readonly start: number;
  readonly count: number;
  readonly lines: readonly string[];
}

/**
 * The splices to apply in ascending order (none if the file already matches), or the reason why the position is
 * ambiguous.
 */
export type LineEdit = readonly Splice[] | { readonly reason: string; readonly at: readonly number[] };

/**
 * The schema of `after` and `before`. It rejects Ansible's `BOF` and `EOF`, which would match no line and silently
 * append the text.
 */
const anchor = linePattern
  .refine((pattern) => pattern !== "BOF", 'must be a regular expression: for the top of the file, write before: "^"')
  .refine((pattern) => pattern !== "EOF", "must be a regular expression: for the end of the file, leave the key out");

export const editKeys = {
  after: anchor
    .optional()
    .describe(
      "New text goes after the last line that matches this expression. Without a match it is appended. Anchors only place new text: they do not limit `match`, and never move existing text.",
    ),
  before: anchor
    .optional()
    .describe(
      "New text goes before the first line that matches this expression, and with `^` always at the top. Without a match it is appended.",
    ),
  occurrence: z
    .enum(["first", "last"], { error: "must be first or last" })
    .optional()
    .describe("Which line to use when an expression matches several. Ansible uses the last."),
  create: boolean
    .prefault("false")
    .describe("true: create a missing file, owned by root with mode 0644, or 0600 for a secret."),
  validate: validateKeySchema,
  state: presenceSchema,
};

export function pickOccurrence(indexes: readonly number[], which: "first" | "last"): number | undefined {
  return indexes.at(which === "first" ? 0 : -1);
}

export function insertionSplice(spec: EditSpec, file: readonly string[], lines: readonly string[]): Splice {
  const { after, before, occurrence = after === undefined ? "first" : "last" } = spec;
  if (before === "^") return { start: 0, count: 0, lines };
  const pattern = after ?? before;
  const at = pattern === undefined ? undefined : pickOccurrence(matchingLines(file, pattern), occurrence);
  if (at === undefined) return { start: file.length, count: 0, lines };
  const [first, last] = enclosingBlock(file, at) ?? [at, at];
  return { start: after === undefined ? first : last + 1, count: 0, lines };
}

/**
 * Returns the range of the managed block around a line, or null. Text inserted there would be deleted by the block's
 * next apply.
 */
function enclosingBlock(file: readonly string[], at: number): readonly [number, number] | null {
  const first = file.findLastIndex((line, index) => index <= at && /\bBEGIN (rollcall|ANSIBLE MANAGED)\b/.test(line));
  const begin = file[first];
  const last = begin === undefined ? -1 : file.indexOf(begin.replace("BEGIN", "END"), first);
  return last < at ? null : [first, last];
}

export function fileEditProblems({ path, after, before }: EditSpec): readonly ResourceProblem[] {
  return [...pathProblems(path), ...exclusiveKeyProblems({ after, before })];
}

interface TextFile {
  /** The file's byte order mark, if any, which is preserved but is not part of the first line. */
  readonly mark: string;
  /** The lines with their line endings, decoded as Latin-1 so that no byte is lost. */
  readonly raw: readonly string[];
  readonly lines: readonly string[];
}

const BYTE_ORDER_MARK = "\xef\xbb\xbf";

/** Caches parsed files, because roles often edit dozens of lines in one file. */
const parsedFiles = new WeakMap<Uint8Array, TextFile>();

function textFile(path: string, facts: NodeFacts): TextFile {
  const bytes = facts.texts.get(path) ?? new Uint8Array();
  const cached = parsedFiles.get(bytes);
  if (cached !== undefined) return cached;
  const text = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  const mark = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : "";
  const raw = text.slice(mark.length).match(/[^\n]*\n|[^\n]+/g) ?? [];
  const file = { mark, raw, lines: raw.map((line) => latin1ToText(line).replace(/\r?\n$/, "")) };
  parsedFiles.set(bytes, file);
  return file;
}

export function fileLines(path: string, facts: NodeFacts): readonly string[] {
  return textFile(path, facts).lines;
}

function spliced(path: string, splices: readonly Splice[], facts: NodeFacts): FileContent {
  const file = textFile(path, facts);
  const raw = [...file.raw];
  const ending = raw[0]?.endsWith("\r\n") ? "\r\n" : "\n";
  for (const { start, count, lines } of splices.toReversed())
    raw.splice(start, count, ...lines.map((line) => textToLatin1(line) + ending));
  const ended = raw.map((line, index) => (line.endsWith("\n") || index === raw.length - 1 ? line : line + ending));
  return byteContent(latin1Bytes(file.mark + ended.join("")));
}

/** Fails if a file has changed since it was read, because the edit was computed from the old content. */
const expectContent = defineOperation<{ readonly path: string; readonly digests: readonly string[] }>(
  "expect-content",
  {
    shell: ({ path, digests }) => `rc_my_sum=none
[ ! -f ${quote(path)} ] || rc_my_sum=$(sha256sum <${quote(path)})
case \${rc_my_sum%% *} in ${digests.join(" | ")}) return 0 ;; esac
rc_fail content-mismatch ${quote(`${path} changed after it was read; apply again`)}`,
    simulate: () => null,
    inverse: () => [],
    flush: "itself",
  },
);

const refuseEdit = defineOperation<{ readonly detail: string }>("refuse-edit", {
  shell: ({ detail }) => `rc_fail write-failed ${quote(detail)}`,
  simulate: (_node, { detail }) => ({ code: "write-failed", detail }),
  inverse: () => [],
});

type Hooks = "query" | "queries" | "observe" | "compare" | "actions" | "scripts" | "diff" | "writes" | "edits" | "file";

/** Builds the hooks of a resource type that edits lines in a file, given the function that computes the edit. */
export function fileEditor<R extends EditSpec>(
  edit: (resource: DeclaredResource<R>, lines: readonly string[]) => LineEdit,
  displaces: (spec: R) => ((line: string) => boolean) | null = () => null,
): Required<Pick<ResourceType<R>, Hooks>> {
  const editOf = (resource: DeclaredResource<R>, facts: NodeFacts): LineEdit =>
    facts.texts.get(resource.spec.path)?.includes(0)
      ? { reason: "not-text", at: [] }
      : unlessPatternIsSlow(() => edit(resource, fileLines(resource.spec.path, facts)), {
          reason: "slow-pattern",
          at: [],
        });
  return {
    query: "lstat and the content of each file, up to 256 KiB",
    writes: (resource) => [
      {
        path: resource.spec.path,
        effect: { kind: "lines", lines: insertedLines(edit(resource, [])), notes: describePlacement(resource.spec) },
      },
    ],
    edits: {
      lines: (resource) => ({ wanted: insertedLines(edit(resource, [])), displaces: displaces(resource.spec) }),
      removed: (resource, lines) => {
        const splices = unlessPatternIsSlow<LineEdit>(() => edit(resource, lines), []);
        return "reason" in splices ? lines : splices.flatMap(({ start, count }) => lines.slice(start, start + count));
      },
    },
    queries: ({ path }) => ({ ...pathQueries(path), texts: [path], probes: sshdQueries(path) }),
    observe: ({ spec }, facts) => observePath(spec.path, facts),
    compare(resource, facts, context) {
      const { path } = resource.spec;
      const splices = editOf(resource, facts);
      const file = {
        found: facts.paths.get(path)?.found ?? null,
        isInPlace: () => !("reason" in splices) && splices.every(({ count }) => count > 0),
      };

      const isOwn = (setting: IgnoredSetting): boolean =>
        isMeantGlobally(setting, resource, insertedLines(edit(resource, [])), fileLines(path, facts), context);
      const finding =
        compareEdit(resource.spec, splices, facts, context) ?? sshdSettingFinding(resource, facts, context, isOwn);
      return rejectUnsafePath(path, facts, context, withSecretMode(finding, resource, file, context));
    },
    actions: (resource, finding, facts) =>
      singleAction(finding.verb, editOperations(resource, editOf(resource, facts), finding, facts)),
    file: { path: ({ path }) => path },
    diff: {
      secretText: (resource) => secretText(resource, edit(resource, [])),
      path: ({ path }) => path,
      content: (resource, facts) => {
        const found = editOf(resource, facts);
        return spliced(resource.spec.path, "reason" in found ? [] : found, facts);
      },
    },
    scripts: { runs: validationRuns },
  };
}

/** Says which existing lines an edit replaces or removes, and where new ones go. */
function describePlacement(spec: EditSpec & Partial<Record<"line" | "match" | "name", string | undefined>>): string[] {
  const { state, line, match, name, after, before, occurrence } = spec;
  const verb = state === "absent" ? "removes" : "replaces";
  return [
    ...(state === "absent" && line !== undefined ? [`removes the line ${line}`] : []),
    ...(state === "absent" && name !== undefined ? [`removes the block ${name}`] : []),
    ...(match === undefined ? [] : [`${verb} what matches ${match}`]),
    ...Object.entries({ after, before, occurrence }).flatMap(([key, value]) => (value ? `${key}: ${value}` : [])),
  ];
}

function insertedLines(edit: LineEdit): readonly string[] {
  return "reason" in edit ? [] : edit.flatMap(({ lines }) => lines);
}

/**
 * Returns a query that truncates lines where a secret begins. If a secret spans several lines, all lines are truncated,
 * because its continuation lines cannot be recognized.
 */
function secretText(
  { spec: { path }, content, shown }: BoundResource<EditSpec>,
  inEmptyFile: LineEdit,
): SecretTextQuery {
  const expected = insertedLines(inEmptyFile);
  if (!content || !shown?.content) return { path, expected, prefixes: [] };
  const [filled = [], masked = []] = [content, shown.content].map((text) =>
    new TextDecoder().decode(text.bytes()).split("\n"),
  );
  const prefixes = masked.flatMap((line) => (line.includes("<secret ") ? line.slice(0, line.indexOf("<")) : []));
  return { path, expected, prefixes: filled.length === masked.length ? prefixes : [""] };
}

function compareEdit(
  { path, create, state }: EditSpec,
  edit: LineEdit,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const found = facts.paths.get(path)?.found;
  if (found === undefined) return unsatisfiableFinding("not-observed");
  if (found === null && state === "present" && !create && !context.earlierDrift)
    return unsatisfiableFinding("file-missing");

  const isBlocked = "reason" in edit || (found !== null && !facts.texts.get(path));
  if (isBlocked && followsRemoval(path, context))
    return state === "absent" ? driftFinding("remove", ["exists"]) : driftFinding("write", ["content"]);
  if (found !== null && !facts.texts.get(path))
    return nonRegularFileFinding(found) ?? unsatisfiableFinding("too-large");
  if ("reason" in edit)
    return unsatisfiableFinding(edit.reason, ...edit.at.slice(0, 5).map((index) => `${path}:${index + 1}`));
  if (edit.length === 0) return null;

  const obstacle = found === null ? missingParentFinding(path, facts, context) : null;
  if (obstacle !== null) return obstacle;

  return state === "absent"
    ? driftFinding("remove", ["exists"])
    : driftFinding("write", [edit[0]?.count === 0 ? "missing" : "content"]);
}

/**
 * Returns whether an earlier resource removes something at this path. That may clear an obstacle, so the edit is
 * decided at apply time.
 */
function followsRemoval(path: string, { siblings, changingIds }: CompareContext): boolean {
  return siblings.some(
    (resource) => changingIds.has(resource.spec.id) && declaredPath(resource) === path && !isDeclaredPresent(resource),
  );
}

function editOperations(
  { spec }: DeclaredResource<EditSpec>,
  edit: LineEdit,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const { path, create, validate } = spec;
  if ("reason" in edit)
    return [refuseEdit({ detail: [`${edit.reason} in ${path}`, ...edit.at.map((at) => `line ${at + 1}`)].join(", ") })];
  if (edit.length === 0) return [];

  const old = facts.texts.get(path) ?? null;
  if (old === null && pathExistsOnNode(path, facts))
    return [refuseEdit({ detail: `${path} is too large, or not a regular file` })];
  if (old === null && !create)
    return [refuseEdit({ detail: `${path} does not exist; declare what creates it above, or set create: true` })];

  const content = spliced(path, edit, facts);
  const { mode = "0644", owner = "root", group = "root", acl } = facts.paths.get(path)?.found ?? {};
  return [
    expectContent({ path, digests: [old === null ? "none" : sha256Hex(old), content.sha256] }),
    {
      do: "write-file",
      path,
      content,
      mode: narrowedMode(mode, finding),
      owner,
      group,
      ...(edit.every(({ count }) => count === 0) ? { onlyAdds: true } : {}),
      ...(acl === undefined ? {} : { keepsAcl: true }),
      ...(validate === undefined ? {} : { validate }),
    },
  ];
}

export const EDIT_VERBS: readonly ResourceVerbDoc[] = [
  {
    verb: "write",
    does: "inserts or replaces it; the file is replaced atomically and keeps its owner, mode, line endings and all other bytes; new text is UTF-8",
    params: { mode: "for a secret: the file keeps only the read permissions of this mode" },
  },
  { verb: "remove", does: "deletes it from the file", params: {} },
];

export const EDIT_REASONS: readonly ReasonDoc[] = [
  MISSING_REASON,
  { codes: ["content"], severity: "drift", means: "the content differs" },
  EXISTS_REASON,
  FILE_MISSING,
  { codes: ["too-large"], severity: "error", means: "the file is larger than 256 KiB, or changed while it was read" },
  { codes: ["not-text"], severity: "error", means: "the file is binary or UTF-16; manage all of it as a `file`" },
  {
    codes: ["slow-pattern"],
    severity: "error",
    means:
      "an expression takes more than a second on this file; avoid a repetition inside a repetition, as in `(\\w+\\s?)+`",
  },
  ...SECRET_MODE_REASONS,
  SSHD_REASON,
  PATH_IS_DIRECTORY_REASON,
  { codes: ["link-in-the-way"], severity: "error", means: "the path is a link; name the file that it points to" },
  ...PATH_OBSTACLES.filter(({ codes }) => !codes.includes("link-in-the-way")),
  NOT_OBSERVED,
];
