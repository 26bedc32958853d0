import { expect, it } from "vitest";
import { formatTrustChange } from "../../../../src/features/plans/overview/trust-words.ts";
import { isAccessChange } from "../../../../src/model/document/trust-change.ts";
import { trustChanges } from "../../../../src/plan/trust/trust-changes.ts";
import { findUnreviewedTrust } from "../../../../src/plan/trust/unreviewed-trust.ts";
import { node } from "../../../support/desired/text-files.ts";
import { revision, role } from "./access-changes.ts";

function fleet(vars, { access = true, roles = "[web]" } = {}) {
  return revision([], {
    "host-roles/web.yaml": role([], {
      vars: { open: [] },
      vars_schema: { open: { access }, note: {} },
    }),
    "roster/nodes/web-01.yaml": node("web-01", `roles: ${roles}\nvars: { ${vars} }\n`),
  });
}
const shown = (base, head) => trustChanges(base, head).filter(isAccessChange).map(formatTrustChange);

it.each([
  ["open: [80]", "open: [80, 5432]", "[80] → [80,5432]"],
  ["", "open: [5432]", "[5432]"],
  ["open: [80]", "", "[80] no longer"],
  ["open: ['{{ port }}'], port: 80", "open: ['{{ port }}'], port: 81", "[80] → [81]"],
  ["", "open: { secret_ref: 'env:TOKEN' }", '"<secret env:TOKEN>"'],
])("{ %s } to { %s } is a change of access on that node", (before, after, values) => {
  expect(shown(fleet(before), fleet(after))).toEqual([`Access web-01 open (web): ${values}`]);
});

it("other variables and the order of keys change no access", () => {
  expect(shown(fleet("note: a, open: { a: 1, b: 2 }"), fleet("note: b, open: { b: 2, a: 1 }"))).toEqual([]);
});

it("getting the role, and dropping the mark along with a new value, are changes of access", () => {
  expect(shown(fleet("open: [80]", { roles: "[]" }), fleet("open: [80]"))).toHaveLength(1);
  expect(shown(fleet("open: [80]"), fleet("open: [81]", { access: false }))).toHaveLength(1);
});

it("a new password in plain text is a change that shows neither value", () => {
  const lines = shown(fleet("open: { password: 'hunter\"2-old' }"), fleet("open: { password: hunter2-new }"));
  expect(lines).toEqual([expect.not.stringContaining("hunter")]);
});

it("a review covers only the value that it showed", () => {
  const changeTo = (ports) => trustChanges(fleet(""), fleet(`open: ${ports}`));
  expect(findUnreviewedTrust(changeTo("[80]"), changeTo("[80]"))).toEqual([]);
  expect(findUnreviewedTrust(changeTo("[80]"), changeTo("[80, 5432]"))).toHaveLength(1);
});
