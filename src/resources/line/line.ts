import * as z from "zod";
import { absolutePath } from "../../model/scalar.ts";
import { assumeFile } from "../../simulation/assumptions.ts";
import { containsSecret } from "../../templates/jinja/secret-marks.ts";
import { commonKeys, withDefaultId } from "../common-keys.ts";
import type { DeclaredResource } from "../contract.ts";
import type { LineEdit } from "../edits/file-edit.ts";
import {
  EDIT_REASONS,
  EDIT_VERBS,
  editKeys,
  fileEditor,
  fileEditProblems,
  fileLines,
  insertionSplice,
  pickOccurrence,
} from "../edits/file-edit.ts";
import { fstabProblems } from "../edits/fstab-problems.ts";
import { linePattern, matchesAnyLine, matchingLines } from "../edits/line-pattern.ts";
import { haveSameValuesExcept, requiredWhenPresent } from "../key-problems.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { ResourceType } from "../resource-type.ts";

const schema = z
  .strictObject({
    type: z.literal("line"),
    ...commonKeys,
    path: absolutePath.describe("Absolute path of the file."),
    line: z
      .string()
      .max(4000)
      .regex(/^[^\0\r\n]+\n?$/, "must be one line; use a block for several")
      .overwrite((text) => text.replace(/\n$/, ""))
      .optional()
      .describe("The whole line. Give it a `match` if its text may change later, or the old line stays in the file."),
    match: linePattern
      .optional()
      .describe(
        "A JavaScript regular expression for the one line to replace; a leading `(?i)` ignores case. With `state: absent`, all matching lines are deleted; if `line` and `occurrence` are given too, only that line is.",
      ),
    ...editKeys,
  })
  .transform(withDefaultId);

type LineSpec = z.output<typeof schema>;

const SECRET_NEEDS_MATCH = resourceError(
  "missing-key",
  "line",
  "a line with a secret needs match, or the old value would stay in the file after a rotation",
  "add match: with the part before the secret, or use a block",
);

export const line: ResourceType<LineSpec> = {
  type: "line",
  summary: "One line in a file that a package or someone else owns.",
  docs: {
    requiredUnlessAbsent: ["line"],
    example: '- type: line\n  path: /etc/ssh/sshd_config\n  match: "^#?X11Forwarding "\n  line: X11Forwarding no',
    verbs: EDIT_VERBS,
    reasons: [
      ...EDIT_REASONS,
      {
        codes: ["ambiguous-match"],
        severity: "error",
        means: "`match` fits the listed lines; make it more specific, or set `occurrence`",
      },
    ],
  },
  schema,
  state: ({ state }) => state,
  problems: ({ spec }) => [
    ...fileEditProblems(spec),
    ...fstabProblems(spec, "line", spec.line),
    ...(spec.state === "present" && spec.match === undefined && containsSecret(spec.line ?? "")
      ? [SECRET_NEEDS_MATCH]
      : []),
    ...requiredWhenPresent(spec.match === undefined ? { ...spec, state: "present" } : spec, "line"),
  ],
  assets: ({ path, match, line: text }) =>
    [match, text].flatMap((part, index) =>
      part === undefined ? [] : `${index === 0 ? "match" : "line"}:${path} ${part}`,
    ),
  agrees: (one, other) => one.line === other.line && haveSameValuesExcept(one, other, "create", "after", "before"),
  stands: (resource, facts) => locate(resource, fileLines(resource.spec.path, facts)).length > 0,
  removal: ({ path, line: text = "", match, occurrence, state }) => {
    if (state === "absent") return null;
    // A line with a secret is not stored, so only its pattern can find it again.
    const exact = containsSecret(text) ? {} : { line: text, ...(occurrence && { occurrence }) };
    return { path, ...exact, ...(match === undefined ? {} : { match }), state: "absent" };
  },
  ...fileEditor(edit, displaces),
  content: { inline: ({ line }) => line },
  simulation: {
    seed: (node, { path, match, line: text }, isLeaving) =>
      assumeFile(node, path, isLeaving ? `${match === undefined ? text : placeholderLine(match)}\n` : ""),
  },
};

/** Returns a placeholder for the lines that match a pattern, because a plan does not know the file's content. */
function placeholderLine(match: string): string {
  return `(every line that matches ${match})`;
}

/**
 * Returns a predicate for the lines that this resource would replace or delete, or null if there are none or they
 * depend on the order in the file.
 */
function displaces({ line: text, match, occurrence, state }: LineSpec): ((line: string) => boolean) | null {
  const isMatch = (other: string): boolean => match !== undefined && matchesAnyLine([other], match);
  if (state === "absent" && occurrence !== undefined && text !== undefined) return (other) => other === text;
  if (state === "absent") return (other) => other === text || isMatch(other);
  return match === undefined || occurrence !== undefined ? null : (other) => other !== text && isMatch(other);
}

function wantedLine({ spec, content }: DeclaredResource<LineSpec>): string | undefined {
  return content === null ? spec.line : new TextDecoder().decode(content.bytes());
}

function locate(resource: DeclaredResource<LineSpec>, lines: readonly string[]): readonly number[] {
  const { match, occurrence, state } = resource.spec;
  const matching = match === undefined ? [] : matchingLines(lines, match);
  const texts = [wantedLine(resource), ...(match === undefined ? [] : [placeholderLine(match)])];
  const equal = lines.flatMap((line, index) => (texts.includes(line) ? index : []));
  const all = [...new Set([...matching, ...equal])].sort((a, b) => a - b);
  if (state === "absent") return occurrence !== undefined && resource.spec.line !== undefined ? equal : all;
  // The declared line is a candidate even if `match` does not fit it. Otherwise each apply would replace one more line.
  if (occurrence !== undefined) return all.filter((index) => index === pickOccurrence(all, occurrence));
  return matching.length > 0 ? matching : equal;
}

function edit(resource: DeclaredResource<LineSpec>, lines: readonly string[]): LineEdit {
  const at = locate(resource, lines);
  if (resource.spec.state === "absent") return at.map((start) => ({ start, count: 1, lines: [] }));
  const wanted = wantedLine(resource) ?? "";
  const [start] = at;
  if (start === undefined) return [insertionSplice(resource.spec, lines, [wanted])];
  if (at.every((index) => lines[index] === wanted)) return [];
  return at.length > 1 ? { reason: "ambiguous-match", at } : [{ start, count: 1, lines: [wanted] }];
}
