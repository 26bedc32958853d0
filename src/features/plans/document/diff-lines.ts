/** Returns the lines of a unified diff without its two header lines. */
function bodyOf(diff: string): readonly string[] {
  const lines = diff.replace(/\n$/, "").split("\n");
  return lines[0]?.startsWith("--- ") && lines[1]?.startsWith("+++ ") ? lines.slice(2) : lines;
}

function isChanged(line: string | undefined): boolean {
  return line !== undefined && /^[-+\\]/.test(line);
}

/** Returns the removed or the added lines of a diff, without their sign. */
export function linesWithSign(diff: string, sign: "-" | "+"): readonly string[] {
  return bodyOf(diff).flatMap((line) => (line.startsWith(sign) ? line.slice(1) : []));
}

/** Returns a key that is equal for diffs of one resource that change the same lines. */
export function changeKey(resource: string, diff: string): string {
  return [resource, ...changedLinesOf(diff)].join("\n");
}

/** Returns the removed and the added lines of a diff, with their signs. */
export function changedLinesOf(diff: string): readonly string[] {
  return bodyOf(diff).filter(isChanged);
}

/** Returns a diff in which these changed lines have not changed yet, or null if it lacks one of them. */
export function withoutLines(diff: string, lines: readonly string[]): string | null {
  const body = bodyOf(diff);
  const header = diff.split("\n").slice(0, diff.replace(/\n$/, "").split("\n").length - body.length);

  let next = 0;
  const kept = body.flatMap((line) => {
    if (line !== lines[next]) return line;
    next += 1;
    return line.startsWith("-") ? ` ${line.slice(1)}` : [];
  });
  return next === lines.length ? `${[...header, ...kept].join("\n")}\n` : null;
}

/** Reduces a diff to its changed lines and one line around each. `@@` marks where lines are left out. */
export function shortDiff(diff: string): readonly string[] {
  const body = bodyOf(diff);
  const kept: string[] = [];
  let hasGap = false;
  for (const [index, line] of body.entries()) {
    const isShown = !line.startsWith("@@ ") && [line, body[index - 1], body[index + 1]].some(isChanged);
    if (isShown) kept.push(...(hasGap && kept.length > 0 ? ["@@", line] : [line]));
    hasGap = !isShown;
  }
  return kept;
}

/** The title of a diff in which the lines of the change and of earlier ones cannot be told apart. */
export const MIXED_TITLE = "this and earlier changes";

/** Returns what the header of a diff calls its new side. */
export function diffTitleOf(diff: string): string | undefined {
  return /^--- .*\n\+\+\+ .*\t(.*)/.exec(diff)?.[1];
}
