import { formatEnvironmentFile } from "../../kit/environment-file/environment-file-format.ts";
import type { Problem } from "../contract.ts";
import { inlineSecrets } from "../key-problems.ts";
import { pathProblems } from "../paths/path-problems.ts";

interface EnvDeclaration {
  readonly path: string;
  readonly vars: Readonly<Record<string, string | { readonly secret_ref: string }>>;
  readonly state: "present" | "absent";
}

/** What the schema of an environment file cannot say: secrets in clear, and what no such file can carry (DESIGN §3.2). */
export function envProblems({ path, vars, state }: EnvDeclaration): readonly Problem[] {
  return [...pathProblems(path), ...absentProblems(state, vars), ...inlineSecrets("vars", vars), ...unfit(vars)];
}

function absentProblems(state: EnvDeclaration["state"], vars: EnvDeclaration["vars"]): readonly Problem[] {
  if (state === "present" || Object.keys(vars).length === 0) return [];
  const hint = "remove vars, or set state: present";
  return [
    { code: "content-of-absent", severity: "error", key: "vars", message: "an absent file has no variables", hint },
  ];
}

/** A secret's value is not known here; its name is judged with an empty one. */
function unfit(vars: EnvDeclaration["vars"]): readonly Problem[] {
  const values = Object.entries(vars).map(([name, value]) => [name, typeof value === "string" ? value : ""] as const);
  const formatted = formatEnvironmentFile(new Map(values));
  if (formatted.kind === "formatted") return [];
  return formatted.problems.map(({ code, name, message, hint }) => ({
    code: `env-${code}`,
    severity: "error" as const,
    key: name === "" ? "vars" : `vars.${name}`,
    message: name === "" ? message : `${name}: ${message}`,
    hint,
  }));
}
