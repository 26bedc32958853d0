import { filterCall, type Inspect, methodCall, nodesCall, testCall } from "./calls.ts";
import { KEY_ORDER } from "./engine-values.ts";
import {
  argumentList,
  asTextCode,
  type CallArguments,
  type Code,
  condition,
  defined,
  hostCall,
  hostFilter,
  NO_ARGUMENTS,
} from "./guards.ts";
import { syntaxError } from "./template-error.ts";
import { stringValue, type Tokens } from "./tokens.ts";

export interface ExpressionContext {
  /** Collects each variable that is read, as a path of its name and keys, such as `["node", "labels", "env"]`. */
  readonly reads: string[][];
  readonly inspect: Inspect;
  /**
   * Whether backslashes in string literals are literal. As in Ansible, they are inside `{{ }}` in a YAML value, since
   * YAML has its own escapes.
   */
  readonly literalBackslashes: boolean;
}

const ORDERINGS: Readonly<Record<string, string>> = { "<": "lt", "<=": "le", ">": "gt", ">=": "ge" };
const CONSTANTS = /^([Tt]rue|[Ff]alse|[Nn]one)$/;
const AFTER_TEST = new Set(["and", "or", "else", "if", "is", "in", "not", "recursive"]);
const IMPURE_FUNCTIONS = new Set(["lookup", "query", "q", "now", "lipsum", "debug"]);
const DEEPEST = 60;

/**
 * Parses a Jinja2 expression and rewrites it with guards for MiniJinja. The methods follow Jinja2's precedence, lowest
 * first.
 */
export class ExpressionRewriter {
  readonly #tokens: Tokens;
  readonly #context: ExpressionContext;
  #depth = 0;

  constructor(tokens: Tokens, context: ExpressionContext) {
    this.#tokens = tokens;
    this.#context = context;
  }

  /** Parses one expression, or several separated by commas. */
  tuple(item: () => Code = () => this.expression()): Code {
    const first = item();
    if (this.#tokens.peek().text !== ",") return first;
    const items = [first];
    while (this.#tokens.accept(",") && !this.#tokens.isDone && this.#tokens.peek().text !== ")") items.push(item());
    return { code: `[${items.map(defined).join(", ")}]`, place: first.place, type: "list" };
  }

  expression(): Code {
    if (++this.#depth > DEEPEST) throw syntaxError("this expression is nested too deeply", this.#tokens.place);
    let value = this.disjunction();
    while (this.#tokens.accept("if")) {
      const test = condition(this.disjunction());
      const otherwise = this.#tokens.accept("else") ? defined(this.expression()) : '""';
      value = { code: `(${defined(value)} if ${test} else ${otherwise})`, place: value.place };
    }
    this.#depth--;
    return value;
  }

  disjunction(): Code {
    return this.#logical("or", () => this.#logical("and", () => this.#negation()));
  }

  #logical(operator: string, operand: () => Code): Code {
    const first = operand();
    const all = [first];
    while (this.#tokens.accept(operator)) all.push(operand());
    if (all.length === 1) return first;
    const code = `(${all.map((one) => (one === all.at(-1) ? defined(one) : condition(one))).join(` ${operator} `)})`;
    return { code, place: first.place, ...(all.every(({ type }) => type === "boolean") ? { type: "boolean" } : {}) };
  }

  #negation(): Code {
    const { place } = this.#tokens;
    return this.#tokens.accept("not")
      ? { code: `(not ${condition(this.#negation())})`, place, type: "boolean" }
      : this.#comparison();
  }

  #comparison(): Code {
    let left = this.#sum();
    const { place } = left;
    const parts: string[] = [];
    for (;;) {
      const operator = this.#tokens.accept("==", "!=", "in", "not", ...Object.keys(ORDERINGS));
      if (operator === null)
        return parts.length === 0 ? left : { code: `(${parts.join(" and ")})`, place, type: "boolean" };
      if (operator === "not") this.#tokens.expect("in");
      const right = this.#sum();
      const operands = [left, right].map((one) => defined(this.#context.inspect(one)));
      const ordering = ORDERINGS[operator];
      parts.push(
        ordering === undefined
          ? operands.join(operator === "not" ? " not in " : ` ${operator} `)
          : hostCall(`is ${ordering}`, place, operands),
      );
      left = right;
    }
  }

  #sum(): Code {
    const power = (): Code => this.#binary(["**"], () => this.#filtered(this.#unary()));
    return this.#binary(["+", "-"], () => this.#binary(["~"], () => this.#binary(["*", "/", "//", "%"], power)));
  }

  #binary(operators: readonly string[], operand: () => Code): Code {
    let left = operand();
    const { place } = left;
    for (
      let operator = this.#tokens.accept(...operators);
      operator !== null;
      operator = this.#tokens.accept(...operators)
    ) {
      const right = operand();
      if (operator === "~") left = { code: `(${asTextCode(left)} ~ ${asTextCode(right)})`, place, type: "text" };
      else if (operator === "%") left = hostFilter("_percent", left, { positional: [right], named: [] });
      else
        left = {
          code: `(${defined(left)} ${operator} ${operator.startsWith("/") ? divisor(right) : defined(right)})`,
          place,
        };
    }
    return left;
  }

  #unary(): Code {
    const { place } = this.#tokens;
    const sign = this.#tokens.accept("-", "+");
    return sign === null ? this.#postfix() : { code: `(0 ${sign} ${defined(this.#unary())})`, place, type: "number" };
  }

