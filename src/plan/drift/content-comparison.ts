import type { ContentComparison } from "../../model/node/content-diff.ts";
import { withoutPrivateKeys } from "../../model/secret/private-keys.ts";
import { secretInText } from "../../model/secret/secret-in-text.ts";
import { unifiedDiff } from "./unified-diff.ts";

/** The bytes of both sides; null: there is no file. */
export interface ContentSides {
  readonly path: string;
  readonly onNode: Uint8Array | null;
  /** Why nobody is shown what the node has; null: nothing speaks against it so far. */
  readonly hidden: string | null;
  readonly declared: Uint8Array | null;
}

/** What the two sides are called in a diff. */
export interface SideLabels {
  readonly before: string;
  readonly after: string;
  /** Both sides are from git, which shows them to everybody. */
  readonly isSimulated: boolean;
}

const NODE_AND_DECLARED: SideLabels = { before: "on the node", after: "declared", isSimulated: false };

/**
 * What may be shown of two contents: a diff of texts, sizes of anything else. What was read from a node is left out where it
 * looks like a secret; what is declared never is.
 */
export function compareContents(
  { path, onNode, declared, hidden }: ContentSides,
  labels: SideLabels = NODE_AND_DECLARED,
): ContentComparison {
  const before = textOf(onNode);
  const after = textOf(declared);
  if (before === BINARY || after === BINARY) {
    return { status: "binary", from_bytes: onNode?.length ?? null, to_bytes: declared?.length ?? null };
  }
  const secret = hidden ?? (labels.isSimulated ? null : secretOnNode(before));
  if (secret !== null && after === null) return { status: "withheld", message: secret };
  const side =
    secret === null
      ? { text: before && withoutPrivateKeys(before), label: labels.before }
      : { text: "", label: `${labels.before}, not shown: ${secret}` };
  const diff = unifiedDiff(path, side, { text: after && withoutPrivateKeys(after), label: labels.after });
  if (diff === null) return { status: "rewritten", from_lines: lineCount(before), to_lines: lineCount(after) };
  return { status: "text", diff };
}

const BINARY = Symbol("binary");

/** Text is UTF-8 without NUL; null stays null. */
function textOf(bytes: Uint8Array | null): string | null | typeof BINARY {
  if (bytes === null) return null;
  if (bytes.includes(0)) return BINARY;
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return BINARY;
  }
}

function secretOnNode(text: string | null): string | null {
  const found = text === null ? null : secretInText(text);
  return found === null ? null : `its line ${found.line} looks like a secret: ${found.reason}`;
}

function lineCount(text: string | null): number {
  return text === null || text === "" ? 0 : text.replace(/\n$/, "").split("\n").length;
}
