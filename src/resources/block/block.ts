import * as z from "zod";
import { absolutePath } from "../../model/scalar.ts";
import { assumeFile } from "../../simulation/assumptions.ts";
import { commonKeys, singleLineSchema, withDefaultId } from "../common-keys.ts";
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
} from "../edits/file-edit.ts";
import { fstabProblems } from "../edits/fstab-problems.ts";
import { requiredWhenPresent } from "../key-problems.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { ResourceType } from "../resource-type.ts";

const schema = z
  .strictObject({
    type: z.literal("block"),
    ...commonKeys,
    path: absolutePath.describe("Absolute path of the file."),
    name: singleLineSchema.max(200).describe("Identifies the block in its file."),
    content: z
      .string()
      .optional()
      .describe("The lines between the markers. They are Jinja, unless `template` is false."),
    marker: singleLineSchema
      .regex(/\{mark\}/, "must contain {mark}")
      .optional()
      .describe("The marker lines, where `{mark}` becomes BEGIN and END. Default: `# {mark} rollcall NAME`."),
    ...editKeys,
  })
  .transform(withDefaultId);

type BlockSpec = z.output<typeof schema>;

export const block: ResourceType<BlockSpec> = {
  type: "block",
  summary: "Several lines between two markers, in a file that a package or someone else owns.",
  docs: {
    requiredUnlessAbsent: ["content"],
    example:
      "- type: block\n  path: /etc/hosts\n  name: databases\n  content: |\n    192.0.2.10 db-01\n    192.0.2.11 db-02",
    verbs: EDIT_VERBS,
    reasons: [
      ...EDIT_REASONS,
      {
        codes: ["broken-markers"],
        severity: "error",
        means: "a marker is missing, repeated or out of order, so the block's extent is unknown; fix the listed lines",
      },
    ],
  },
  schema,
  state: ({ state }) => state,
  problems: ({ spec }) => [
    ...fileEditProblems(spec),
    ...fstabProblems(spec, "content", spec.content),
    ...requiredWhenPresent(spec, "content"),
    ...markers(spec)
      .filter((marker) => spec.content?.split(/\r?\n/).includes(marker))
      .map(() =>
        resourceError("invalid-value", "content", "the content contains the block's own marker", "remove that line"),
      ),
  ],
  assets: (spec) => [`block:${spec.path} ${markers(spec)[0].trim()}`],
  stands: ({ spec }, facts) => fileLines(spec.path, facts).some((line) => line.trim() === markers(spec)[0].trim()),
  removal: ({ path, name, marker, state }) =>
    state === "absent" ? null : { path, name, ...(marker === undefined ? {} : { marker }), state: "absent" },
  ...fileEditor(edit),
  content: { inline: ({ content }) => content },
  simulation: {
    seed: (node, spec, isLeaving) => assumeFile(node, spec.path, isLeaving ? `${markers(spec).join("\n…\n")}\n` : ""),
  },
};

function markers({ name, marker = `# {mark} rollcall ${name}` }: BlockSpec): readonly [string, string] {
  return [marker.replaceAll("{mark}", "BEGIN"), marker.replaceAll("{mark}", "END")];
}

function edit({ spec, content }: DeclaredResource<BlockSpec>, lines: readonly string[]): LineEdit {
  const [begin, end] = markers(spec);
  const text = new TextDecoder().decode(content?.bytes() ?? new Uint8Array());
  const body = text === "" ? [] : text.replace(/\r?\n$/, "").split(/\r?\n/);
  const wanted = spec.state === "absent" ? [] : [begin, ...body, end];

  // An editor or formatter may have indented the markers, which must not produce a second block.
  const isMarker = (index: number, marker: string): boolean => lines[index]?.trim() === marker.trim();
  const at = [...lines.keys()].filter((index) => isMarker(index, begin) || isMarker(index, end));
  const [start, last = -1] = at;
  if (start === undefined) return wanted.length === 0 ? [] : [insertionSplice(spec, lines, wanted)];
  if (at.length !== 2 || !isMarker(start, begin) || !isMarker(last, end)) return { reason: "broken-markers", at };

  const isSame = lines.slice(start, last + 1).join("\n") === wanted.join("\n");
  return isSame ? [] : [{ start, count: last + 1 - start, lines: wanted }];
}
