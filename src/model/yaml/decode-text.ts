import type { Diagnostic } from "../../kit/diagnostic.ts";
import { decodeUtf8, withoutByteOrderMark } from "../../kit/text.ts";
import type { FileContent } from "../file-content.ts";
import { createPositionFinder } from "./place.ts";

/**
 * Decodes a fleet file as UTF-8, strips a byte order mark, and reports oversized files, invalid encoding and CR line
 * endings.
 */
export function decodeText(
  file: string,
  content: FileContent,
  maxSize: number,
): { text: string | null; diagnostics: readonly Diagnostic[] } {
  const whole = { severity: "error", file, line: 1, column: 1, key: "" } as const;
  if (content.size > maxSize) {
    const message = `the file has ${content.size} bytes; the limit is ${maxSize}`;
    const hint = "Split it, or move large content under files/ and name it with source.";
    return { text: null, diagnostics: [{ ...whole, code: "file-too-large", message, hint }] };
  }

  const decoded = decodeUtf8(content.bytes());
  if (decoded === undefined) {
    const hint = "Save it as UTF-8.";
    return {
      text: null,
      diagnostics: [{ ...whole, code: "invalid-utf8", message: "the file is not UTF-8 text", hint }],
    };
  }

  const text = withoutByteOrderMark(decoded);
  return { text, diagnostics: carriageReturn(file, text) };
}

/** Returns a warning at the first carriage return in a text, if there is one. */
function carriageReturn(file: string, text: string): readonly Diagnostic[] {
  const at = text.indexOf("\r");
  if (at === -1) return [];
  const message = "the file has CR line ends, and YAML reads each CRLF as LF, also in content";
  const hint = "Save it with LF line ends, and keep `* text=auto eol=lf` in .gitattributes.";
  const place = createPositionFinder(text)(at);
  return [{ code: "carriage-return", severity: "warning", file, ...place, key: "", message, hint }];
}
