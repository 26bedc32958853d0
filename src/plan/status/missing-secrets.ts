/** An `age:` secret with a revision or a path is stored in the repository, so a run can only lack its key. */
const ENCRYPTED = /^age:.*(@\w+|\.age)$/;

export function missingSecretsText(references: readonly string[]): string {
  const encrypted = references.filter((reference) => ENCRYPTED.test(reference)).join(", ");
  const unset = references.filter((reference) => !ENCRYPTED.test(reference)).join(", ");
  const parts: string[] = [];
  if (unset !== "") parts.push(`the secret ${unset} was not set in the last run; set it for the next one`);
  if (encrypted !== "")
    parts.push(
      `the last run could not decrypt ${encrypted}; set ROLLCALL_AGE_KEY_FILE or ROLLCALL_AGE_KEY to a recipient's key`,
    );
  return parts.join("; ");
}
