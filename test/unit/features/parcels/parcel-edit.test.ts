import { describe, expect, it } from "vitest";
import { guardedEdit } from "../../../../src/desired/edit/guarded-edit.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { newParcel, withdrawParcel } from "../../../../src/desired/edit/parcel-edits.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { prepareRegistration } from "../../../../src/features/parcels/prepare-registration.ts";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";
import { FLEET, node, textFiles } from "../../../support/desired/text-files.ts";
import { groupFiles } from "../../units/group-files.ts";

const FILES = textFiles({ "roster/fleet.yaml": FLEET, "roster/nodes/web-01.yaml": node("web-01") });
const WORD = { by: "octocat", at: "2026-12-01T10:00:00Z" };

function edited(files: DesiredFiles, edit: Parameters<typeof guardedEdit>[2]) {
  const { ok, writes, diagnostics } = guardedEdit(files, { generation: null, above: null }, edit, "0123456789abcdef");
  return { ok, codes: diagnostics.map(({ code }) => code), files: overlayWrites(files, writes) };
}

describe("parcel new", () => {
  it("writes a valid draft that passes every registration check without warnings", () => {
    const { ok, files } = edited(FILES, newParcel("first"));
    expect(ok).toBe(true);
    expect(loadDesired(files).diagnostics.map(({ code }) => code)).toEqual(["unregistered"]);
    const changes = { canary: null, concurrent: null, risk: null, allowed: [], reason: "" };
    expect(prepareRegistration(files, { id: "first", ...WORD, ...changes })).toMatchObject({
      registration: { targets: ["web-01"], escapes: [] },
      warnings: [],
    });
  });

  it("drafts a group of the named upgrades in their order, and names an unknown one", () => {
    const upgrades = Object.entries(groupFiles("manual")).filter(([path]) => !path.includes("autumn"));
    const files = textFiles({ ...Object.fromEntries(upgrades), "roster/fleet.yaml": "version: 3\ngeneration: 2\n" });
    const draft = (...names: string[]) => edited(files, newParcel("winter", { kind: "group", upgrades: names }));
    const { state, diagnostics } = loadDesired(draft("db-v1.5.0", "api-v1.5.0").files);
    expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    expect(state?.parcels.get("winter")?.change).toMatchObject({
      components: [{ name: "db", version: "v1.5.0", upgrade: "db-v1.5.0" }, { name: "api" }],
    });
    expect([draft().codes, draft("db-v1.5.0", "api").codes]).toEqual([["unknown-upgrade"], ["unknown-upgrade"]]);
  });

  it("a draft cannot be registered while a parcel in its after list is still a draft", () => {
    const { files } = edited(edited(FILES, newParcel("first")).files, newParcel("second"));
    const path = "parcels/second/parcel.yaml";
    const text = `${new TextDecoder().decode(files.read(path)?.bytes())}after: ["parcel:first"]\n`;
    const changes = { canary: null, concurrent: null, risk: null, allowed: [], reason: "" };
    const answer = prepareRegistration(overlayWrites(files, [{ path, text }]), { id: "second", ...WORD, ...changes });
    expect(answer).toMatchObject({
      diagnostics: [{ code: "after-draft", hint: expect.stringContaining("register first") }],
    });
  });

  // upgrade-rollout/3.by-hand upgrade-rollout/21.create upgrade-rollout/1.new-service
  it("drafts an upgrade for the only or named profile, and registering needs a node with that profile", () => {
    const profile = (name: string) =>
      `profile: ${name}\nruntime: { type: systemd, service: ${name}.service }\ninstall_target: /usr/local/bin/${name}\nversion: { command: /usr/local/bin/${name} --version }\n`;
    const one = overlayWrites(FILES, [{ path: "roster/profiles/api.yaml", text: profile("api") }]);
    const two = overlayWrites(one, [{ path: "roster/profiles/web.yaml", text: profile("web") }]);
    const draft = (files: DesiredFiles, name: string | null) =>
      edited(files, newParcel("v2", { kind: "upgrade", profile: name }));
    expect(loadDesired(draft(one, null).files).diagnostics.map(({ code }) => code)).toEqual([
      "unregistered",
      "unknown-target",
    ]);
    const changes = { canary: null, concurrent: null, risk: null, allowed: [], reason: "" };
    const registered = (files: DesiredFiles) => prepareRegistration(files, { id: "v2", ...WORD, ...changes });
    expect(registered(draft(one, null).files)).toMatchObject({ diagnostics: [{ code: "unknown-target" }] });
    const runs = overlayWrites(one, [{ path: "roster/nodes/web-01.yaml", text: `${node("web-01")}profiles: [api]\n` }]);
    expect(registered(draft(runs, null).files)).toMatchObject({ registration: { targets: ["web-01"] } });
    expect(draft(two, "web").files.read("parcels/v2/parcel.yaml")).toBeDefined();
    const image = {
      path: "roster/profiles/shop.yaml",
      text: "profile: shop\nruntime: { type: docker, container: web }\n",
    };
    const shop = draft(overlayWrites(FILES, [image]), null);
    expect(loadDesired(shop.files).diagnostics.map(({ code }) => code)).toEqual(["unregistered", "unknown-target"]);
    expect([draft(FILES, null), draft(two, null), draft(two, "db")].map(({ codes }) => codes)).toEqual(
      Array(3).fill(["unknown-profile"]),
    );
  });

  it("refuses to overwrite a parcel or to use an invalid name", () => {
    const { files } = edited(FILES, newParcel("first"));
    expect(edited(files, newParcel("first")).codes).toEqual(["parcel-exists"]);
    expect(edited(files, newParcel("../first")).codes).toEqual(["invalid-name"]);
  });
});

describe("parcel withdraw", () => {
  const REGISTERED = textFiles({
    "roster/fleet.yaml": `${FLEET}# the end\n`,
    "parcels/old/parcel.yaml": "id: old\ntitle: Test.\ntargets: [a]\napply: touch /x\nverify: test -f /x\n",
    "parcels/old/registration.yaml": "generation: 1\nby: octocat\nat: 2026-11-30\ntargets: [a]\n",
  });

  it("records the reason and author, and replaces them when run again", () => {
    const once = edited(REGISTERED, withdrawParcel("old", { reason: "too early", ...WORD }));
    const twice = edited(once.files, withdrawParcel("old", { reason: "replaced: see new", ...WORD }));
    expect(loadDesired(twice.files).state?.fleet).toMatchObject({
      generation: 44,
      withdrawn: [{ parcel: "old", reason: "replaced: see new", ...WORD }],
    });
  });

  it("refuses a draft or an unknown parcel", () => {
    const draft = edited(FILES, newParcel("first")).files;
    const word = { reason: "r", ...WORD };
    expect(edited(draft, withdrawParcel("first", word)).codes).toEqual(["unregistered"]);
    expect(edited(draft, withdrawParcel("frist", word)).codes).toEqual(["unknown-parcel"]);
  });
});
