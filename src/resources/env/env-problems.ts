import type { ResourceProblem } from "../contract.ts";
import { inlineSecretProblems } from "../key-problems.ts";
import { removablePathProblems } from "../paths/path-problems.ts";
import { type EnvFormatName, envFormatOf } from "./env-formats.ts";

interface EnvDeclaration {
  readonly path: string;
  readonly vars: Readonly<Record<string, string | { readonly secret_ref: string }>>;
  readonly format?: EnvFormatName | undefined;
  readonly state: "present" | "absent";
}

/**
 * Validates what the `env` schema cannot express: plaintext secrets, and names or values that an environment file
 * cannot hold.
 */
export function envProblems(spec: EnvDeclaration): readonly ResourceProblem[] {
  const { vars, state } = spec;
  return [
    ...removablePathProblems(spec),
    ...absentProblems(state, vars),
    ...inlineSecretProblems("vars", vars),
    ...unfit(spec),
  ];
}

function absentProblems(state: EnvDeclaration["state"], vars: EnvDeclaration["vars"]): readonly ResourceProblem[] {
  if (state === "present" || Object.keys(vars).length === 0) return [];
  const hint = "remove vars, or set state: present";
  return [
    { code: "content-of-absent", severity: "error", key: "vars", message: "an absent file has no variables", hint },
  ];
}

/**
 * Reports variables that an environment file cannot hold. Secret values are unknown here, so only their names are
 * checked.
 */
function unfit(spec: EnvDeclaration): readonly ResourceProblem[] {
  const values = Object.entries(spec.vars).map(
    ([name, value]) => [name, typeof value === "string" ? value : ""] as const,
  );
  const formatted = envFormatOf(spec).write(new Map(values));
  if (formatted.kind === "formatted") return [];

  return formatted.problems.map(({ code, name, message, hint }) => ({
    code: `env-${code}`,
    severity: "error" as const,
    key: name === "" ? "vars" : `vars.${name}`,
    message: name === "" ? message : `${name}: ${message}`,
    hint,
  }));
}
