import { TIMED_OUT, withTimeLimit } from "../time-limit.ts";
import { fromEngine } from "./engine-values.ts";
import { callTemplateFunction, TEMPLATE_FUNCTIONS, TEMPLATE_TESTS } from "./functions/index.ts";
import { createJinjaEnvironment } from "./sandbox.ts";
import { limitError, syntaxError, TemplateError, type TemplatePlace, typeError } from "./template-error.ts";
import { isList, isMap, type TemplateValue, type TemplateValueMap } from "./value.ts";

/** The rewritten templates of one rendering, keyed by their names in the engine. The first is the main template. */
export interface TemplateProgram {
  readonly sources: ReadonlyMap<string, { readonly file: string; readonly code: string }>;
  readonly trimBlocks: boolean;
  readonly lstripBlocks: boolean;
  /** Whether the template only inserts or compares variables, so that its time is bounded by the size of its output. */
  readonly onlyInserts: boolean;
}

/**
 * The result of a rendering, or a request for the nodes that match `selectors`, after which the rendering is repeated.
 */
export type EngineResult = { readonly value: TemplateValue } | { readonly selectors: readonly string[] };

export type TemplateGlobals = Readonly<Record<string, TemplateValue | undefined>>;

/** Receives each call of a template function, and each operation that the program reports with `_observe`. */
export type CallObserver = (
  name: string,
  args: readonly TemplateValue[],
  named: TemplateValueMap,
  place: TemplatePlace | undefined,
) => void;

/** The engine also counts the bytes that it copies, so appending 10,000 lines to a text takes most of these. */
const INSTRUCTIONS = 100_000_000;
const MAX_PROGRAMS = 2000;

let engine: Engine | undefined;

/**
 * Renders a program in the engine under a time limit. `globals._nodes` holds the known node lists, keyed by their
 * selectors as JSON.
 */
export function runTemplateProgram(
  program: TemplateProgram,
  globals: TemplateGlobals | null,
  observe?: CallObserver,
): EngineResult {
  if (engine === undefined || engine.programs.size > MAX_PROGRAMS) engine = new Engine();
  // A time limit starts a thread, which costs more than such a rendering.
  if (program.onlyInserts) return engine.run(program, globals, observe);

  // The engine's count of instructions misses the work of its filters, such as regular expressions.
  const result = withTimeLimit(() => {
    engine ??= new Engine();
    return engine.run(program, globals, observe);
  }, discardEngine);
  if (result === TIMED_OUT) throw limitError("takes more than a second");
  return result;
}

function discardEngine(): void {
  engine = undefined;
}

class Engine {
  readonly programs = new Set<string>();
  readonly #environment = createJinjaEnvironment();
  readonly #globals = new Map<string, TemplateValue>();
  /**
   * The first result or error from a host function. It is stored because exceptions must not cross the engine's stack
   * frames.
   */
  #report: EngineResult | TemplateError | undefined;
  #observe: CallObserver | undefined;

  constructor() {
    const environment = this.#environment;
    // The guards in the rewritten template decide where a name may be undefined.
    environment.undefinedBehavior = "chainable";

    // Debug output would print values.
    environment.debug = false;
    environment.fuel = INSTRUCTIONS;
    environment.pycompat = true;
    environment.addFilter("_host", (args: unknown, name: string, file: string, line: number, named: unknown) =>
      this.#call(name, args, named, { file, line }),
    );

    // `map`, `select` and `{% filter %}` look these up by name.
    for (const name of Object.keys(TEMPLATE_FUNCTIONS))
      environment.addFilter(name, (...args: unknown[]) => this.#call(name, args));
    for (const name of Object.keys(TEMPLATE_TESTS))
      environment.addTest(name, (...args: unknown[]) => this.#call(`is ${name}`, args) === true);
  }

  /** Renders a program. If `globals` is null, the program is only parsed. */
  run(program: TemplateProgram, globals: TemplateGlobals | null, observe?: CallObserver): EngineResult {
    const [main = ""] = program.sources.keys();
    this.#report = undefined;
    this.#observe = observe;

    let result: EngineResult | TemplateError;
    try {
      if (!this.programs.has(main)) this.#load(main, program);
      if (globals === null) return { value: null };
      this.#setGlobals(globals);
      result = { value: this.#environment.renderTemplate(main, {}) };
    } catch (error) {
      result = engineError(error as Error, program);
    }

    result = this.#report ?? result;
    if (result instanceof TemplateError) throw result;
    return result;
  }

  #load(main: string, { sources, trimBlocks, lstripBlocks }: TemplateProgram): void {
    Object.assign(this.#environment, { trimBlocks, lstripBlocks });
    for (const [name, { code }] of sources) this.#environment.addTemplate(name, code);
    this.programs.add(main);
  }

  /** Updates the engine's globals, skipping unchanged values. `globals` lists every name that the program reads. */
  #setGlobals(globals: TemplateGlobals): void {
    for (const [name, value] of Object.entries(globals)) {
      if (this.#globals.get(name) === value) continue;
      if (value === undefined) {
        this.#globals.delete(name);
        this.#environment.removeGlobal(name);
      } else {
        this.#globals.set(name, value);
        this.#environment.addGlobal(name, value);
      }
    }
  }

  #call(name: string, written: unknown, options?: unknown, place?: TemplatePlace): unknown {
    if (this.#report !== undefined) return null;

    try {
      const args = fromEngine(written);
      const named = fromEngine(options);
      if (!isList(args)) return null;
      this.#observe?.(name.replace(/^_observe /, ""), args, isMap(named) ? named : {}, place);
      if (name.startsWith("_observe ")) return null;
      if (name === "_nodes") return this.#nodesKey(args.map(String));
      if (name !== "_result") return callTemplateFunction(name, args, isMap(named) ? named : {});
      this.#report = { value: args[0] ?? null };
    } catch (error) {
      this.#report = error instanceof TemplateError ? error : typeError(`${name}: ${(error as Error).message}`);
      this.#report.place = place;
    }
    return null;
  }

  #nodesKey(selectors: readonly string[]): string {
    const key = JSON.stringify(selectors);
    const known = this.#globals.get("_nodes");
    if (!isMap(known) || known[key] === undefined) this.#report = { selectors };
    return key;
  }
}

/**
 * Converts an engine error to a `TemplateError`. The bindings provide only text, in the form `KIND: DETAIL (in
 * NAME:LINE)`.
 */
function engineError(error: Error, { sources }: TemplateProgram): TemplateError {
  if (error.name === "RuntimeError" || error instanceof RangeError) {
    discardEngine();
    return limitError("needs too much memory");
  }

  const [, message = error.message, name = "", line = "1"] =
    [...error.message.matchAll(/(?:caused by: )?(.*) \(in (\w+):(\d+)\)/g)].at(-1) ?? [];
  const place = { file: sources.get(name)?.file ?? "", line: Number(line) };
  if (message.startsWith("syntax error: ")) return syntaxError(message.replace("syntax error: ", ""), place);

  const isRunaway = /out of fuel|recursion limit|too many elements/.test(message);
  const withFileNames = message.replace(/\w+/g, (word) => sources.get(word)?.file || word);
  return Object.assign(isRunaway ? limitError("takes too many steps") : typeError(withFileNames), { place });
}
