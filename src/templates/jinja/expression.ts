import { filterCall, methodCall, nodesCall, testCall, type ValueGuard } from "./calls.ts";
import {
  argumentList,
  asTextCode,
  type CallArguments,
  guardCondition,
  guardDefined,
  hostCall,
  hostFilter,
  type JinjaCode,
  NO_ARGUMENTS,
  type OperationWatcher,
} from "./guards.ts";
import { syntaxError } from "./template-error.ts";
import { decodeStringLiteral, type JinjaTagTokens } from "./tokens.ts";

export interface ExpressionContext {
  /** Collects each variable that is read, as a path of its name and keys, such as `["node", "labels", "env"]`. */
  readonly reads: string[][];
  readonly inspect: ValueGuard;
  readonly watch: OperationWatcher;
  /**
   * Whether backslashes in string literals are literal. As in Ansible, they are inside `{{ }}` in a YAML value, since
   * YAML has its own escapes.
   */
  readonly literalBackslashes: boolean;
}

const ORDERINGS: Readonly<Record<string, string>> = { "<": "lt", "<=": "le", ">": "gt", ">=": "ge" };
const CONSTANTS = /^([Tt]rue|[Ff]alse|[Nn]one)$/;
const AFTER_TEST = new Set(["and", "or", "else", "if", "is", "in", "not", "recursive"]);
const IMPURE_FUNCTIONS = new Set(["lookup", "query", "q", "now", "lipsum", "randrange", "debug"]);
const DEEPEST = 60;

/**
 * Parses a Jinja2 expression and rewrites it with guards for MiniJinja. The methods follow Jinja2's precedence, lowest
 * first.
 */
export class ExpressionRewriter {
  readonly #tokens: JinjaTagTokens;
  readonly #context: ExpressionContext;
  #depth = 0;

  constructor(tokens: JinjaTagTokens, context: ExpressionContext) {
    this.#tokens = tokens;
    this.#context = context;
  }

  /** Parses one expression, or several separated by commas. */
  tuple(item: () => JinjaCode = () => this.expression()): JinjaCode {
    const first = item();
    if (this.#tokens.peek().text !== ",") return first;
    const items = [first];
    while (this.#tokens.accept(",") && !this.#tokens.isDone && this.#tokens.peek().text !== ")") items.push(item());
    return { code: `[${items.map(guardDefined).join(", ")}]`, place: first.place, type: "list" };
  }

  expression(): JinjaCode {
    if (++this.#depth > DEEPEST) throw syntaxError("this expression is nested too deeply", this.#tokens.place);
    let value = this.disjunction();
    while (this.#tokens.accept("if")) {
      const test = guardCondition(this.disjunction());
      const otherwise = this.#tokens.accept("else") ? guardDefined(this.expression()) : '""';
      value = { code: `(${guardDefined(value)} if ${test} else ${otherwise})`, place: value.place };
    }
    this.#depth--;
    return value;
  }

  disjunction(): JinjaCode {
    return this.#logical("or", () => this.#logical("and", () => this.#negation()));
  }

  #logical(operator: string, operand: () => JinjaCode): JinjaCode {
    const first = operand();
    const all = [first];
    while (this.#tokens.accept(operator)) all.push(operand());
    if (all.length === 1) return first;
    const code = `(${all.map((expression) => (expression === all.at(-1) ? guardDefined(expression) : guardCondition(expression))).join(` ${operator} `)})`;
    return { code, place: first.place, ...(all.every(({ type }) => type === "boolean") ? { type: "boolean" } : {}) };
  }

  #negation(): JinjaCode {
    const { place } = this.#tokens;
    return this.#tokens.accept("not")
      ? { code: `(not ${guardCondition(this.#negation())})`, place, type: "boolean" }
      : this.#comparison();
  }

  #comparison(): JinjaCode {
    let left = this.#sum();
    const { place } = left;
    const parts: string[] = [];
    for (;;) {
      const operator = this.#tokens.accept("==", "!=", "in", "not", ...Object.keys(ORDERINGS));
      if (operator === null)
        return parts.length === 0 ? left : { code: `(${parts.join(" and ")})`, place, type: "boolean" };

      if (operator === "not") this.#tokens.expect("in");
      const right = this.#sum();
      const operands = [left, right].map((expression) => guardDefined(this.#context.inspect(expression)));

      const ordering = ORDERINGS[operator];
      parts.push(
        ordering === undefined
          ? this.#watched(operator, [left, right], {
              code: operands.join(operator === "not" ? " not in " : ` ${operator} `),
              place,
            }).code
          : hostCall(`is ${ordering}`, place, operands),
      );
      left = right;
    }
  }

  #watched(operation: string, inputs: readonly JinjaCode[], result: JinjaCode, args = NO_ARGUMENTS): JinjaCode {
    return this.#context.watch(operation, { ...args, positional: [...inputs, ...args.positional] }, result);
  }

