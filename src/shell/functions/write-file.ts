import { decodePlainText } from "../../kit/text.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { OperationBlock } from "../block.ts";
import { quote } from "../text.ts";
import { printContent } from "../upload.ts";
import { attributesNotCopied } from "./files.ts";

/** Renders a file replacement. Unless it is in place, readers see either the whole old file or the whole new file. */
export const renderWriteFile: OperationBlock<"write-file"> = ({
  path,
  content,
  mode,
  owner,
  group,
  onlyNew,
  keepsAcl,
  inPlace,
}) =>
  `${onlyNew === true ? `if [ -e ${quote(path)} ] || [ -L ${quote(path)} ]; then return 0; fi\n` : ""}rc_my_at ${Math.ceil(content.size / 1024) + 1} ${inPlace ? "rc_my_write_in_place" : "rc_my_write"} ${words(path, owner, group, mode, content.sha256, attributesNotCopied(keepsAcl))}`;

/**
 * Renders the creation of a directory: private at first, then with its owner, then with its mode. It is safe to repeat
 * after an interruption.
 */
export const renderMakeDirectory: OperationBlock<"make-directory"> = ({ path, mode, owner, group, dropsAcl }) =>
  `rc_my_at 1 rc_my_make ${words(path, owner, group, mode, dropsAcl === true ? "drop" : "")}`;

/** Returns a shell function `rc_text_SHA256` that prints the content of each file that the operations write. */
export function renderFileContentFunctions(operations: readonly NodeOperation[]): readonly string[] {
  return operations.flatMap((operation) => (operation.do === "write-file" ? contentFunction(operation.content) : []));
}

/**
 * The largest content, in bytes, that is embedded as a shell word and printed by the builtin `printf` without starting
 * a process.
 */
const WORD_LIMIT = 65_536;

function contentFunction(content: FileContent): string {
  const text = content.size > WORD_LIMIT ? undefined : decodePlainText(content.bytes());
  // Other content is passed in a here-document, because a command substitution would strip trailing newlines.
  const print = text === undefined ? printContent(content) : `printf %s ${quote(text)}`;
  return `rc_text_${content.sha256}() {\n${print}\n}`;
}

function words(...all: readonly string[]): string {
  return all.map(quote).join(" ");
}
