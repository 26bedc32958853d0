import { describe, expect, it } from "vitest";
import { secretRef, secretRefText } from "../../../../src/model/secret/secret-ref.ts";

describe("secretRef", () => {
  it.each([
    ["env:API_TOKEN", "env", "API_TOKEN"],
    ["file:token", "file", "token"],
    ["file:secrets/a b:c", "file", "secrets/a b:c"],
    ["file:.github/x", "file", ".github/x"],
    ["age:secrets/db.age", "age", "secrets/db.age"],
  ])("parses %s and formats it back unchanged", (written, scheme, target) => {
    const ref = secretRef.parse(written);
    expect(ref).toEqual({ scheme, target });
    expect(secretRefText(ref)).toBe(written);
  });

  const scheme = "must start with env:, file: or age:";
  const variable = "must name an environment variable, such as env:API_TOKEN";
  const file = "must name a file below secrets.folder by a plain path: no leading /, //, ./, ../ or .git";
  const own = "must not name a variable of rollcall, GitHub, git or SSH";
  const age = "must name a file of the repository by a plain path: no leading /, //, ./, ../ or .git";

  it.each([
    ["hunter2", scheme],
    ["", scheme],
    ["vault:x", scheme],
    ["ENV:X", scheme],
    ["constructor:x", scheme],
    ["env:", variable],
    ["env:1A", variable],
    ["env:A B", variable],
    ["env:$A", variable],
    ["env:ROLLCALL_SSH_KEY", own],
    ["env:GITHUB_TOKEN", own],
    ["env:ACTIONS_RUNTIME_TOKEN", own],
    ["env:SSH_AUTH_SOCK", own],
    ["file:", file],
    ["file:/", file],
    ["file:../x", file],
    ["file:run/../../etc/shadow", file],
    ["file:a//b", file],
    ["file:./a", file],
    ["file:a/", file],
    ["file:a\nb", file],
    ["file: a", file],
    ["file:.git/config", file],
    ["file:fleet/.GIT/config", file],
    ["file:/run/secrets/token", file],
    ["age:/etc/x.age", age],
    ["age:../x.age", age],
    [
      "age:secrets/db",
      "must name a secret of `rollcall secret set NAME`, or an encrypted file whose name ends in .age",
    ],
  ])("rejects %j with a specific message", (written, message) => {
    const result = secretRef.safeParse(written);
    expect(result.success ? result.data : result.error.issues.map((issue) => issue.message)).toEqual([message]);
  });
});
