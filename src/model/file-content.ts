/** File content as it travels through the pure part: known by its digest, read only where it is needed. */
export interface FileContent {
  /** Lower-case hex. */
  readonly sha256: string;
  /** Of a file that rollcall generates: the hashes of what earlier releases wrote. Such a copy is not drift. */
  readonly earlierForms?: readonly string[];
  /** Bytes. */
  readonly size: number;
  readonly bytes: () => Uint8Array;
  /** Reads a part without loading the rest. Only content that is backed by a file has it. */
  readonly range?: (offset: number, length: number) => Uint8Array;
}

/** Content above this many bytes is streamed to the node instead of being embedded in the script. */
export const INLINE_LIMIT = 256 * 1024;

const CHUNK = 64 * 1024;

export function isFileContent(value: unknown): value is FileContent {
  return typeof value === "object" && value !== null && "bytes" in value && typeof value.bytes === "function";
}

/** The first bytes, up to `length`. */
export function headOf(content: FileContent, length: number): Uint8Array {
  return content.range?.(0, length) ?? content.bytes().subarray(0, length);
}

/** The content in small chunks, each read when it is needed. */
export function* chunksOf(content: Omit<FileContent, "sha256">): Generator<Uint8Array> {
  const { size } = content;
  const whole = content.range === undefined ? content.bytes() : new Uint8Array();
  for (let offset = 0; offset < size; offset += CHUNK)
    yield content.range?.(offset, CHUNK) ?? whole.subarray(offset, offset + CHUNK);
}

/** Every file content inside a tree of objects, arrays and maps. */
export function contentsIn(value: unknown, found: FileContent[] = []): FileContent[] {
  if (isFileContent(value)) found.push(value);
  else if (typeof value === "object" && value !== null && !ArrayBuffer.isView(value))
    for (const inner of value instanceof Map ? value.values() : Object.values(value)) contentsIn(inner, found);
  return found;
}
