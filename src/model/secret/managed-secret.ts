// `age:NAME` is a secret that `rollcall secret` manages. Once loaded, its reference is `age:NAME@REVISION`, so that a
// rotation changes the digests of the nodes that use it.

export const SECRETS_DIRECTORY = "roster/secrets/";
export const RECIPIENTS_FILE = `${SECRETS_DIRECTORY}recipients`;
export const SECRET_NAME = /^[A-Za-z0-9][\w-]{0,99}$/;

/** The drift reason for a run that has an older value of a secret than the node does. */
export const STALE_SECRET = "stale-secret";

export function secretFile(name: string): string {
  return `${SECRETS_DIRECTORY}${name}.age`;
}

export function revisionOf(sha256: string): string {
  return sha256.slice(0, 12);
}

export function managedSecret(
  reference: string,
): { readonly name: string; readonly revision: string | undefined } | null {
  const [, name = "", revision] = /^age:([^@]+)(?:@([0-9a-f]{12}))?$/.exec(reference) ?? [];
  return SECRET_NAME.test(name) ? { name, revision } : null;
}

export function withoutRevision(reference: string): string {
  const managed = managedSecret(reference);
  return managed === null ? reference : `age:${managed.name}`;
}

/** Removes the revision from every reference in a text. */
export function withoutRevisions(text: string): string {
  return text.replace(/(age:[\w-]+)@[0-9a-f]{12}/g, "$1");
}

export function staleSecretAdvice(references: readonly string[]): string {
  return `the run had an earlier value of ${references.join(", ")}; update it, or restore it on purpose with ROLLCALL_RESTORE_SECRETS=${references.join(",")}`;
}

export function recipientsIn(text: string): readonly string[] {
  return text
    .split("\n")
    .map((line) => line.replace(/#.*/, "").trim())
    .filter((line) => line !== "");
}

export function secretNames(paths: Iterable<string>): readonly string[] {
  return [...paths]
    .filter((path) => path.startsWith(SECRETS_DIRECTORY) && path.endsWith(".age"))
    .map((path) => path.slice(SECRETS_DIRECTORY.length, -".age".length))
    .filter((name) => SECRET_NAME.test(name));
}
