import { CST, Lexer } from "yaml";
import { type Diagnostic, ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { plural } from "../../kit/text.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { fileDiagnostic } from "../problem-at.ts";

/** An import leaves this in place of a task, a variable or an entry. */
const OF_TASK = /^# TODO \S.*?:\d+: /;
/** An import leaves this on a resource that differs from its task. People write the same, so it counts only in an imported role. */
const OF_RESOURCE = /^# TODO: /;
const IMPORTED = /^(description: ["']?Imported from |# Change this to enforce when no TODO is left)/m;

/**
 * Returns the lines of a role's manifest on which an import has left a TODO. The comments are the only record, so the
 * roles of every release have it, and no digest covers it.
 */
export function findImportTodos(text: string): readonly number[] {
  if (!text.includes("# TODO")) return [];
  const isImported = IMPORTED.test(text);

  const lines: number[] = [];
  let line = 1;
  let isInScalar = false;
  for (const token of new Lexer().lex(text)) {
    const isTodo = OF_TASK.test(token) || (isImported && OF_RESOURCE.test(token));
    if (isTodo && !isInScalar) lines.push(line);
    isInScalar = token === CST.SCALAR;
    line += token.split("\n").length - 1;
  }
  return lines;
}

/** Returns the warning for an enforced role whose import is not finished. */
export function warnOfImportTodos({ file, text }: YamlSource, role: string): readonly Diagnostic[] {
  const lines = findImportTodos(text);
  const [line] = lines;
  if (line === undefined) return [];

  const warning = fileDiagnostic(file, {
    code: "unresolved-todo",
    ...ERROR_IF_NEW,
    message: `the role ${role} is enforced, but has ${plural(lines.length, "TODO")} from its import, so it does not do all that Ansible did`,
    hint: "Resolve each TODO and delete its comment, or set `mode: observe`.",
  });
  return [{ ...warning, line }];
}
