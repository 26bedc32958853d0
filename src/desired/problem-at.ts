import type { Diagnostic, RefusalIfNew } from "../kit/diagnostic.ts";
import type { YamlPath } from "../model/yaml/place.ts";
import type { YamlSource } from "../model/yaml/read-yaml.ts";

export interface ProblemText extends RefusalIfNew, Pick<Diagnostic, "variable"> {
  readonly code: string;
  /** The severity, which defaults to `error`. */
  readonly severity?: Diagnostic["severity"];
  readonly message: string;
  readonly hint: string;
}

/** Creates a diagnostic located at a key or value of a YAML file. */
export function problemAt(
  source: YamlSource,
  path: YamlPath,
  part: "key" | "value",
  { severity = "error", ...text }: ProblemText,
): Diagnostic {
  return { ...text, severity, file: source.file, ...source.locate(path, part), key: path.join(".") };
}

/** Creates a diagnostic about a whole file. */
export function fileDiagnostic(file: string, { severity = "error", ...text }: ProblemText): Diagnostic {
  return { ...text, severity, file, line: 1, column: 1, key: "" };
}
