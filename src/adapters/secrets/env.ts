import { type SecretSource, secretNotAllowedProblem } from "./contract.ts";

/**
 * Resolves `env:NAME` secrets. An empty variable counts as absent, because GitHub Actions passes one for a missing or
 * inaccessible secret.
 */
export function envSource(environment: Readonly<Record<string, string | undefined>>): SecretSource {
  return async (name, { env }) => {
    if (!env.includes(name))
      return secretNotAllowedProblem(`the variable ${name}`, `Add ${name} to secrets.env there.`);
    const value = Object.hasOwn(environment, name) ? environment[name] : undefined;
    if (value === undefined) return { kind: "absent", why: `the variable ${name} is not set here` };
    if (value === "") return { kind: "absent", why: `the variable ${name} is empty here` };
    return { kind: "value", value };
  };
}
