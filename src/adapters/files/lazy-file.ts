import { createHash } from "node:crypto";
import { closeSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import type { FileContent } from "../../model/file-content.ts";
import { hexDigest, readRange } from "./read-range.ts";

/** The maximum size in bytes of a cached file. Larger files are read from disk each time. */
const CACHE_LIMIT = 1024 * 1024;

/** The maximum size in bytes for converting line endings, because the conversion happens in memory. */
const CONVERSION_LIMIT = 256 * 1024 * 1024;

/** A working tree file that is read on first access and hashed only when its digest is needed. */
export class LazyFile implements FileContent {
  readonly path: string;
  #kept: Uint8Array | undefined;
  #digest: string | undefined;
  #size: number | undefined;

  readonly #isConverted: () => boolean;
  readonly #isExecutable: () => boolean;

  /**
   * `isConverted` returns true if git would store the file with LF. It is called only for a file that contains CRLF.
   */
  constructor(path: string, isConverted: () => boolean = () => false, isExecutable: () => boolean = () => false) {
    this.path = path;
    this.#isConverted = isConverted;
    this.#isExecutable = isExecutable;
  }

  get isExecutable(): boolean {
    return this.#isExecutable();
  }

  /** True if the content is cached in memory, so that later changes on disk do not affect it. */
  get isKept(): boolean {
    return this.#kept !== undefined;
  }

  /** Reads a small file now, and returns `isKept`. A file that has gone since it was listed fails only when it is needed. */
  keepIfSmall(): boolean {
    try {
      this.#size ??= this.#measure();
    } catch {
      return false;
    }
    return this.isKept;
  }

  get sha256(): string {
    this.#digest ??= hexDigest(createHash("sha256"), this);
    return this.#digest;
  }

  /** The size in bytes. Callers check it first, so that a huge file is rejected without being read. */
  get size(): number {
    this.#size ??= this.#measure();
    return this.#kept?.length ?? this.#size;
  }

  #measure(): number {
    this.#kept = readSmall(this.path);
    const size = this.#kept?.length ?? statSync(this.path).size;
    // `readSmall` has left the start of the file in the shared read buffer.
    if (size <= CONVERSION_LIMIT && READ_BUFFER.subarray(0, size).includes("\r\n") && this.#isConverted())
      this.#kept = Buffer.from(readFileSync(this.path, "latin1").replaceAll("\r\n", "\n"), "latin1");
    return size;
  }

  range(offset: number, length: number): Uint8Array {
    if (this.size <= CACHE_LIMIT || this.isKept) return this.bytes().subarray(offset, offset + length);
    const file = openSync(this.path, "r");
    try {
      return readRange(file, offset, length);
    } finally {
      closeSync(file);
    }
  }

  bytes(): Uint8Array {
    this.#size ??= this.#measure();
    if (this.#kept !== undefined) return this.#kept;
    const read = readFileSync(this.path);
    if (read.length <= CACHE_LIMIT) this.#kept = read;
    return read;
  }
}

const READ_BUFFER = Buffer.allocUnsafeSlow(16 * 1024);

/** Reads a small file without a `stat` call. Returns undefined if the file does not fit into the shared buffer. */
function readSmall(path: string): Uint8Array | undefined {
  const file = openSync(path, "r");
  try {
    for (let length = 0; length < READ_BUFFER.length;) {
      const read = readSync(file, READ_BUFFER, length, READ_BUFFER.length - length, null);
      if (read === 0) return Buffer.from(READ_BUFFER.subarray(0, length));
      length += read;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}
