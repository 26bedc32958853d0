import { BlockScopes } from "./block-scopes.ts";
import { type ExpressionContext, ExpressionRewriter } from "./expression.ts";
import { guardCondition, guardDefined, hostCall, type JinjaCode } from "./guards.ts";
import { syntaxError, type TemplatePlace } from "./template-error.ts";
import { JinjaTagTokens } from "./tokens.ts";

export interface RewriteContext extends Omit<ExpressionContext, "literalBackslashes"> {
  readonly file: string;
  /**
   * Whether a template that is a single `{{ … }}` keeps its value's type, as in YAML values. File content is always
   * text.
   */
  readonly keepsType: boolean;
  /** Registers an included template and returns its name in the engine. */
  include(name: string, place: TemplatePlace): string;
}

const OPENING = /\{[{%#][-+]?/g;
const END_OF_RAW = /\{%[-+]?\s*endraw\s*[-+]?%\}/g;

/** Rewrites Jinja2 source as MiniJinja source with guards, preserving line numbers. */
export function rewriteJinjaSource(source: string, context: RewriteContext): string {
  const { file } = context;
  const parts: string[] = [];
  const scopes = new BlockScopes();
  let line = 1;

  let offset = 0;
  const advance = (end: number, replacement = source.slice(offset, end)): void => {
    parts.push(replacement);
    line += source.slice(offset, end).split("\n").length - 1;
    offset = end;
  };

  for (let found = search(OPENING, source, 0); found !== null; found = search(OPENING, source, offset)) {
    const [opening] = found;
    advance(found.index);

    const place = { file, line };
    // `${#` is shell for the length of a variable, and never starts a comment.
    if (opening.startsWith("{#") && source[offset - 1] === "$") {
      advance(offset + 2, '{{ "{#" }}');
      continue;
    }

    if (opening.startsWith("{#")) {
      advance(endOf(/#\}/g, source, offset + 2, place, "{# starts a comment that is not closed"));
      continue;
    }

    const tokens = new JinjaTagTokens(source, offset + opening.length, place);
    if (opening.startsWith("{%") && tokens.accept("raw")) {
      // Jinja2 keeps the line break after this tag.
      advance(tokens.end, `${opening} raw ${tokens.closing.text.padStart(3, "+")}`);
      advance(endOf(END_OF_RAW, source, offset, place, "{% raw %} is not closed"));
      continue;
    }

    const isWhole = context.keepsType && offset === 0 && /^\n?$/.test(source.slice(tokens.end));
    const printer = isWhole ? "_result" : printsAllVariables(tokens, source) ? "_print_all" : "_print";
    const tag = opening.startsWith("{{")
      ? output(opening, tokens, context, printer)
      : `${opening} ${statement(tokens, context, scopes)}`;
    if (!tokens.isDone) throw tokens.unexpected();
    advance(tokens.end, `${tag}${"\n".repeat(tokens.closing.line - line)} ${tokens.closing.text}`);
  }

  advance(source.length);
  return parts.join("");
}

function search(pattern: RegExp, source: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(source);
}

function endOf(pattern: RegExp, source: string, offset: number, place: TemplatePlace, problem: string): number {
  const found = search(pattern, source, offset);
  if (found === null) throw syntaxError(problem, place);
  return found.index + found[0].length;
}

/** Returns whether a tag has only `node` or `vars`, and the template gives that name no meaning of its own. */
export function printsAllVariables(tokens: JinjaTagTokens, source: string): boolean {
  const name = tokens.peek().text;
  const isAlone = (name === "node" || name === "vars") && tokens.peek(1).kind === "end";
  return (
    isAlone &&
    !new RegExp(`\\{%[-+]?\\s*(for|set|with|macro|call)\\b[^%=]*?\\b${name}\\s*(=|[,)]|in\\b|%)`).test(source)
  );
}

type Printer = "_result" | "_print" | "_print_all";

function output(opening: string, tokens: JinjaTagTokens, context: RewriteContext, printer: Printer): string {
  const isWhole = printer === "_result";
  const value = new ExpressionRewriter(tokens, { ...context, literalBackslashes: context.file === "" }).tuple();
  const { place } = value;
  const isDecimalText = value.keepsDecimal
    ? "false"
    : `_out is float and not ${hostCall("_observe decimal", place, [])}`;
  const isText = `_out is string or ${isWhole ? isDecimalText : "_out is integer or _out is float"}`;
  const { code } = context.watch("{{", { positional: [{ code: "_out", place }], named: [] }, { code: "_out", place });
  const printed = hostCall(printer, place, ["_out"]);
  return `{%${opening[2] ?? "+"} set _out = ${guardDefined(value)} %}{{ ${code} if ${isText} else ${printed}`;
}

function statement(tokens: JinjaTagTokens, context: RewriteContext, scopes: BlockScopes): string {
  const expressions = new ExpressionRewriter(tokens, { ...context, literalBackslashes: false });
  const keyword = tokens.name();
  const code = `${keyword} ${statementBody(keyword, tokens, expressions, context)}`;
  // Jinja2 tolerates a Python-style colon at the end of a statement.
  tokens.accept(":");
  return scopes.enclose(keyword, code);
}

function statementBody(
  keyword: string,
  tokens: JinjaTagTokens,
  expressions: ExpressionRewriter,
  context: RewriteContext,
): string {
  switch (keyword) {
    case "if":
    case "elif":
      return guardCondition(expressions.expression());
    case "for": {
      const target = copyUntil(tokens, "in");
      tokens.expect("in");
      const items = loopItems(expressions.tuple(() => expressions.disjunction()));
      const filter = tokens.accept("if") ? `if ${guardCondition(expressions.expression())}` : "";
      return `${target} in ${items} ${filter} ${tokens.accept("recursive") ?? ""}`;
    }
    case "set": {
      const target = copyUntil(tokens, "=");
      if (!tokens.accept("=")) return target;
      // In a macro, the engine does not look outside for a name that the same statement assigns.
      return `_out = ${guardDefined(expressions.tuple())} %}{% set ${target.includes(",") ? `(${target})` : target} = _out`;
    }
    case "include":
    case "import":
    case "from":
    case "extends": {
      const { literal, place } = expressions.expression();
      if (literal === undefined)
        throw syntaxError(
          `${keyword} needs a fixed file name`,
          place,
          "Write the name in quotes, and choose between files with {% if %}.",
        );
      return `"${context.include(literal, place)}" ${copyUntil(tokens).replace(/with(out)? context$/, "")}`;
    }
    case "break":
    case "continue":
      // Ansible has neither, and the engine crashes on them inside `with`.
      throw syntaxError(`unknown statement ${keyword}`, tokens.place, "Filter the loop: {% for x in list if … %}.");
    case "call":
      return `${tokens.peek().text === "(" ? `${copyUntil(tokens, ")")}${tokens.next().text}` : ""} ${expressions.expression().code}`;
    default: {
      // `with`, `macro` and `filter` have expressions only after an equals sign.
      let code = copyUntil(tokens, "=", ":");
      while (tokens.accept("=")) code += `=${guardDefined(expressions.expression())}${copyUntil(tokens, "=", ":")}`;
      return code;
    }
  }
}

/**
 * Returns the code for a loop's items. It rejects strings, because looping over characters is never what was intended.
 */
function loopItems(items: JinjaCode): string {
  if (items.type === "list") return items.code;
  const { code, place } = items;
  return `(${code} if ${code} is iterable and ${code} is not mapping and ${code} is not string and ${code} else ${hostCall("_items", place, [guardDefined(items)])})`;
}

function copyUntil(tokens: JinjaTagTokens, ...stops: readonly string[]): string {
  const words: string[] = [];
  while (!tokens.isDone && !stops.includes(tokens.peek().text)) words.push(tokens.next().text);
  return words.join(" ");
}
