import { findJinjaTags, type JinjaTag, type PlacedToken, replaceJinjaTags } from "./jinja-tags.ts";

/** Returns the replacement for a variable name and the key accesses after it, such as `.a['b']`. */
export type VariableRenamer = (name: string, keys: string, isGuarded: boolean) => string;

const SYNTAX =
  /^(and|or|not|in|is|if|else|true|false|none|True|False|None|loop|recursive|range|dict|namespace|super|caller|self|varargs|kwargs)$/;
const GUARD = /^(\| (default|d)|is (not )?(un)?defined)( |$)/;

/** Variable names that have a built-in meaning in rollcall's templates. */
export const RESERVED_TEMPLATE_NAMES: ReadonlySet<string> = new Set(["node", "nodes", "facts", "vars"]);

/** Returns the index after the key access that starts at `index`, or `index` if there is none. A method call is none. */
function endOfKeyAccess(tokens: readonly PlacedToken[], index: number): number {
  if (tokens[index]?.text === ".") return tokens[index + 1] && tokens[index + 2]?.text !== "(" ? index + 2 : index;
  if (tokens[index]?.text !== "[") return index;
  for (let end = index, depth = 0; end < tokens.length; end++) {
    depth += Number(tokens[end]?.text === "[") - Number(tokens[end]?.text === "]");
    if (depth === 0) return end + 1;
  }
  return index;
}

/** Splits the first key access off a chain such as `.a[b]`. `key` is undefined if the key is computed. */
export function splitFirstKeyAccess(keys: string): {
  readonly key: string | undefined;
  readonly expression: string;
  readonly rest: string;
} {
  const tokens = keys === "" ? [] : (findJinjaTags(`{{${keys} }}`)[0]?.tokens ?? []);
  const length = (tokens[endOfKeyAccess(tokens, 0) - 1]?.end ?? 2) - "{{".length;
  const written = keys.slice(0, length).trim();
  const expression = written.startsWith(".") ? `'${written.slice(1).trim()}'` : written.slice(1, -1).trim();
  return { key: /^["']([^"']*)["']$/.exec(expression)?.[1], expression, rest: keys.slice(length) };
}

const DECLARATION =
  /^(?:for\s+(.*?)\s+in\b|(?:set|with)\s+([\w, ]+)|(?:macro|call)\b(.*?)\)|(?:from.*?import|import.*?\bas)\s([\w, ]+))/s;

/** Returns the names that a template defines itself, such as loop variables and `set` targets. */
export function templateLocalNames(text: string): readonly string[] {
  return (text.includes("{%") ? findJinjaTags(text) : []).flatMap(({ isOutput, code }) => {
    const declared = isOutput ? "" : (DECLARATION.exec(code)?.slice(1).join(" ") ?? "");
    return declared.replace(/=[^,]*/g, "").match(/\w+/g) ?? [];
  });
}

/** Returns whether a token names a variable, rather than an attribute, filter, test, statement or named argument. */
function isVariable({ tokens, isOutput }: JinjaTag, index: number): boolean {
  const at = (offset: number): string => tokens[index + offset]?.text ?? "";
  if (tokens[index]?.kind !== "name" || SYNTAX.test(at(0))) return false;
  if (!isOutput && (index === 0 || (index === 1 && /^(filter|block|endblock)$/.test(at(-1))))) return false;
  if (/^(\.|\||is)$/.test(at(-1)) || (at(-2) === "is" && at(-1) === "not")) return false;
  return !(at(1) === "=" && /^[(,]$/.test(at(-1)));
}

/** Returns the names of the variables that a text reads or sets. */
export function variableNamesIn(text: string): readonly string[] {
  return findJinjaTags(text).flatMap((tag) =>
    tag.tokens.flatMap((token, index) => (isVariable(tag, index) ? token.text : [])),
  );
}

function renameInTag(text: string, tag: JinjaTag, rename: VariableRenamer): string {
  const { tokens } = tag;
  const rewrite = (first: number, last: number, start: number, end: number): string => {
    let result = "";
    let offset = start;
    for (let index = first; index < last; index++) {
      const token = tokens[index];
      if (token === undefined || !isVariable(tag, index)) continue;

      let after = index + 1;
      while (endOfKeyAccess(tokens, after) > after) after = endOfKeyAccess(tokens, after);

      const keysEnd = tokens[after - 1]?.end ?? token.end;
      const keys = rewrite(index + 1, after, token.end, keysEnd);
      const following = tokens.slice(after, after + 3).map((token) => token.text);
      result += text.slice(offset, token.start) + rename(token.text, keys, GUARD.test(following.join(" ")));
      offset = keysEnd;
      index = after - 1;
    }
    return result + text.slice(offset, end);
  };
  return rewrite(0, tokens.length, tag.start, tag.end);
}

/** Renames the variables that a template reads, and preserves its formatting. */
export function renameTemplateVariables(
  text: string,
  rename: VariableRenamer,
  prepare: (tag: string) => string,
): string {
  const prepared = replaceJinjaTags(text, (written) =>
    prepare(written.replace(/\b(ansible\.(builtin|utils|netcommon)|community\.general)\.(?=\w)/g, "")),
  );
  return replaceJinjaTags(prepared, (written, tag) =>
    !tag.isOutput && /^(include|import|from|extends)\b/.test(tag.code) ? written : renameInTag(prepared, tag, rename),
  );
}
