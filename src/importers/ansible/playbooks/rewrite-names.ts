/** Returns the replacement for a variable name and the key accesses after it, such as `.a['b']`. */
export type VariableRenamer = (name: string, keys: string, isGuarded: boolean) => string;

const STRING = String.raw`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`;
const KEY = String.raw`\.\w+\b(?!\()|\[(?:[^[\]]|\[(?:[^[\]]|\[[^[\]]*\])*\])*\]`;
const TAG = new RegExp(
  String.raw`\{#.*?#\}|\{%[-+]?\s*raw\b.*?endraw\s*[-+]?%\}|(\{\{(?:${STRING}|[^"'])*?\}\}|\{%(?:${STRING}|[^"'])*?%\})`,
  "gs",
);
const NAME = new RegExp(String.raw`${STRING}|(?<![\w.])([A-Za-z_]\w*)((?:${KEY})*)`, "gs");
const DECLARATION =
  /\{%[-+]?\s*(?:for\s+(.*?)\s+in\b|(?:set|with)\s+([\w, ]+)|(?:macro|call)\b(.*?)\)|(?:from.*?import|import.*?\bas)\s([\w, ]+))/gs;
const SYNTAX =
  /^(and|or|not|in|is|if|else|true|false|none|True|False|None|loop|recursive|range|dict|namespace|super|caller|self|varargs|kwargs)$/;

/** Variable names that have a built-in meaning in rollcall's templates. */
export const RESERVED_TEMPLATE_NAMES: ReadonlySet<string> = new Set(["node", "nodes", "facts", "vars"]);

/** Splits the first key access off a chain such as `.a[b]`. `key` is undefined if the key is computed. */
export function splitFirstKeyAccess(keys: string): {
  readonly key: string | undefined;
  readonly expression: string;
  readonly rest: string;
} {
  const [written = ""] = new RegExp(`^(?:${KEY})`).exec(keys) ?? [];
  const expression = written.startsWith(".") ? `'${written.slice(1)}'` : written.slice(1, -1).trim();
  return { key: /^["']([^"']*)["']$/.exec(expression)?.[1], expression, rest: keys.slice(written.length) };
}

/** Returns the names that a template defines itself, such as loop variables and `set` targets. */
export function templateLocalNames(text: string): readonly string[] {
  return [...text.matchAll(DECLARATION)].flatMap(
    (match) =>
      match
        .slice(1)
        .join(" ")
        .replace(/=[^,]*/g, "")
        .match(/\w+/g) ?? [],
  );
}

/** Renames the variables that a template reads, and preserves its formatting. */
export function renameTemplateVariables(
  text: string,
  rename: VariableRenamer,
  prepare: (tag: string) => string,
): string {
  const rewrite = (code: string): string =>
    code.replace(NAME, (whole, name: string | undefined, written: string, offset: number) => {
      if (name === undefined) return whole;
      const before = code.slice(0, offset);
      const after = code.slice(offset + whole.length);
      const keys = rewrite(written);
      const isOperator = /(\||\bis(\s+not)?|^\{%[-+]?(\s*(filter|block|endblock))?)\s*$/.test(before);
      const isArgument = /^\s*=(?!=)/.test(after) && /[(,]\s*$/.test(before);
      if (isOperator || isArgument || SYNTAX.test(name)) return name + keys;
      return rename(name, keys, /^\s*(\|\s*(default|d)\b|is\s+(not\s+)?(un)?defined)/.test(after));
    });
  return text.replace(TAG, (whole, tag: string | undefined) => {
    if (tag === undefined || /^\{%[-+]?\s*(include|import|from|extends)\b/.test(tag)) return whole;
    return rewrite(prepare(tag.replace(/\b(ansible\.(builtin|utils|netcommon)|community\.general)\.(?=\w)/g, "")));
  });
}
