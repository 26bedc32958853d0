import type { Span } from "../../../resources/compose/project/dotenv.ts";
import { escapeJinjaTags } from "../../../templates/jinja/escape-tags.ts";
import type { SecretSpan } from "./find-secrets.ts";
import { ambientVariable, type ReadProject, type SourceFile } from "./read-project.ts";
import { findAllReferences, spansAround } from "./references.ts";

interface Edit extends Span {
  readonly text: string;
}

/** A file as the repository gets it. */
export interface StackSource {
  readonly text: string;
  readonly isTemplate: boolean;
  /** The variables whose references were rewritten. */
  readonly rewritten: readonly string[];
}

/**
 * Replaces each secret of a file with a Jinja variable. The secret is the text as it is written, so the template renders
 * to the bytes that the node has.
 */
export function toStackSource(
  file: SourceFile,
  secrets: readonly SecretSpan[],
  project: ReadProject,
  variableFor: (name: string, value: string) => string,
): StackSource {
  const { text } = file;
  const isTemplate = secrets.length > 0;
  const literal = (part: string): string => (isTemplate ? escapeJinjaTags(part).replace(/\{$/, "{{ '{' }}") : part);
  const explicit = explicitReferences(file, project).filter(({ start, end }) =>
    secrets.every((secret) => end <= secret.start || start >= secret.end),
  );

  const edits: readonly Edit[] = [
    ...secrets.map(({ name, start, end }) => ({
      start,
      end,
      text: `{{ ${variableFor(name, text.slice(start, end))} }}`,
    })),
    ...explicit.map((edit) => ({ ...edit, text: literal(edit.text) })),
  ].sort((a, b) => a.start - b.start);
  const parts = spansAround({ start: 0, end: text.length }, edits).map(
    ({ start, end }, index) => literal(text.slice(start, end)) + (edits[index]?.text ?? ""),
  );
  return { text: parts.join(""), isTemplate, rewritten: explicit.map(({ name }) => name) };
}

/** A stack cannot depend on who runs Compose, so this writes out what Compose makes of `$PWD` and of unset variables. */
function explicitReferences(
  { kind, text, passages }: SourceFile,
  { running, variables }: ReadProject,
): readonly (Edit & { readonly name: string })[] {
  const references = passages.flatMap((passage) => (passage.isInterpolated ? findAllReferences(text, passage) : []));
  return references.flatMap(({ name, operator, start, end }) => {
    if (name === "PWD" && !text.slice(start + 1, end).includes("$"))
      return { name, start, end, text: running.directory };
    const isSet = variables.has(name) || name === "COMPOSE_PROJECT_NAME" || ambientVariable(name, "") !== undefined;
    return isSet || operator !== "" || kind !== "compose" ? [] : { name, start, end, text: `\${${name}:-}` };
  });
}
