import { createHash } from "node:crypto";
import { closeSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import type { FileContent } from "../../model/file-content.ts";
import { hexDigest, readRange } from "./read-range.ts";

/** Bytes; larger files are read again when they are needed again. */
const KEEP_LIMIT = 1024 * 1024;

/** Bytes; line ends are converted in memory. */
const CONVERSION_LIMIT = 256 * 1024 * 1024;

/** A file of the working tree: read when it is first asked for, once, and hashed only when somebody compares it. */
export class LazyFile implements FileContent {
  readonly path: string;
  #kept: Uint8Array | undefined;
  #digest: string | undefined;
  #size: number | undefined;

  readonly #isConverted: () => boolean;

  /** `isConverted` tells whether git would store the file with LF. It is asked only about a file with CRLF. */
  constructor(path: string, isConverted: () => boolean = () => false) {
    this.path = path;
    this.#isConverted = isConverted;
  }

  /** It stays as it is, whatever happens to the file. */
  get isKept(): boolean {
    return this.#kept !== undefined;
  }

  get sha256(): string {
    this.#digest ??= hexDigest(createHash("sha256"), this);
    return this.#digest;
  }

  /** Asked before the bytes are, so that a huge file is refused without being read. */
  get size(): number {
    this.#size ??= this.#measure();
    return this.#kept?.length ?? this.#size;
  }

  #measure(): number {
    this.#kept = readSmall(this.path);
    const size = this.#kept?.length ?? statSync(this.path).size;
    // readSmall has left the start of the file in ROOM.
    if (size <= CONVERSION_LIMIT && ROOM.subarray(0, size).includes("\r\n") && this.#isConverted())
      this.#kept = Buffer.from(readFileSync(this.path, "latin1").replaceAll("\r\n", "\n"), "latin1");
    return size;
  }

  range(offset: number, length: number): Uint8Array {
    if (this.size <= KEEP_LIMIT || this.isKept) return this.bytes().subarray(offset, offset + length);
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
    if (read.length <= KEEP_LIMIT) this.#kept = read;
    return read;
  }
}

const ROOM = Buffer.allocUnsafeSlow(16 * 1024);

/** Nearly all files are small: these cost no question for their size. undefined: this one is not. */
function readSmall(path: string): Uint8Array | undefined {
  const file = openSync(path, "r");
  try {
    for (let length = 0; length < ROOM.length; ) {
      const read = readSync(file, ROOM, length, ROOM.length - length, null);
      if (read === 0) return Buffer.from(ROOM.subarray(0, length));
      length += read;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}
