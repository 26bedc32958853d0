/** The content of a file, identified by its hash. The bytes are loaded only when they are needed. */
export interface FileContent {
  /** The SHA-256 of the content, in lower-case hex. */
  readonly sha256: string;
  /** For a generated file, the hashes of other forms that work too. A node that has one of them shows no drift. */
  readonly acceptedForms?: readonly string[];
  /** The size in bytes. */
  readonly size: number;
  readonly bytes: () => Uint8Array;
  /** Whether git stores it as executable. It is known only for the files that roles ship, and is not in `sha256`. */
  readonly isExecutable?: boolean | undefined;
  /** Reads a byte range without loading the rest. Available only for content that is backed by a file. */
  readonly range?: (offset: number, length: number) => Uint8Array;
}

/** Content above this many bytes is streamed to the node instead of being embedded in the script. */
export const MAX_INLINE_BYTES = 256 * 1024;

const CHUNK = 64 * 1024;

export function isFileContent(value: unknown): value is FileContent {
  return typeof value === "object" && value !== null && "bytes" in value && typeof value.bytes === "function";
}

/** Returns the same content, with or without git's executable bit. */
export function withExecutableBit(content: FileContent, isExecutable: boolean): FileContent {
  if ((content.isExecutable ?? false) === isExecutable) return content;
  const { sha256, size } = content;
  const range = content.range?.bind(content);
  return { sha256, size, bytes: () => content.bytes(), ...(range && { range }), isExecutable };
}

/** Returns up to `length` bytes from the start of the content. */
export function firstBytesOf(content: FileContent, length: number): Uint8Array {
  return content.range?.(0, length) ?? content.bytes().subarray(0, length);
}

/** Yields the content in small chunks, reading each on demand. */
export function* chunksOf(content: Omit<FileContent, "sha256">): Generator<Uint8Array> {
  const { size } = content;
  const whole = content.range === undefined ? content.bytes() : new Uint8Array();
  for (let offset = 0; offset < size; offset += CHUNK)
    yield content.range?.(offset, CHUNK) ?? whole.subarray(offset, offset + CHUNK);
}

/** Collects every `FileContent` in a tree of objects, arrays and maps. */
export function collectFileContents(value: unknown, found: FileContent[] = []): FileContent[] {
  if (isFileContent(value)) found.push(value);
  else if (typeof value === "object" && value !== null && !ArrayBuffer.isView(value))
    for (const inner of value instanceof Map ? value.values() : Object.values(value)) collectFileContents(inner, found);
  return found;
}
