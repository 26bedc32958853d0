/** An `age:` secret is stored in the repository, so what the run lacked is a key and not the value. */
export function missingSecretsText(references: readonly string[]): string {
  const encrypted = references.filter((reference) => reference.startsWith("age:")).join(", ");
  const unset = references.filter((reference) => !reference.startsWith("age:")).join(", ");
  const parts: string[] = [];
  if (unset !== "") parts.push(`the secret ${unset} was not set in the last run; set it for the next one`);
  if (encrypted !== "")
    parts.push(
      `the last run could not decrypt ${encrypted}; set ROLLCALL_AGE_KEY_FILE or ROLLCALL_AGE_KEY to a recipient's key`,
    );
  return parts.join("; ");
}
