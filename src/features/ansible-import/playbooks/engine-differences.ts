import { untranslatable } from "./findings.ts";

/** Rewrites `{,n}` and a `]` at the start of a character class, which JavaScript reads differently than Python. */
export function withPortableSyntax(pattern: string): string {
  return pattern.replace(
    /\\.|(\[\^?)\]((?:\\.|[^\]\\])*\])|\[(?:\\.|[^\]\\])*\]|\{(,\d*\})/gs,
    (part, opening?: string, members?: string, bound?: string) =>
      opening !== undefined ? `${opening}\\]${members}` : bound !== undefined ? `{0${bound}` : part,
  );
}

/** The first argument of a filter or test that takes a pattern, also when `select` or `map` names it. */
const PATTERN_ARGUMENT =
  /\b(?:regex(?:_replace|_search|_findall)?|match|search)(?:\(|["']\s*,)\s*(?:"([^"]*)"|'([^']*)')/g;

/**
 * Reports the forms in a Jinja tag that rollcall's templates evaluate differently than Ansible. The templates cannot
 * follow Ansible there, because an upgrade of rollcall must not change what existing roles render.
 */
export function refuseEngineDifferences(tag: string): void {
  for (const [, double, single] of tag.matchAll(PATTERN_ARGUMENT)) {
    const pattern = double ?? single ?? "";
    if (withPortableSyntax(pattern) !== pattern)
      untranslatable("a pattern has another meaning in JavaScript", `Write it as ${withPortableSyntax(pattern)}.`);
  }

  if (/\bversion(_compare)?\(.*\bstrict\s*=\s*true\b/is.test(tag))
    untranslatable(
      "a strict comparison of versions has no equivalent",
      "Remove strict, and give both the same number of parts.",
    );

  const method = /\.is(?:digit|numeric|alpha|alnum|space|lower|upper)(?=\(\s*\))/.exec(tag)?.[0];
  if (method !== undefined)
    untranslatable(`${method}() gives another result for some texts, such as an empty one`, "Use the test match.");
}
