import * as z from "zod";
import { ENVIRONMENT_NAME } from "../../kit/environment-file/environment-name.ts";
import { formatCommand } from "../next-step.ts";
import { managedSecret } from "./managed-secret.ts";

/** A reference to the source of a secret. The repository contains only this reference, not the value. */
export interface SecretRef {
  readonly scheme: SecretScheme;
  /** A variable name for `env`, a path in the secrets directory for `file`, or a name or repository path for `age`. */
  readonly target: string;
}

export const SECRET_SCHEMES = ["env", "file", "age"] as const;
export type SecretScheme = (typeof SECRET_SCHEMES)[number];

/**
 * The sources that secret references may use. `age:` references need no permission, since they are encrypted for the
 * runner's key.
 */
export interface AllowedSecretSources {
  /** The allowed environment variables of the runner. */
  readonly env: readonly string[];
  /** The absolute path of the secrets directory, or null if file secrets are not allowed. */
  readonly folder: string | null;
}

/**
 * Matches the credentials of the controller and its CI runner. A role that could read them could give a node control of
 * the fleet.
 */
const OWN_VARIABLE = /^(ROLLCALL|GITHUB|GH|ACTIONS|RUNNER|INPUT|GIT|SSH)_/i;

/** The name of an environment variable that a role may use as a secret. */
export const secretVariable = z
  .string()
  .regex(ENVIRONMENT_NAME, "must name an environment variable, such as API_TOKEN")
  .refine((name) => !OWN_VARIABLE.test(name), "must not name a variable of rollcall, GitHub, git or SSH");

/**
 * Formats a reference as written, such as `env:API_TOKEN`. Digests, plans and reports use this instead of the value.
 */
export function secretRefText({ scheme, target }: SecretRef): string {
  return `${scheme}:${target}`;
}

/** Parses the value of `secret_ref`. Error messages never repeat the input, which may be the secret itself. */
export const secretRef = z
  .string()
  .transform((written, context): SecretRef => {
    const [scheme = "", ...rest] = written.split(":");
    const target = rest.join(":");
    const message = isScheme(scheme) ? PROBLEMS[scheme](target) : "must start with env:, file: or age:";
    if (message === null) return { scheme: scheme as SecretScheme, target };
    context.addIssue({ code: "custom", message });
    return z.NEVER;
  })
  .meta({ pattern: "^(env:[A-Za-z_][A-Za-z0-9_]*|file:.+|age:[A-Za-z0-9][A-Za-z0-9_-]*|age:.+\\.age)$" });

function isScheme(word: string): word is SecretScheme {
  return (SECRET_SCHEMES as readonly string[]).includes(word);
}

/** Validators for each scheme, which return an error message or null. */
const PROBLEMS: Readonly<Record<SecretScheme, (target: string) => string | null>> = {
  env(name) {
    if (!ENVIRONMENT_NAME.test(name)) return "must name an environment variable, such as env:API_TOKEN";
    return OWN_VARIABLE.test(name) ? "must not name a variable of rollcall, GitHub, git or SSH" : null;
  },
  file(path) {
    if (isPlainPath(path)) return null;
    return "must name a file below secrets.folder by a plain path: no leading /, //, ./, ../ or .git";
  },
  age(path) {
    if (managedSecret(`age:${path}`) !== null) return null;
    if (!isPlainPath(path))
      return "must name a file of the repository by a plain path: no leading /, //, ./, ../ or .git";
    return path.endsWith(".age")
      ? null
      : `must name a secret of \`${formatCommand("secret set", "NAME")}\`, or an encrypted file whose name ends in .age`;
  },
};

function isPlainPath(path: string): boolean {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is refused
  if (/[\u0000-\u001f\u007f]|^\s|\s$/.test(path)) return false;
  return path.split("/").every((part) => !["", ".", ".."].includes(part) && part.toLowerCase() !== ".git");
}
