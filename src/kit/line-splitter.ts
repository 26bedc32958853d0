/** Splits a stream of UTF-8 into lines, in bounded memory. */
export class LineSplitter {
  readonly #decoder = new TextDecoder();
  readonly #maxLength: number;
  /** The unfinished line, or null if it is too long. */
  #rest: string | null = "";

  constructor(maxLength: number) {
    this.#maxLength = maxLength;
  }

  /** Returns the lines that this piece completes, with null for one that is too long. */
  add(piece: Uint8Array): readonly (string | null)[] {
    const [first = "", ...others] = this.#decoder.decode(piece, { stream: true }).split("\n");
    const lines = [this.#rest === null ? null : this.#rest + first, ...others].map((line) =>
      line === null || line.length > this.#maxLength ? null : line,
    );
    this.#rest = lines.at(-1) ?? null;
    return lines.slice(0, -1);
  }

  /** Returns the last line, if it has no line break. */
  end(): readonly (string | null)[] {
    return this.#rest === "" ? [] : [this.#rest];
  }
}
