import { decodePlainText } from "../../kit/text.ts";
import type { ContentComparison } from "../../model/node/content-diff.ts";
import { withoutPrivateKeys } from "../../model/secret/private-keys.ts";
import { secretInText } from "../../model/secret/secret-in-text.ts";
import { withDescribedCertificates } from "./described-certificates.ts";
import { unifiedDiff } from "./unified-diff.ts";

/** The two versions of a file to compare. A side is null if the file does not exist there. */
export interface ContentSides {
  readonly path: string;
  readonly onNode: Uint8Array | null;
  /** Why the node's content must not be shown, or null if no reason is known yet. */
  readonly hidden: string | null;
  /** A stand-in for hidden content. */
  readonly masked?: string | null | undefined;
  readonly declared: Uint8Array | null;
}

/** The labels of the two sides of a diff. */
export interface SideLabels {
  readonly before: string;
  readonly after: string;
  /** Whether both sides come from git, so that neither needs to be hidden. */
  readonly isSimulated: boolean;
}

const NODE_AND_DECLARED: SideLabels = { before: "on the node", after: "declared", isSimulated: false };

/**
 * Compares two file versions, giving a diff for text and sizes for binary data. Content from a node is hidden if it
 * looks like a secret, but declared content never is.
 */
export function compareContents(
  { path, onNode, declared, hidden, masked }: ContentSides,
  labels: SideLabels = NODE_AND_DECLARED,
): ContentComparison {
  const before = textOf(onNode);
  const after = textOf(declared);
  if (before === BINARY || after === BINARY) {
    return { status: "binary", from_bytes: onNode?.length ?? null, to_bytes: declared?.length ?? null };
  }

  const secret = hidden ?? (labels.isSimulated ? null : secretOnNode(before, after));
  if (secret !== null && after === null) return { status: "withheld", message: secret };

  // The diff of a real node stays one that `patch` can apply.
  const show = (text: string): string =>
    labels.isSimulated ? withDescribedCertificates(withoutPrivateKeys(text)) : withoutPrivateKeys(text);
  const side =
    secret === null
      ? { text: before && show(before), label: labels.before }
      : {
          text: masked ?? "",
          label: `${labels.before}, ${typeof masked === "string" ? "values " : ""}not shown: ${secret}`,
        };
  const diff = unifiedDiff(path, side, { text: after && show(after), label: labels.after });
  if (diff === null) return { status: "rewritten", from_lines: lineCount(before), to_lines: lineCount(after) };
  return { status: "text", diff };
}

const BINARY = Symbol("binary");

/** Decodes bytes as text, or returns `BINARY` if they contain NUL or invalid UTF-8. */
function textOf(bytes: Uint8Array | null): string | null | typeof BINARY {
  return bytes === null ? null : (decodePlainText(bytes) ?? BINARY);
}

/** A line that git has too is no secret, unless a value may follow it on the next line. */
function secretOnNode(text: string | null, declared: string | null): string | null {
  const known = new Set(declared?.split("\n"));
  const lines = text?.split("\n") ?? [];
  const isKnown = (line = ""): boolean => line === "" || known.has(line);
  const own = lines.map((line, index) => (isKnown(line) && isKnown(lines[index + 1]) ? "" : line));
  const found = secretInText(own.join("\n"));
  return found === null ? null : `its line ${found.line} looks like a secret: ${found.reason}`;
}

function lineCount(text: string | null): number {
  return text === null || text === "" ? 0 : text.replace(/\n$/, "").split("\n").length;
}
