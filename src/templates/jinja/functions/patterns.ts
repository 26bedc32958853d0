import { pythonText, type TemplateValue } from "../value.ts";
import { createOutputSizeGuard, type FunctionTable } from "./signature.ts";

export const PATTERN_FUNCTIONS: FunctionTable = {
  regex_escape: { run: (input) => pythonText(input).replace(/[()[\]{}?*+\-|^$\\.&~#\s]/g, "\\$&") },
  regex_replace: {
    parameters: ["pattern", "replacement", "ignorecase", "multiline"],
    run(input, pattern, replacement = "", ignoreCase = false, multiline = false) {
      const text = pythonText(input);
      const limited = createOutputSizeGuard();
      let result = "";
      let offset = 0;
      for (const match of text.matchAll(pythonPattern(pattern, ignoreCase, multiline))) {
        result += text.slice(offset, match.index) + limited(expand(pythonText(replacement), match));
        offset = match.index + match[0].length;
      }
      return result + text.slice(offset);
    },
  },
  regex_search: {
    apply(input, [pattern, ...groups], { ignorecase, multiline }) {
      const match = pythonPattern(pattern, ignorecase, multiline).exec(pythonText(input));
      if (match === null) return null;
      return groups.length === 0 ? match[0] : groups.map((group) => expand(pythonText(group), match));
    },
  },
  regex_findall: {
    parameters: ["regex", "multiline", "ignorecase"],
    run: (input, pattern, multiline, ignoreCase) =>
      [...pythonText(input).matchAll(pythonPattern(pattern, ignoreCase, multiline))].map((match) =>
        match.length > 2 ? match.slice(1).map((group) => group ?? "") : (match.at(-1) ?? ""),
      ),
  },
};

/** Converts a Python regular expression to JavaScript, translating inline flags, named groups, `\A`, `\Z` and `$`. */
export function pythonPattern(
  pattern: TemplateValue = "",
  ignoreCase: TemplateValue = false,
  multiline: TemplateValue = false,
): RegExp {
  const [, inline = "", body = ""] = /^(?:\(\?([ims]+)\))?(.*)$/s.exec(pythonText(pattern)) ?? [];
  const flags = new Set(`g${inline}${ignoreCase ? "i" : ""}${multiline ? "m" : ""}`);
  const forms: Readonly<Record<string, string>> = {
    "(?P<": "(?<",
    "\\A": "(?<![^])",
    "\\Z": "(?![^])",
    $: flags.has("m") ? "$" : "(?=\\n?$)",
  };

  return new RegExp(
    body.replace(/\\.|\[(?:\\.|[^\]\\])*\]|\(\?P<|\$/gs, (found) => forms[found] ?? found),
    [...flags].join(""),
  );
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", "\\": "\\" };

function expand(replacement: string, match: RegExpMatchArray): string {
  return replacement.replace(
    /\\(?:g<(\w+)>|(\d\d?)|(.))/gs,
    (whole, name?: string, number?: string, letter?: string) => {
      if (letter !== undefined) return ESCAPES[letter] ?? whole;
      return match.groups?.[name ?? ""] ?? match[Number(name ?? number)] ?? "";
    },
  );
}
