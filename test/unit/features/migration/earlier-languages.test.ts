import { expect, it } from "vitest";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { renderConfig } from "../../../../src/desired/parcels/render-config.ts";
import { parcelTextToSign } from "../../../../src/desired/parcels/statement.ts";
import { removalWrites } from "../../../../src/desired/vendor/vendor-edits.ts";
import { readVendorFile } from "../../../../src/desired/vendor/vendor-file.ts";
import { FILE_CONVERTER } from "../../../../src/features/migration/fleet-files/converter.ts";
import { contentText, textContent } from "../../../../src/model/text-content.ts";
import { assignmentsOf } from "../../../../src/units/index.ts";
import { node, textFiles } from "../../../support/desired/text-files.ts";

const WEB = "host-roles/web.yaml";
const earlier = (role: string, more = {}) =>
  textFiles({
    "roster/fleet.yaml": "version: 2\ngeneration: 1\n",
    "roster/nodes/a.yaml": node("a", "roles: [web]\n"),
    [WEB]: `version: 1\n${role}`,
    ...more,
  });

function contentsOf(files) {
  const { state } = loadDesired(files);
  return assignmentsOf(state.nodes[0], state).flatMap(({ resources }) =>
    resources.map(({ content }) => contentText(content)),
  );
}

it("a vendored role keeps its text and meaning in a migrated fleet, and is converted when it loses its record", () => {
  const stored = earlier("resources: [{ type: file, path: /a, content: '{{ a }}' }]\n", {
    "roster/vendor.yaml": "roles: { web: { source: library } }\n",
  });
  const migrated = FILE_CONVERTER.rewrite(stored, stored);
  expect(migrated.read(WEB)).toBe(stored.read(WEB));
  expect(contentsOf(migrated)).toEqual(["{{ a }}"]);

  const own = overlayWrites(migrated, removalWrites(migrated, readVendorFile(migrated).entries));
  expect(contentsOf({ ...own, converter: undefined })).toEqual(["{{ a }}"]);
});

