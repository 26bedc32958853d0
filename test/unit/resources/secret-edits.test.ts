import { expect, it } from "vitest";
import { resourceType } from "../../../src/resources/index.ts";
import { omitSecretRevealingFields } from "../../../src/resources/marked-secrets.ts";
import { caseContext, caseFacts, declare } from "../../support/resources/resource-case.ts";

const LINE = { type: "line", path: "/f", match: "^pw=", line: "pw=value", create: "true" };
const marked = (written) => ({ ...declare(written), marked: ["env:T"] });

/** The mode that the file is written with, or the severity and reasons of a finding that writes nothing. */
function outcome(file, { text = "", stated = undefined, isApplied = false } = {}) {
  const resource = marked(LINE);
  const type = resourceType("line");
  const facts = caseFacts({ paths: { "/f": file, "/": { type: "directory" } }, texts: { "/f": file && text } });
  const below = stated === undefined ? [] : [{ type: "file", path: "/f", mode: stated }];
  const context = { ...caseContext({ name: "", declared: LINE, below }, resource), isApplied };
  const finding = type.compare(resource, facts, context);
  if (finding === null) return null;
  if (finding.verb === "noop") return [finding.severity, ...finding.reasons].join(", ");
  return type.actions(resource, finding, facts)[0]?.operations.find((operation) => operation.do === "write-file")?.mode;
}

it.each([
  ["a new file is created as 0600", null, {}, "0600"],
  ["a private file keeps its mode", { mode: "0700" }, {}, "0700"],
  ["root's group may read", { mode: "0640" }, {}, "0640"],
  ["the owner's own group may read", { mode: "0640", owner: "app", group: "app" }, {}, "0640"],
  ["another group is refused", { mode: "0640", group: "www" }, {}, "error, readable-by-others, mode 0640"],
  ["an ACL is refused", { mode: "0640", acl: ["user:7:r--"] }, {}, "error, readable-by-others, mode 0640"],
  ["a world-readable file is refused", { mode: "0644" }, {}, "error, readable-by-others, mode 0644"],
  ["a stated public mode is accepted", { mode: "0644" }, { stated: "0644" }, "0644"],
  ["a stated private mode applies at once", { mode: "0755" }, { stated: "0750" }, "0751"],
  ["an applied role is still repaired", { mode: "0644" }, { isApplied: true }, "0644"],
  [
    "an applied role gets a warning",
    { mode: "0644" },
    { isApplied: true, text: "pw=value\n" },
    "warn, readable-by-others, mode 0644",
  ],
])("file permissions for a line resource with a secret: %s", (_title, file, options, expected) => {
  expect(outcome(file, options)).toBe(expected);
});

it("a drift report omits the hash and size of a file that contains a secret", () => {
  const file = { type: "file", path: "/f", content: "pw=value" };
  const observed = { exists: true, mode: "0600", sha256: "abc", size: 8 };
  expect(omitSecretRevealingFields(marked(file), observed)).toEqual({ exists: true, mode: "0600" });
  expect(omitSecretRevealingFields(declare(file), observed)).toEqual(observed);
});
