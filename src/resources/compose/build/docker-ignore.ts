/** One element of a pattern: it returns the positions in a path at which it can end if it starts at `at`. */
type Token = (path: string, at: number) => readonly number[];

interface Rule {
  readonly isException: boolean;
  readonly pattern: string;
}

/**
 * Returns the test of whether a `.dockerignore` excludes a path of its context. A pattern also matches everything below
 * a directory, and the last one that matches decides. Docker walks down from the context, and tries a pattern only where
 * it would change the result. So `!a` after `a/b` does not bring `a/b` back.
 */
export function parseDockerIgnore(text: string): (path: string) => boolean {
  const rules = rulesOf(text).map(({ isException, pattern }) => ({
    isException,
    // Before plain text, two leading stars match any start of a path, and not only whole directories.
    tokens: /^\*\*[^*?[\]\\/][^*?[\]\\]*$/.test(pattern)
      ? [endsFrom, ...tokensOf(pattern.slice(2))]
      : tokensOf(pattern),
  }));
  return (path) => {
    const matched = new Set<number>();
    let walked = "";
    let isIgnored = false;
    for (const name of path.split("/")) {
      walked = walked === "" ? name : `${walked}/${name}`;
      isIgnored = false;
      for (const [index, { isException, tokens }] of rules.entries()) {
        if (isException === isIgnored && endsOfMatches(tokens, walked).includes(walked.length)) matched.add(index);
        if (matched.has(index)) isIgnored = !isException;
      }
    }
    return isIgnored;
  };
}

/** Returns what Docker sends of a tree with these files. A directory that is not ignored is sent even if all of its files are. */
export function selectEntries(
  names: readonly string[],
  isIgnored: (path: string) => boolean,
): { readonly files: readonly string[]; readonly emptyDirectories: readonly string[] } {
  const parentsOf = (name: string): string[] => [...name.matchAll(/\//g)].map(({ index }) => name.slice(0, index));
  const files = names.filter((name) => !isIgnored(name));
  const filled = new Set(files.flatMap(parentsOf));
  const directories = [...new Set(names.flatMap(parentsOf))].sort();
  return { files, emptyDirectories: directories.filter((name) => !filled.has(name) && !isIgnored(name)) };
}

function rulesOf(text: string): readonly Rule[] {
  const lines = text.replace(/^\ufeff/, "").split("\n");
  return lines
    .filter((line) => !line.startsWith("#") && line.trim() !== "")
    .map((line) => line.trim())
    .map((line) => ({ isException: line.startsWith("!"), pattern: cleanPattern(line.replace(/^!\s*/, "")) }));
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
function endsOfMatches(tokens: readonly Token[], path: string): readonly number[] {
  let positions: readonly number[] = [0];
  for (const token of tokens) positions = [...new Set(positions.flatMap((at) => token(path, at)))];
  return positions;
}

function endsFrom(path: string, at: number): readonly number[] {
  return Array.from({ length: path.length - at + 1 }, (_, length) => at + length);
}

function tokensOf(pattern: string): readonly Token[] {
  return (pattern.match(/\*\*\/?|\[\^?[^\]]+\]|\\.|./gs) ?? []).map((word, index, all): Token => {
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
