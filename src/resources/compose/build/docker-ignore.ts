/** One element of a pattern: it returns the positions in a path at which it can end if it starts at `at`. */
type Token = (path: string, at: number) => readonly number[];

/**
 * Returns the test of whether a `.dockerignore` excludes a path of its context. As in Docker, a pattern also matches
 * everything below a directory, and the last one that matches decides.
 */
export function parseDockerIgnore(text: string): (path: string) => boolean {
  const rules = text
    .replace(/^\ufeff/, "")
    .split("\n")
    .filter((line) => !line.startsWith("#") && line.trim() !== "")
    .map((line) => {
      const isException = line.trim().startsWith("!");
      return {
        isException,
        tokens: tokensOf(
          cleanPattern(
            line
              .trim()
              .slice(isException ? 1 : 0)
              .trim(),
          ),
        ),
      };
    });
  return (path) => rules.findLast(({ tokens }) => matches(tokens, path))?.isException === false;
}

function cleanPattern(pattern: string): string {
  const parts: string[] = [];
  for (const part of pattern.split("/")) {
    if (part === ".." && parts.length > 0) parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return parts.join("/") || ".";
}

/** All positions advance together, because backtracking would take exponential time for many stars. */
function matches(tokens: readonly Token[], path: string): boolean {
  let positions: readonly number[] = [0];
  for (const token of tokens) positions = [...new Set(positions.flatMap((at) => token(path, at)))];
  return positions.some((at) => at === path.length || path[at] === "/");
}

function tokensOf(pattern: string): readonly Token[] {
  return (pattern.match(/\*\*\/?|\[\^?[^\]]+\]|\\.|./gs) ?? []).map((word, index, all): Token => {
    const endsFrom = (path: string, at: number): number[] =>
      Array.from({ length: path.length - at + 1 }, (_, length) => at + length);
    if (word.startsWith("**") && index === all.length - 1) return endsFrom;
    if (word.startsWith("**"))
      return (path, at) => endsFrom(path, at).filter((end) => end === at || path[end - 1] === "/");
    if (word === "*") return (path, at) => endsFrom(path, at).filter((end) => !path.slice(at, end).includes("/"));
    return (path, at) => (at < path.length && isCharacter(word, path.charAt(at)) ? [at + 1] : []);
  });
}

function isCharacter(word: string, character: string): boolean {
  if (word === "?") return character !== "/";
  if (word.length < 3) return character === word.at(-1);
  const isNegated = word.startsWith("[^");
  const ranges = word.slice(isNegated ? 2 : 1, -1).matchAll(/(.)(?:-(.))?/gs);
  return isNegated !== [...ranges].some(([, from = "", to = from]) => from <= character && character <= to);
}
