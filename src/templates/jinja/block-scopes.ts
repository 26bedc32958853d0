/** The blocks whose assignments the engine would let escape: to what follows, or to a macro of the next iteration. */
const SCOPED_BLOCKS: ReadonlySet<string> = new Set(["for", "filter", "set"]);

/** Gives the bodies of one template's blocks the scopes that they have in Jinja2, by enclosing them in `with`. */
export class BlockScopes {
  /** The blocks that are open, innermost last. An `else` belongs to the last one. */
  readonly #open: string[] = [];

  /** Returns the code of a statement with the tags that it needs. The first `{%` and the last `%}` are the caller's. */
  enclose(keyword: string, code: string): string {
    const innermost = this.#open.at(-1) ?? "";
    const isScoped = SCOPED_BLOCKS.has(innermost);
    if (keyword === "else") return isScoped ? `endwith %}{% ${code} %}{% with` : code;

    if (keyword === `end${innermost}`) {
      this.#open.pop();
      return isScoped ? `endwith %}{% ${code}` : code;
    }

    if (keyword === "with") return `${readNames(code.slice(keyword.length))}{% ${code}`;

    const isAssignment = keyword === "set" && code.includes("=");
    const opensScope = SCOPED_BLOCKS.has(keyword) && !isAssignment;
    if (opensScope || keyword === "if") this.#open.push(keyword);
    return opensScope ? `${code} %}{% with` : code;
  }
}

/** In a macro, the engine looks outside for the `y` of `with y = y + 1` only if an earlier tag names it. */
function readNames(assignments: string): string {
  return `if false %}{{ [${assignments.replace(/(?<![=!<>])=(?!=)/g, ",")}] }}{% endif %}`;
}
