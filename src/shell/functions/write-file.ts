import type { FileContent } from "../../model/file-content.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { OperationBlock } from "../block.ts";
import { quote } from "../text.ts";
import { printContent } from "../upload.ts";
import { notKept } from "./files.ts";

/** A new file in the old one's place, whatever differs: whoever reads sees all of the old one or all of the new one (DESIGN §3.2). */
export const renderWriteFile: OperationBlock<"write-file"> = ({
  path,
  content,
  mode,
  owner,
  group,
  onlyNew,
  keepsAcl,
}) =>
  `${onlyNew === true ? `if [ -e ${quote(path)} ] || [ -L ${quote(path)} ]; then return 0; fi\n` : ""}rc_my_at ${Math.ceil(content.size / 1024) + 1} rc_my_write ${words(path, owner, group, mode, content.sha256, notKept(keepsAcl))}`;

/** Made closed, then owned, then opened as far as declared; run again after a cut it finishes what is missing. */
export const renderMakeDirectory: OperationBlock<"make-directory"> = ({ path, mode, owner, group, dropsAcl }) =>
  `rc_my_at 1 rc_my_make ${words(path, owner, group, mode, dropsAcl === true ? "drop" : "")}`;

/** `rc_text_SHA256`, which prints these bytes, for each content that the effects write. */
export function contentFunctions(operations: readonly NodeOperation[]): readonly string[] {
  return operations.flatMap((operation) => (operation.do === "write-file" ? contentFunction(operation.content) : []));
}

/** Up to here a text is a word of the script, which costs no process; in an argument of a program it would be seen, and limited. */
const WORD_LIMIT = 65_536;

function contentFunction(content: FileContent): string {
  const text = content.size > WORD_LIMIT ? null : plainText(content.bytes());
  // A document, since a command substitution would eat the last newlines (pitfalls 36, 39).
  const print = text === null ? printContent(content) : `printf %s ${quote(text)}`;
  return `rc_text_${content.sha256}() {\n${print}\n}`;
}

/** null: not to be written in a script as it is. */
function plainText(bytes: Uint8Array): string | null {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
    return text.includes("\0") ? null : text;
  } catch {
    return null;
  }
}

function words(...all: readonly string[]): string {
  return all.map(quote).join(" ");
}