it("a role whose alias needs two different conversions is written out, with its comments", () => {
  const stored = earlier(`# shared
resources:
  - { type: file, path: /a, content: &text "{% {{ node.name }}", template: true }
  - type: file
    path: /b
    content: *text # literal
`);
  const migrated = { ...FILE_CONVERTER.rewrite(stored, stored), converter: undefined };
  expect(contentsOf(migrated)).toEqual(["{% a", "{% {{ node.name }}"]);
  expect(contentText(migrated.read(WEB))).toMatch(/# shared.*# literal/s);
});

it.each(["for_each: [a]", "when: a"])("a role of version 2 without Jinja is still refused with %s", (keys) => {
  const { diagnostics } = loadDesired(earlier(`resources: [{ type: directory, path: "/{{ item }}", ${keys} }]\n`));
  expect(diagnostics).toContainEqual(expect.objectContaining({ code: "jinja-not-enabled", severity: "error" }));
});

const NODE = { name: "a", address: "a", class: "c", os: "linux", labels: {}, vars: { tls: true, link: "{{ other }}" } };
const config = (parcel, text: string) =>
  renderConfig(parcel, textContent(text), NODE, { profile: "api", vars: {} }, {});

it("the config of an upgrade is Jinja, unless its parcel was registered before version 3", () => {
  const text = "{% if vars.tls %}{{ profile.name }} {{ vars.tls }}{% endif %}";
  expect(config({}, text)).toEqual({ text: "api True" });
  expect(config(FILE_CONVERTER, text)).toEqual({ text: "{% if vars.tls %}api true{% endif %}" });
  expect(config({}, "{{ vars.link }}")).toMatchObject({ problems: [{ code: "undefined-variable" }] });
});

it("a parcel's signature covers its language", () => {
  const statement = (registration) =>
    parcelTextToSign({ id: "a", digest: "0", files: [], registration }, { identity: null });
  expect(statement({ version: 3 })).toBe(`${statement({})}language 3\n`);
});

const current = (role: string, more = {}) =>
  earlier(role, { "roster/fleet.yaml": "version: 3\ngeneration: 1\ncounters: written\n", ...more });
const errorsOf = (files) => loadDesired(files).diagnostics.filter(({ severity }) => severity === "error");
const migrate = (files) => ({ ...FILE_CONVERTER.rewrite(files, files), converter: undefined });

it.each(["{{ port }}", "{{ node.name }}", "{{ port | default(1) }}", "{{.ID}}", "{{ secret('env:A') }}", "{% a"])(
  "a drain with %s is refused in version 3, and stays the same command in a converted role",
  (tag) => {
    const role = `vars: { port: 80 }\ndrain: { out: "leave ${tag}", in: join }\nresources: []\n`;
    expect(errorsOf(current(role))).toMatchObject([{ key: "drain.out", hint: expect.stringContaining("$NODE") }]);

    for (const stored of [earlier(role), earlier(`syntax: jinja\n${role}`)])
      for (const files of [stored, migrate(stored)])
        expect(loadDesired(files).state.roles.get("web").drain.out).toBe(`leave ${tag}`);
  },
);

const TREE = {
  "host-roles/web/files/site/compose.yaml": "services: { app: { image: app:1, restart: always } }\n",
  "host-roles/web/files/site/conf/app.j2": "{{ node.name }}",
};
const shippedBy = (files) =>
  assignmentsOf(loadDesired(files).state.nodes[0], loadDesired(files).state)
    .flatMap(({ resources }) => resources)
    .filter(({ spec }) => spec.path?.endsWith("app.j2"))
    .map(({ content }) => contentText(content));

it.each(["type: directory, path: /srv/site", "type: compose, name: site"])(
  "a .j2 file in the source of %s needs an answer in version 3, and keeps its bytes in a converted role",
  (keys) => {
    const role = (more = "") => `resources: [{ ${keys}, source: site${more} }]\n`;
    expect(errorsOf(current(role(), TREE))).toMatchObject([{ code: "jinja-not-enabled", key: "resources.0.source" }]);
    expect(shippedBy(current(role(", template: false"), TREE))).toEqual(["{{ node.name }}"]);

    const computed = `syntax: jinja\n${role().replace("source: site", `source: "s{{ 'ite' }}"`)}`;
    for (const stored of [role(), `syntax: jinja\n${role()}`, computed].map((text) => earlier(text, TREE)))
      for (const files of [stored, migrate(stored)]) expect(shippedBy(files)).toEqual(["{{ node.name }}"]);
  },
);

it("a .j2 file that is listed under templates or exclude needs no other answer", () => {
  const stack = "resources: [{ type: compose, name: site, source: site, templates: [conf/app.j2] }]\n";
  expect(shippedBy(current(stack, TREE))).toEqual(["a"]);
  const tree = "resources: [{ type: directory, path: /srv/site, source: site, exclude: [conf/app.j2] }]\n";
  expect(errorsOf(current(tree, TREE))).toEqual([]);
});

it("a plain role may watch a part of an entry that only other nodes get, but no unknown id", () => {
  const role = (id: string) => `resources:
  - { type: package, names: [htop, less], only: [b] }
  - { type: systemd_unit, name: a.service, state: started, restart_on: ["${id}"] }
`;
  const other = { "roster/nodes/b.yaml": node("b", "roles: [web]\n") };
  expect(errorsOf(earlier(role("package:htop"), other))).toEqual([]);
  expect(errorsOf(earlier(role("package:typo"), other))).toMatchObject([{ code: "unknown-resource" }]);
});

it("a claim without a digest goes on covering every version, which version 3 must say", () => {
  const claim = "roles: [web]\nclaims: [{ unit: 'role:web', note: n, by: me, at: 2026-01-01 }]\n";
  const roster = { "roster/nodes/a.yaml": node("a", claim) };
  expect(errorsOf(current("resources: []\n", roster))).toMatchObject([{ key: "claims.0.digest" }]);

  const stored = earlier("resources: []\n", roster);
  for (const files of [stored, migrate(stored)]) expect(loadDesired(files).state.nodes[0].claims[0].digest).toBe("");
});

it("the comment on a key that the migration removes stays", () => {
  const migrated = migrate(earlier("syntax: jinja # for the loop\nresources: []\n"));
  expect(contentText(migrated.read(WEB))).toBe("version: 1\n# for the loop\nresources: []\n");
});
