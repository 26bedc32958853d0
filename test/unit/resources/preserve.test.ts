import { expect, it } from "vitest";
import { resourceType } from "../../../src/resources/index.ts";
import { caseContext, caseFacts, declare } from "../../support/resources/resource-case.ts";

const ALL = ["owner", "group", "mode"];
const THEIRS = { owner: "old", group: "staff", mode: "0660" };
const FILE = { type: "file", content: "new" };
const DOWNLOAD = { type: "download", url: "https://example.org/f", sha256: "a".repeat(64) };

/** Returns the attributes that applying the resource sets, or the reason for doing nothing. */
function applied(keys, found, marked = undefined) {
  const declared = { path: "/f", ...keys };
  const resource = { ...declare(declared), ...(marked && { marked }) };
  const type = resourceType(resource.spec.type);
  const facts = caseFacts({ paths: { "/f": found && { sha256: "0".repeat(64), ...found } } });
  const finding = type.compare(resource, facts, caseContext({ name: "", declared }, resource));
  if (finding === null || finding.verb === "noop") return finding?.reasons[0] ?? "nothing";
  const [operation] = type.actions(resource, finding, facts)[0].operations;
  const { owner, group, mode, keepsAcl } = operation.input ?? operation;
  return `${owner}:${group} ${mode}${keepsAcl ? " acl" : ""}`;
}

it.each([
  [{ ...FILE, preserve: ALL }, THEIRS, "old:staff 0660"],
  [{ ...FILE, preserve: ALL }, null, "root:root 0644"],
  [{ ...FILE, preserve: ALL, owner: "app", mode: "0600" }, null, "app:root 0600"],
  [{ ...FILE, preserve: ALL, owner: "app", mode: "0600" }, THEIRS, "old:staff 0660"],
  [{ ...FILE, preserve: ["group"] }, THEIRS, "root:staff 0644"],
  [{ ...FILE, preserve: ALL }, { ...THEIRS, acl: ["user:bob:rw-"] }, "old:staff 0660 acl"],
  [{ ...FILE, preserve: ALL }, { ...THEIRS, mode: "4755" }, "old:staff 4755"],
  [{ ...FILE, preserve: ["mode", "group"] }, { ...THEIRS, mode: "4755" }, "root:staff 0755"],
  [{ ...DOWNLOAD, preserve: ALL }, THEIRS, "old:staff 0660"],
  [{ ...DOWNLOAD, preserve: ALL }, null, "root:root 0644"],
  [{ type: "directory", preserve: ALL }, { ...THEIRS, type: "directory" }, "nothing"],
  [{ type: "directory", preserve: ALL }, null, "root:root 0755"],
  [
    { type: "directory", mode: "0750", preserve: ["owner", "group"] },
    { ...THEIRS, type: "directory" },
    "old:staff 0750",
  ],
])("%j applied to %j gives %s", (keys, found, expected) => {
  expect(applied(keys, found)).toBe(expected);
});

it.each([
  ["0600", { mode: "0644" }, "readable-by-others"],
  ["0600", THEIRS, "readable-by-others"],
  ["0640", { ...THEIRS, mode: "0644" }, "readable-by-others"],
  ["0600", { mode: "0640" }, "root:root 0640"],
  ["0644", { mode: "0644" }, "root:root 0644"],
])("a secret with the declared mode %s, in a file that preserves %j, gives %s", (mode, found, expected) => {
  expect(applied({ ...FILE, mode, preserve: ALL }, found, ["env:KEY"])).toBe(expected);
});

it.each([{ type: "file" }, { type: "directory", recurse: "true" }, { ...DOWNLOAD, unpack: "true" }])(
  "%j cannot both state and preserve an attribute",
  (keys) => {
    const resource = declare({ path: "/srv/f", mode: "0700", preserve: ["mode"], ...keys });
    expect(resourceType(resource.spec.type).problems(resource, [resource])).toMatchObject([{ key: "preserve" }]);
  },
);

it("the files and directories of a source preserve what their directory preserves", () => {
  const { spec } = declare({ type: "directory", path: "/srv/d", source: "d", preserve: ["mode", "owner"] });
  const parts = resourceType("directory").composite.expand(spec, () => ["sub/a"]);
  expect(parts.map(({ preserve }) => preserve)).toEqual(Array(3).fill(["owner", "mode"]));
});
