import { describe, expect, it } from "vitest";
import { addNode } from "../../../src/desired/edit/node-edits.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { checkMissingHostKeys } from "../../../src/desired/missing-host-keys.ts";
import { refuseNewWarnings } from "../../../src/desired/refuse-new-warnings.ts";
import { runValidate } from "../../../src/workspace/validate.ts";
import { FLEET, node, role, textFiles } from "../../support/desired/text-files.ts";

const keyData = (letter: string) => btoa(`\0\0\0\x0bssh-ed25519\0\0\0\x20${letter.repeat(32)}`);
const ONE = `ssh-ed25519 ${keyData("a")}`;
const TWO = `ssh-ed25519 ${keyData("b")}`;

const fleet = (files = {}) => textFiles({ "roster/fleet.yaml": FLEET, ...files });
const withResource = (resource: object) => ({ "host-roles/a.yaml": role("a", "", ` [${JSON.stringify(resource)}]`) });

/** Returns what a pull request that adds these files is told. */
function findings(files, base = {}) {
  const { diagnostics } = loadDesired(fleet(files));
  return refuseNewWarnings(fleet(base), diagnostics).map(({ severity, message }) => `${severity}: ${message}`);
}
const errorWith = (words: string) => [expect.stringMatching(new RegExp(`^error: .*${RegExp.escape(words)}`, "s"))];

describe("known_hosts", () => {
  it.each([
    [`# keys\ra ${ONE}\r`, "CR without LF"],
    [`a ${ONE} note\rb ${TWO}\n`, "CR without LF"],
    [`${ONE} root@a\n`, "the address before the key is missing"],
    [`a ${ONE.slice(0, -8)}\n`, "truncated"],
    [`a ${ONE.slice(0, -3)}\n`, "truncated"],
    [`a ${ONE} b ${TWO}\n`, "a second key"],
    [`a\u00a0${ONE}\n`, "not ASCII"],
    [`@revoke a ${ONE}\n`, "its marker"],
    ["a ssh-ed25519 SHA256:abc\n", "a fingerprint"],
  ])("the new line %j is an error that names its cause, and a merged one is a warning", (text, cause) => {
    const files = { "roster/known_hosts": text };
    expect(findings(files)).toEqual(errorWith(cause));
    expect(findings(files, files)).toEqual([expect.stringMatching(/^warning/)]);
  });

  it("accepts CRLF, tabs, markers and comments", () => {
    const text = `\uFEFF# keys\r\n\r\na\t${ONE} für a\r\n  @revoked * ${TWO}\n`;
    expect(findings({ "roster/known_hosts": text })).toEqual([]);
  });

  const roster = (hosts: string, more = "") => {
    const files = fleet({ "roster/known_hosts": hosts, "roster/nodes/a.yaml": node("a", more) });
    return { files, state: loadDesired(files).state };
  };
  const pinned = `a.example.org ${ONE}\n`;

  it("a plan warns of a node that loses its key or moves away from it, but not of one that never had a key", () => {
    const warning = [{ code: "no-host-key", message: expect.stringContaining("no host key for a") }];
    expect(checkMissingHostKeys(roster(""), roster(pinned))).toMatchObject(warning);
    expect(checkMissingHostKeys(roster(`b ${ONE}\n`), null)).toMatchObject(warning);
    expect(checkMissingHostKeys(roster(""), roster(""))).toEqual([]);
  });

  it.each([
    [`b ${ONE}\n`, "", ["no-host-key"]],
    [`b ${ONE}\n`, "os: windows\n", []],
    ["# No keys yet.\n", "", []],
    [pinned, "", []],
  ])("validate with the keys %j and a node with %j warns of %j", async (hosts, more, codes) => {
    const status = async () => ({ head: null, mainBranch: null, isRepository: false });
    const repository = { workingTree: async () => roster(hosts, more).files, status };
    const { exitCode, document } = await runValidate({ repository, signatures: null }, { base: null });
    expect([exitCode, document.diagnostics.map(({ code }) => code)]).toEqual([0, codes]);
  });
});

it.each([
  [`${ONE} kim@laptop ${TWO} kim@desktop\n`, "has several keys"],
  [`${ONE} kim@laptop${TWO}`, "has several keys"],
  [`${ONE}\n${TWO}\n`, "has several keys"],
  [`${ONE}\r`, "has a carriage return"],
  [ONE.replace(" ", "\t"), "has a tab"],
  [ONE.replace(" ", "  "), "has several spaces"],
  [`${ONE.slice(0, 40)}\n${ONE.slice(40)}`, "has a line break"],
  [keyData("a"), "lacks its type"],
  [`${ONE}…`, "not base64"],
  [`# kim\n${ONE}`, "starts with a comment"],
  ["---- BEGIN SSH2 PUBLIC KEY ----\nAAAA", "another format"],
])("the authorized key %j is refused, because it %s", (key, cause) => {
  expect(findings(withResource({ type: "user", name: "kim", authorized_keys: [key] }))).toEqual(errorWith(cause));
});

it("an item with several keys that is merged stays a warning, and a comment may name a type of key", () => {
  const files = withResource({
    type: "user",
    name: "kim",
    authorized_keys: [`${ONE} ${TWO}`, `${TWO} was ssh-rsa once`],
  });
  expect(findings(files, files)).toEqual([expect.stringMatching(/^warning: .*several keys/)]);
});

it.each([
  [`\`\`\`yaml\n${node("a")}\`\`\`\n`, "Markdown code block"],
  [`${node("a")}\`\`\`\n`, "Markdown code block"],
  [node("a").replaceAll("\n", "\r"), "CR without LF"],
  [`# A node\r${node("a").replaceAll("\n", "\r")}`, "CR without LF"],
])("the file %j gets one error, which names the cause", (text, cause) => {
  expect(findings({ "roster/nodes/a.yaml": text })).toEqual(errorWith(cause));
});

it.each([
  { type: "file", path: "/srv/a", source: "units/mnt-my\\x2ddisk.mount" },
  { type: "directory", path: "/srv/a", source: "units" },
])("a source may have a backslash in its name, as systemd writes it: %j", (resource) => {
  expect(
    findings({ ...withResource(resource), "host-roles/a/files/units/mnt-my\\x2ddisk.mount": "[Mount]\n" }),
  ).toEqual([]);
});

it("a name of 64 characters is refused for its length", () => {
  const name = "a".repeat(64);
  expect(findings({ "roster/nodes/a.yaml": node("a").replace("server", name) })).toEqual(
    errorWith("has 64 characters"),
  );
  expect(addNode(name, [])(fleet()).diagnostics[0].hint).toContain("at most 63 of a-z 0-9 . _ - and");
});
