import * as z from "zod";
import { ENVIRONMENT_NAME } from "../../kit/environment-file/environment-name.ts";
import { managedSecret } from "./managed-secret.ts";

/** Where the value of a secret comes from; the repository holds only this (host-state §2, DESIGN §3.2). */
export interface SecretRef {
  readonly scheme: SecretScheme;
  /** `env`: a variable's name. `file`: a path below the folder of secrets. `age`: one below the repository. */
  readonly target: string;
}

export const SECRET_SCHEMES = ["env", "file", "age"] as const;
export type SecretScheme = (typeof SECRET_SCHEMES)[number];

/** All that a reference may name (DESIGN §3); what is encrypted for the runner's own key, `age:`, needs no leave. */
export interface SecretReach {
  /** Variables of the runner. */
  readonly env: readonly string[];
  /** Absolute; null: there are no files of secrets. */
  readonly folder: string | null;
}

/** Credentials of the controller and of what runs it: with one of them a line of a role could hand the fleet to a node. */
const OWN_VARIABLE = /^(ROLLCALL|GITHUB|GH|ACTIONS|RUNNER|INPUT|GIT|SSH)_/i;

/** The name of a variable that a role may have. */
export const secretVariable = z
  .string()
  .regex(ENVIRONMENT_NAME, "must name an environment variable, such as API_TOKEN")
  .refine((name) => !OWN_VARIABLE.test(name), "must not name a variable of rollcall, GitHub, git or SSH");

/** As it was written, `env:API_TOKEN`: what digests, plans and reports carry instead of a value. */
export function secretRefText({ scheme, target }: SecretRef): string {
  return `${scheme}:${target}`;
}

/** The scalar of `secret_ref:`. Its complaints do not repeat what was written, which may be the secret itself. */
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

/** What is wrong with a target; null when nothing is. */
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
      : "must name a secret of `rollcall secret set NAME`, or an encrypted file whose name ends in .age";
  },
};

function isPlainPath(path: string): boolean {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is refused
  if (/[\u0000-\u001f\u007f]|^\s|\s$/.test(path)) return false;
  return path.split("/").every((part) => !["", ".", ".."].includes(part) && part.toLowerCase() !== ".git");
}