  /** Parses the next filter with its arguments, and applies it to `input`. */
  filter(input: Code): Code {
    return filterCall(
      this.#pluginName(),
      input,
      this.#tokens.accept("(") ? this.#arguments() : NO_ARGUMENTS,
      this.#context.inspect,
    );
  }

  #filtered(input: Code): Code {
    if (this.#tokens.accept("|")) return this.#filtered(this.filter(input));
    if (!this.#tokens.accept("is")) return input;
    const not = this.#tokens.accept("not") ?? "";
    const test = testCall(this.#pluginName(), input, this.#testArguments(), this.#context.inspect);
    return this.#filtered({ code: `(${not} ${test})`, place: input.place, type: "boolean" });
  }

  #testArguments(): CallArguments {
    if (this.#tokens.accept("(")) return this.#arguments();
    const next = this.#tokens.peek();
    const hasOne = next.kind === "operator" ? next.text === "[" : next.kind !== "end" && !AFTER_TEST.has(next.text);
    return hasOne ? { positional: [this.#postfix()], named: [] } : NO_ARGUMENTS;
  }

  /** Parses a filter or test name and drops its collection prefix, so `ansible.builtin.quote` becomes `quote`. */
  #pluginName(): string {
    const name = this.#tokens.name();
    return this.#tokens.accept(".") ? this.#pluginName() : name;
  }

  #postfix(): Code {
    const tokens = this.#tokens;
    const start = tokens.position;
    let value = this.#primary();
    let path = tokens.position === start + 1 && value.label !== undefined ? [value.label] : null;
    if (path !== null) this.#context.reads.push(path);
    for (let mark = tokens.accept(".", "[", "("); mark !== null; mark = tokens.accept(".", "[", "(")) {
      const { result, key } = this.#access(mark, value);
      if (key?.literal === undefined) path = null;
      else path?.push(key.literal);
      value = key === undefined ? result : { ...result, label: tokens.textSince(start) };
    }
    return value;
  }

  #access(mark: string, value: Code): { result: Code; key?: Code } {
    const { place } = value;
    const { inspect } = this.#context;
    if (mark === "(") return { result: this.#call(value) };
    if (mark === "[") return this.#subscript(value);
    const { kind, text: name } = this.#tokens.next();
    if (this.#tokens.accept("(")) return { result: methodCall(name, value, this.#arguments(), inspect) };
    const key: Code = kind === "number" ? { code: name, place } : { code: JSON.stringify(name), place, literal: name };
    return { result: { code: `${value.code}[${key.code}]`, place }, key };
  }

  #subscript(value: Code): { result: Code; key?: Code } {
    const tokens = this.#tokens;
    const { place } = value;
    const bounds: (Code | undefined)[] = [];
    do bounds.push([":", "]"].includes(tokens.peek().text) ? undefined : this.expression());
    while (tokens.accept(":"));
    tokens.expect("]");
    const [key] = bounds;
    if (key === undefined || bounds.length > 1)
      return {
        result: {
          code: `${defined(this.#context.inspect(value))}[${bounds.map((one) => (one === undefined ? "" : defined(one))).join(":")}]`,
          place,
        },
      };
    // The keys of a map are always strings, so a numeric index is converted.
    const index =
      key.type === "text" ? key.code : `${defined(key)} ~ "" if ${value.code} is mapping else ${defined(key)}`;
    return { result: { code: `${value.code}[${index}]`, place }, key };
  }

  #call(callee: Code): Code {
    const { code, place } = callee;
    if (IMPURE_FUNCTIONS.has(code))
      throw syntaxError(
        `${code}() is not available: a plan depends on the repository alone`,
        place,
        "Use a variable, a secret_ref or {% include %}.",
      );
    const args = this.#arguments();
    if (code === "nodes") return nodesCall(callee, args);
    // A macro's arguments are not guarded, because the macro may test whether they are defined.
    return {
      code: `${code}${argumentList(args, ["range", "dict", "namespace"].includes(code) ? defined : (one) => one.code)}`,
      place,
    };
  }

  #arguments(): CallArguments {
    const positional: Code[] = [];
    const named: [string, Code][] = [];
    this.#until(")", () => {
      if (this.#tokens.peek(1).text !== "=") return positional.push(this.expression());
      const name = this.#tokens.name();
      this.#tokens.expect("=");
      return named.push([name, this.expression()]);
    });
    return { positional, named };
  }

  #until<Item>(closing: string, item: () => Item): Item[] {
    const items: Item[] = [];
    while (!this.#tokens.accept(closing)) {
      items.push(item());
      if (this.#tokens.peek().text !== closing) this.#tokens.expect(",");
    }
    return items;
  }

  #primary(): Code {
    const tokens = this.#tokens;
    const { place } = tokens;
    if (tokens.accept("["))
      return { code: `[${this.#until("]", () => defined(this.expression())).join(", ")}]`, place, type: "list" };
    if (tokens.accept("{")) return { code: this.#map(), place };
    if (tokens.accept("(")) {
      const inner = this.tuple();
      tokens.expect(")");
      return inner;
    }
    if (tokens.peek().kind === "operator") throw tokens.unexpected();
    if (tokens.peek().kind === "string") return this.#string();
    const { kind, text: code } = tokens.next();
    if (kind === "number") return { code, place, type: "number" };
    return CONSTANTS.test(code) ? { code: code.toLowerCase(), place } : { code, place, label: code };
  }

  #string(): Code {
    const { place } = this.#tokens;
    let literal = "";
    while (this.#tokens.peek().kind === "string") {
      const written = this.#tokens.next().text;
      literal += this.#context.literalBackslashes ? written.slice(1, -1) : stringValue(written);
    }
    return { code: JSON.stringify(literal), place, type: "text", literal };
  }

  #map(): string {
    const entries = this.#until("}", () => {
      const key = `${defined(this.expression())} ~ ""`;
      this.#tokens.expect(":");
      return [key, defined(this.expression())];
    });
    if (entries.length > 1) entries.push([JSON.stringify(KEY_ORDER), `[${entries.map(([key]) => key).join(", ")}]`]);
    return `({${entries.map((entry) => entry.join(": ")).join(", ")} })`;
  }
}

/** Guards a divisor against zero, for which the engine would print `inf`. */
function divisor(value: Code): string {
  return `(${defined(value)} or ${hostCall("_zero_division", value.place, ["0"])})`;
}
