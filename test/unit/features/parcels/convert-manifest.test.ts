import { expect, it } from "vitest";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { convertManifest } from "../../../../src/features/parcels/convert-manifest.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { deskWith } from "../../../support/units/upgrade-desk.ts";

const MANIFEST = `upgrade_id: hotfix
chain_profile_id: api
node_type: full
binary_name: api
target_version: 1.10
target_url: https://releases.example.org/api
target_checksum: sha256:${"a".repeat(64)}
config_changes:
  - { path: /etc/api/config.toml, template: config.tmpl, overrides: { max_peers: "100" } }
`;

function convert(text: string | undefined, manifest = MANIFEST) {
  const template = (path: string) => (text === undefined ? undefined : { path, text });
  return convertManifest(
    { path: "hotfix.yaml", content: textContent(manifest), template },
    { id: null, profile: null },
  );
}

it("convertManifest turns an upgrade manifest and its Go template into a valid draft parcel", () => {
  const { writes } = convert("{{/* note */ -}}\nmax = {{ .max_peers }}\nmin =  {{- .peers}}\n");
  const { state, diagnostics } = loadDesired(overlayWrites(textFiles(deskWith().files), writes));
  expect(diagnostics.map(({ code }) => code)).toEqual(["unregistered"]);
  expect(state.parcels.get("hotfix").change).toMatchObject({ profile: "api", version: "1.10" });
  expect(writes[1].text).toBe("max = {{ vars.max_peers }}\nmin ={{ vars.peers }}\n");
});

it("convertManifest reports unconvertible input at its position in the original files", () => {
  expect(convert("a\nb {{ if .x }}").diagnostics).toMatchObject([{ file: "config.tmpl", line: 2, column: 3 }]);
  expect(convert(undefined).diagnostics).toMatchObject([{ code: "missing-template", line: 9 }]);
  expect(convert("", MANIFEST.replace("aaa", "...")).diagnostics).toMatchObject([{ file: "hotfix.yaml", line: 7 }]);
});
