import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import type { QueryBlock } from "../block.ts";
import { latin1Bytes, quote, textToLatin1 } from "../text.ts";

/**
 * Reads the content of small regular files with two processes in total, without following links. The sizes come first,
 * and delimit the concatenated contents:
 *
 *     <size>:<path> (one line per existing file)
 *     bytes (followed by all contents)
 */
export const textsQueryBlock: QueryBlock<string, Uint8Array | null> = {
  render: (paths) => `set -- ${paths.map(quote).join(" ")}\n${READ_FILES_SHELL}`,
  parse(section, paths) {
    const found = readTexts(section);
    return new Map(paths.map((path) => [path, found.get(textToLatin1(path)) ?? null]));
  },
};

export const READ_FILES_SHELL = `for rc_path in "$@"; do
shift
[ ! -f "$rc_path" ] || [ -L "$rc_path" ] || [ ! -r "$rc_path" ] || set -- "$@" "$rc_path"
done
if [ $# -gt 0 ]; then
stat -c '%s:%n' -- "$@" 2>/dev/null
echo bytes
head -q -c ${MAX_TEXT_BYTES + 1} -- "$@" 2>/dev/null
fi`;

/**
 * Splits the output into files. Returns none if the sizes do not add up, because a file changed and the later offsets
 * would be wrong.
 */
function readTexts(section: string): Map<string, Uint8Array> {
  const start = /(^|\n)bytes\n/.exec(section);
  if (start === null) return new Map();

  const files = section
    .slice(0, start.index)
    .split("\n")
    .flatMap((line) => {
      const [, size, path] = /^(\d+):(.*)$/.exec(line) ?? [];
      return size === undefined || path === undefined ? [] : [{ path, size: Number(size) }];
    });

  const bytes = section.slice(start.index + start[0].length);
  const sent = files.map(({ path, size }) => ({ path, size, length: Math.min(size, MAX_TEXT_BYTES + 1) }));
  if (sent.reduce((sum, { length }) => sum + length, 0) !== bytes.length) return new Map();

  let at = 0;
  const found = new Map<string, Uint8Array>();
  for (const { path, size, length } of sent) {
    if (size <= MAX_TEXT_BYTES) found.set(path, latin1Bytes(bytes.slice(at, at + length)));
    at += length;
  }
  return found;
}
