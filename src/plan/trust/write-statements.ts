import { sha256Hex } from "../../kit/digest.ts";
import type { FileTrustCode } from "../../model/document/trust-change.ts";
import { firstBytesOf } from "../../model/file-content.ts";
import type { PathEffect, PathWrite } from "../../resources/path-write.ts";
import { contentStatements, lineStatements, type Statement, statement } from "./file-statements.ts";

/** Describes a write to a trust path, one statement for each thing that a reviewer must know. `by` names the resource. */
export function writeStatements(write: PathWrite, code: FileTrustCode, by: string): readonly Statement[] {
  return [...attributeStatements(write), ...effectStatements(write.effect, code, by)];
}

function attributeStatements({ mode, owner, group, preserve }: PathWrite): readonly Statement[] {
  const parts = Object.entries({ mode, owner, group }).flatMap(([key, value]) => (value ? `${key} ${value}` : []));
  const kept = preserve === undefined ? "" : `; if it exists, it keeps its ${preserve.join(", ")}`;
  return parts.length === 0 ? [] : [statement(`(${parts.join(", ")}${kept})`)];
}

/** Matches the attributes that let only root write. A new file with them needs no mention of its attributes. */
export const ORDINARY_ATTRIBUTES = /^\(mode 0[0-7][0145]{2}, owner root, group root\)$/;

function effectStatements(effect: PathEffect, code: FileTrustCode, by: string): readonly Statement[] {
  switch (effect.kind) {
    case "content": {
      const statements = contentStatements(effect.content, code);
      return statements.length === 0 ? [statement("(no entries)")] : statements;
    }
    case "lines":
      return [...lineStatements(effect.lines, code), ...effect.notes.map((note) => statement(`(${note})`))];
    case "link":
      return [statement(`(a link to ${effect.target})`)];
    case "directory":
      return [statement(`(${describeDirectory(effect)})`)];
    case "fetched": {
      const what = effect.isTree ? "files, which may grant access," : "content";
      return [statement(`(unknown ${what} from ${effect.source})`)];
    }
    case "script":
      return [
        statement(`(named by the commands of ${by}, which may change it)`, sha256Hex(effect.script)),
        ...effect.payload.flatMap((file) => payloadStatements(file, code)),
      ];
    case "absent":
      return [statement("(removed)")];
    case "attributes":
    case "home":
      return [];
  }
}

function describeDirectory({ purges, recurses, fileMode }: Extract<PathEffect, { kind: "directory" }>): string {
  return [
    "a directory",
    ...(recurses ? ["its attributes apply to everything in it"] : []),
    ...(fileMode === undefined ? [] : [`its files get mode ${fileMode}`]),
    ...(purges ? ["undeclared files in it are removed"] : []),
  ].join("; ");
}

/** A payload may hold anything, such as a release, so only small text files and keys are spelled out. */
const MAX_PAYLOAD_BYTES = 8 * 1024;

function payloadStatements(
  { name, content }: Extract<PathEffect, { kind: "script" }>["payload"][number],
  code: FileTrustCode,
): readonly Statement[] {
  const isReadable = code === "package-source" || !firstBytesOf(content, MAX_PAYLOAD_BYTES).includes(0);
  if (content.size > MAX_PAYLOAD_BYTES || !isReadable)
    return [statement(`(payload/${name}: ${content.size} bytes with sha256:${content.sha256})`)];
  return [statement(`(payload/${name}:)`, content.sha256), ...contentStatements(content, code)];
}
