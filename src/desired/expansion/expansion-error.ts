import { cached } from "../../kit/cached.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import type { TemplatePlace } from "../../templates/jinja/template-error.ts";
import type { ProblemText } from "../problem-at.ts";
import { problemAt } from "../problem-at.ts";

/** The YAML file and key path at which a value is defined. */
export interface SourceOrigin {
  readonly source: YamlSource;
  readonly path: YamlPath;
}

export function childOrigin({ source, path }: SourceOrigin, step: string | number): SourceOrigin {
  return { source, path: [...path, step] };
}

/** Aborts the expansion of one resource for one node. */
export class ExpansionError extends Error {
  readonly diagnostics: readonly Diagnostic[];

  constructor(diagnostics: readonly Diagnostic[]) {
    super(diagnostics[0]?.message);
    this.diagnostics = diagnostics;
  }

  /** True if the only problems are undefined variables or facts, which matter only if a template uses the value. */
  get isUndefined(): boolean {
    return this.diagnostics.every(({ code }) => code === "undefined-variable" || code === "missing-fact");
  }
}

/**
 * Creates an `ExpansionError` at `origin`. `place` narrows the position to a line of a template file or of the inline
 * text.
 */
export function expansionErrorAt(
  { source, path }: SourceOrigin,
  { code, message, hint, variable, severity = "error" }: ProblemText,
  place?: TemplatePlace,
): ExpansionError {
  const found = problemAt(source, path, "value", {
    code,
    message,
    hint,
    severity,
    ...(variable !== undefined && { variable }),
  });
  if (place === undefined) return new ExpansionError([found]);
  if (place.file !== "") return new ExpansionError([{ ...found, ...place, column: 1 }]);
  const isBlock = source.text.split("\n")[found.line - 1]?.[found.column - 1] === "|";
  return new ExpansionError([isBlock ? { ...found, line: found.line + place.line, column: 1 } : found]);
}

export function catchExpansionError<Result>(task: () => Result): Result | ExpansionError {
  try {
    return task();
  } catch (error) {
    if (error instanceof ExpansionError) return error;
    throw error;
  }
}

/** Collects diagnostics across nodes and reports each problem once, listing the affected nodes. */
export class NodeDiagnostics {
  readonly #found = new Map<string, { readonly diagnostic: Diagnostic; readonly nodes: Set<string> }>();

  /** The number of diagnostics that were added, including repetitions. */
  count = 0;

  add(diagnostics: readonly Diagnostic[], node?: string): void {
    this.count += diagnostics.length;
    for (const diagnostic of diagnostics) {
      const { file, line, column, code } = diagnostic;
      const { nodes } = cached(this.#found, `${file} ${line} ${column} ${code}`, () => ({
        diagnostic,
        nodes: new Set<string>(),
      }));
      if (node !== undefined) nodes.add(node);
    }
  }

  list(): Diagnostic[] {
    return [...this.#found.values()].map(({ diagnostic, nodes }) =>
      nodes.size === 0
        ? diagnostic
        : { ...diagnostic, message: `${diagnostic.message} (for ${abbreviateList([...nodes])})` },
    );
  }
}
