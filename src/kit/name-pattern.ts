type Sign = "*" | ((letter: string) => boolean);

/** Compiles a shell-style glob with `*`, `?`, `[a-z]` and `[!a-z]` into a predicate that matches whole names. */
export function namePattern(pattern: string): (name: string) => boolean {
  const signs = (pattern.match(/\[[^\][]+\]|\*+|./gs) ?? []).map(signOf);
  return (name) => fits(signs, name);
}

export function isNamePattern(text: string): boolean {
  return /[*?]/.test(text);
}

function signOf(text: string): Sign {
  if (text.startsWith("*")) return "*";
  if (text === "?") return () => true;
  if (text.length === 1) return (letter) => letter === text;
  const not = /^\[[!^]./.test(text);
  const ranges = text.slice(not ? 2 : 1, -1).match(/.-.|./gs) ?? [];
  return (letter) => ranges.some((range) => range.charAt(0) <= letter && letter <= range.slice(-1)) !== not;
}

/** Matches a glob by backtracking only to the last `*`, which is sufficient and avoids exponential time. */
function fits(signs: readonly Sign[], name: string): boolean {
  let sign = 0;
  let star = -1;
  let from = 0;
  for (let at = 0; at < name.length;) {
    const entry = signs[sign];
    if (entry === "*") {
      star = sign++;
      from = at;
    } else if (entry?.(name.charAt(at))) {
      sign++;
      at++;
    } else if (star >= 0) {
      sign = star + 1;
      at = ++from;
    } else return false;
  }
  return signs.slice(sign).every((sign) => sign === "*");
}
