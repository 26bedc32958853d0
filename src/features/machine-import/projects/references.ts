import type { Span } from "../../../resources/compose/project/dotenv.ts";
import { readReference } from "../../../resources/compose/project/interpolate.ts";

/** A use of a variable, such as `${TAG:-1}`. */
export interface VariableReference extends Span {
  readonly name: string;
  /** Such as `:-`, or empty if there is none. */
  readonly operator: string;
  readonly operand: Span;
}

/** Returns the references in a part of a text, without those that are nested in them. */
export function findReferences(text: string, { start, end }: Span): readonly VariableReference[] {
  const written = text.slice(start, end);
  const found: VariableReference[] = [];
  for (let at = written.indexOf("$"); at !== -1; at = written.indexOf("$", at)) {
    const reference = readReference(written, at);
    if (reference === null) break;
    if (reference.name !== "" && written[at - 1] !== "\\") {
      const last = start + reference.end;
      const operand = { start: last - 1 - reference.operand.length, end: last - 1 };
      const operator = reference.operator.replace("}", "");
      found.push({ name: reference.name, operator, operand, start: start + at, end: last });
    }
    at = reference.end;
  }
  return found;
}

/** Returns the references with all that are nested in them. */
export function findAllReferences(text: string, span: Span, depth = 0): readonly VariableReference[] {
  return findReferences(text, span).flatMap((reference) => [
    reference,
    ...(reference.operator === "" || depth >= MAX_NESTING ? [] : findAllReferences(text, reference.operand, depth + 1)),
  ]);
}

export const MAX_NESTING = 20;

/** Returns the parts of `whole` that are outside `inner`, which are in order. */
export function spansAround(whole: Span, inner: readonly Span[]): readonly Span[] {
  const starts = [whole.start, ...inner.map(({ end }) => end)];
  return starts.map((start, index) => ({ start, end: inner[index]?.start ?? whole.end }));
}
