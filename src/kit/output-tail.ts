/** Keeps the end of a stream of any length. */
export class OutputTail {
  readonly #limit: number;
  #pieces: Uint8Array[] = [];
  #kept = 0;
  #total = 0;

  constructor(limitBytes: number) {
    this.#limit = limitBytes;
  }

  add(piece: Uint8Array): void {
    // A piece may be a view of a much larger buffer, so it is copied.
    this.#pieces.push(new Uint8Array(piece));
    this.#kept += piece.length;
    this.#total += piece.length;
    if (this.#kept <= 2 * this.#limit) return;
    this.#pieces = [this.#bytes()];
    this.#kept = this.#limit;
  }

  get isTruncated(): boolean {
    return this.#total > this.#limit;
  }

  text(): string {
    return new TextDecoder().decode(this.#bytes());
  }

  #bytes(): Uint8Array {
    const all = new Uint8Array(this.#kept);
    let at = 0;
    for (const piece of this.#pieces) {
      all.set(piece, at);
      at += piece.length;
    }
    return all.slice(-this.#limit);
  }
}
