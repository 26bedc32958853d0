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
  return [resource, ...bodyOf(diff).filter(isChanged)].join("\n");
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
