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
  const migrated = FILE_CONVERTER.rewrite(stored);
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
  const migrated = { ...FILE_CONVERTER.rewrite(stored), converter: undefined };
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