  #sum(): JinjaCode {
    const power = (): JinjaCode => this.#binary(["**"], () => this.#filtered(this.#unary()));
    return this.#binary(["+", "-"], () => this.#binary(["~"], () => this.#binary(["*", "/", "//", "%"], power)));
  }

  #binary(operators: readonly string[], operand: () => JinjaCode): JinjaCode {
    let left = operand();
    // Only neighbouring operands are watched, because repeating `left` would double the code with each operator.
    let previous = left;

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
          code: `(${guardDefined(left)} ${operator} ${operator.startsWith("/") ? divisor(right) : guardDefined(right)})`,
          place,
        };

      if (operator !== "%") left = this.#watched(operator, [previous, right], left);
      previous = right;
    }
    return left;
  }

  #unary(): JinjaCode {
    const { place } = this.#tokens;
    const sign = this.#tokens.accept("-", "+");
    if (sign === null) return this.#postfix();
    const value = this.#unary();
    return this.#watched("-", [value], { code: `(0 ${sign} ${guardDefined(value)})`, place, type: "number" });
  }

  /** Parses the next filter with its arguments, and applies it to `input`. */
  filter(input: JinjaCode): JinjaCode {
    const name = this.#pluginName();
    const args = this.#tokens.accept("(") ? this.#arguments() : NO_ARGUMENTS;
    const result = filterCall(name, input, args, this.#context.inspect);
    return this.#watched(name === "d" ? "default" : name, [input], result, args);
  }

  #filtered(input: JinjaCode): JinjaCode {
    if (this.#tokens.accept("|")) return this.#filtered(this.filter(input));
    if (!this.#tokens.accept("is")) return input;
    const not = this.#tokens.accept("not") ?? "";
    const name = this.#pluginName();
    const args = this.#testArguments();
    const code = `(${not} ${testCall(name, input, args, this.#context.inspect)})`;
    return this.#filtered(this.#watched(`is ${name}`, [input], { code, place: input.place, type: "boolean" }, args));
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

  #postfix(): JinjaCode {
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

  #access(mark: string, value: JinjaCode): { result: JinjaCode; key?: JinjaCode } {
    const { place } = value;
    const { inspect } = this.#context;
    if (mark === "(") return { result: this.#call(value) };
    if (mark === "[") return this.#subscript(value);
    const { kind, text: name } = this.#tokens.next();
    if (this.#tokens.accept("(")) return { result: methodCall(name, value, this.#arguments(), inspect) };
    const key: JinjaCode =
      kind === "number" ? { code: name, place } : { code: JSON.stringify(name), place, literal: name };
    return { result: { code: `${value.code}[${key.code}]`, place }, key };
  }

  #subscript(value: JinjaCode): { result: JinjaCode; key?: JinjaCode } {
    const tokens = this.#tokens;
    const { place } = value;
    const bounds: (JinjaCode | undefined)[] = [];
    do bounds.push([":", "]"].includes(tokens.peek().text) ? undefined : this.expression());
    while (tokens.accept(":"));
    tokens.expect("]");

    const [key] = bounds;
    if (key === undefined || bounds.length > 1)
      return {
        result: {
          code: `${guardDefined(this.#context.inspect(value))}[${bounds.map((expression) => (expression === undefined ? "" : guardDefined(expression))).join(":")}]`,
          place,
        },
      };

    // The keys of a map are always strings, so a numeric index is converted.
    const index =
      key.type === "text"
        ? key.code
        : `${guardDefined(key)} ~ "" if ${value.code} is mapping else ${guardDefined(key)}`;
    return { result: { code: `${value.code}[${index}]`, place }, key };
  }

  #call(callee: JinjaCode): JinjaCode {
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
      code: `${code}${argumentList(args, ["range", "dict", "namespace"].includes(code) ? guardDefined : (expression) => expression.code)}`,
      place,
    };
  }

  #arguments(): CallArguments {
    const positional: JinjaCode[] = [];
    const named: [string, JinjaCode][] = [];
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

  #primary(): JinjaCode {
    const tokens = this.#tokens;
    const { place } = tokens;
    if (tokens.accept("["))
      return { code: `[${this.#until("]", () => guardDefined(this.expression())).join(", ")}]`, place, type: "list" };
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

  #string(): JinjaCode {
    const { place } = this.#tokens;
    let literal = "";
    while (this.#tokens.peek().kind === "string") {
      const written = this.#tokens.next().text;
      literal += this.#context.literalBackslashes ? written.slice(1, -1) : decodeStringLiteral(written);
    }
    return { code: JSON.stringify(literal), place, type: "text", literal };
  }

  #map(): string {
    const entries = this.#until("}", () => {
      const key = `${guardDefined(this.expression())} ~ ""`;
      this.#tokens.expect(":");
      return [key, guardDefined(this.expression())];
    });
    return `({${entries.map((entry) => entry.join(": ")).join(", ")} })`;
  }
}

/** Guards a divisor against zero, for which the engine would print `inf`. */
function divisor(value: JinjaCode): string {
  return `(${guardDefined(value)} or ${hostCall("_zero_division", value.place, ["0"])})`;
}
