import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { upgradeFiles } from "../../support/units/upgrade-files.ts";

const NODE = { name: "n1", class: "server", address: "n1.example.org", profiles: ["api"], roles: ["api"] };
const ROLE = {
  role: "api",
  version: "1",
  description: "Brings the service.",
  resources: [{ type: "file", path: "/usr/local/bin/api", content: "v1", mode: "0755", create_only: "true" }],
};
const BREAKING = { state_compatibility: { migration_type: "breaking" } };
const CONFIG = [{ path: "/etc/api/config.toml", template: "config.toml" }];

/** Returns the sorted diagnostic codes for this upgrade. */
function codes(more: object, { node = {}, role = {}, templates = {}, profile = {} } = {}): string {
  const files = textFiles({
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "2" }),
    "roster/nodes/n1.yaml": JSON.stringify({ ...NODE, ...node }),
    "host-roles/api.yaml": JSON.stringify({ ...ROLE, ...role }),
    ...upgradeFiles({ more, templates }),
    ...profile,
  });
  return loadDesired(files)
    .diagnostics.map(({ code }) => code)
    .sort()
    .join(" ");
}

describe("validation of an upgrade parcel", () => {
  it("accepts a minimal upgrade, with or without config changes", () => {
    expect(codes({})).toBe("");
    // upgrade-rollout/3.config-overrides upgrade-rollout/20.vars
    expect(codes({ config_changes: CONFIG }, { templates: { "config.toml": "peers = {{ vars.peers }}\n" } })).toBe("");
  });

  it.each([
    // upgrade-rollout/3.own-id
    ["an id that is not its folder's name", { id: "v9.9.9" }, "parcel-id"],
    // upgrade-rollout/19.checksum upgrade-rollout/11.target-checksum
    ["no checksum", { target_checksum: undefined }, "missing-checksum"],
    // upgrade-rollout/19.checksum-form
    ["a checksum without its kind", { target_checksum: "2".repeat(64) }, "invalid-value"],
    // upgrade-rollout/19.versions
    ["the version that it starts from", { source_version: "v1.5.0" }, "same-version"],
    ["nothing to change", { target_url: undefined, target_checksum: undefined }, "missing-key"],
    // upgrade-rollout/3.migration-type
    ["an unknown migration", { state_compatibility: { migration_type: "maybe" } }, "invalid-value"],
    // upgrade-rollout/3.profile
    ["an unknown profile", { profile: "apy" }, "unknown-profile"],
    // upgrade-rollout/3.binary-name
    ["another program", { binary_name: "web" }, "unknown-program"],
    // upgrade-rollout/3.target-url
    ["a file's address", { target_url: "file:///srv/api" }, "artifact-address"],
    [
      "an archive that cannot be unpacked",
      { target_url: "https://releases.example.org/api.tar.zst" },
      "artifact-address",
    ],
    // upgrade-rollout/3.config-path
    ["a relative config", { config_changes: [{ ...CONFIG[0], path: "config.toml" }] }, "invalid-value"],
    // upgrade-rollout/3.config-template
    ["a template that it does not ship", { config_changes: CONFIG }, "missing-template"],
    // upgrade-rollout/11.strategy
    ["an unknown strategy", { strategy: { type: "hope" } }, "invalid-value"],
    ["an option of another strategy", { strategy: { type: "rolling", force_continue: "true" } }, "unused-key"],
    // upgrade-rollout/19.breaking upgrade-rollout/19.migration-breaking
    ["a breaking change", BREAKING, "breaking-upgrade breaking-upgrade breaking-upgrade"],
    // upgrade-rollout/19.migration-compatible
    [
      "a compatible change without a canary",
      { state_compatibility: { migration_type: "compatible" }, strategy: { type: "rolling" } },
      "canary-recommended",
    ],
  ])("reports an upgrade with %s", (_name, more, expected) => {
    expect(codes(more)).toBe(expected);
  });

  // upgrade-rollout/20.strict
  it("rejects a config template that uses a variable that a node lacks", () => {
    const templates = { "config.toml": "workers = {{ vars.workers }}\n" };
    expect(codes({ config_changes: CONFIG }, { templates })).toBe("undefined-variable");
    expect(codes({ config_changes: CONFIG }, { templates, node: { vars: { workers: "4" } } })).toBe("");
  });

  it.each([
    { type: "line", line: "log=debug" },
    { type: "block", name: "log", content: "log=debug" },
  ])("reports a config that a role edits with a $type", (edit) => {
    const role = { resources: [{ ...edit, path: CONFIG[0].path }] };
    expect(codes({ config_changes: CONFIG }, { templates: { "config.toml": "" }, role })).toBe("two-owners");
  });

  it("rejects a config that a role also manages without create_only", () => {
    const role = { resources: [{ type: "file", path: CONFIG[0].path, content: "v1" }] };
    expect(codes({ config_changes: CONFIG }, { templates: { "config.toml": "" }, role })).toBe("two-owners");
  });

  it.each([
    [{ type: "link", path: "/usr/local/bin/api", target: "/opt/api" }, "two-owners"],
    [{ type: "file", path: "/usr/local/bin/api", state: "absent" }, "two-owners"],
    [
      {
        type: "download",
        url: "https://example.org/a.tgz",
        sha256: "a".repeat(64),
        path: "/usr/local/bin",
        unpack: "true",
        owner: "api",
      },
      "unsafe-path",
    ],
  ])("rejects a role that keeps the upgrade from its program with %j", (resource, code) => {
    expect(codes({}, { role: { resources: [resource] } })).toBe(code);
  });
});

it.each([
  [{ owner: "app" }, "unsafe-path"],
  [{ mode: "0775" }, "unsafe-path"],
  [{ state: "absent" }, "unsafe-path"],
  [{}, ""],
  [{ recurse: true, mode: "0755" }, ""],
])("an upgrade's config directory is checked for unsafe-path when a role declares it with %j", (more, expected) => {
  const resources = [{ type: "directory", path: "/etc/api", ...more }];
  expect(codes({ config_changes: CONFIG }, { role: { resources }, templates: { "config.toml": "x\n" } })).toBe(
    expected,
  );
});

describe("validation of a container upgrade", () => {
  const profile = (more: object = {}) => ({
    "roster/profiles/api.yaml": JSON.stringify({
      profile: "api",
      runtime: { type: "docker", container: "api" },
      ...more,
    }),
  });
  const image = (digit: string) => `registry.example.org:5000/shop/api@sha256:${digit.repeat(64)}`;
  const own = { target_checksum: undefined };

  it.each([
    // upgrade-rollout/2.new-container-no-code
    ["an image by its digest", { ...own, target_url: image("2") }, {}, ""],
    ["the digest twice", { target_url: image("2"), target_checksum: `sha256:${"2".repeat(64)}` }, {}, ""],
    // upgrade-rollout/19.digest-address
    ["a tag", { target_url: "registry.example.org/api:v2" }, {}, "artifact-address"],
    ["a tag and no checksum", { ...own, target_url: "registry.example.org/api:v2" }, {}, "missing-checksum"],
    ["a digest and the id of the image", { target_url: image("2") }, {}, "two-checksums"],
    ["another container", { ...own, target_url: image("2"), binary_name: "web" }, {}, "unknown-program"],
    ["a path", { ...own, target_url: image("2") }, { install_target: "/usr/local/bin/api" }, "invalid-value"],
  ])("gives the expected diagnostics for %s", (_name, more, about, expected) => {
    expect(codes(more, { profile: profile(about) })).toBe(expected);
  });
});
