import { expect, it } from "vitest";
import { readDraft } from "../../../../src/desired/draft.ts";
import { validateNewRegistrations } from "../../../../src/desired/parcels/new-registrations.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { parcelFiles } from "../../../support/units/parcel-files.ts";
import { fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3"];
const BASE = fleetFiles(NAMES, 1, "site\n");

function codes(steps: object, registration: object = {}, base: Readonly<Record<string, string>> = BASE) {
  const head = textFiles({ ...BASE, ...parcelFiles({ steps, registration }) });
  return validateNewRegistrations(textFiles(base), readDraft(head)).map(({ code }) => code);
}

it("a hand-written parcel registration gets the same checks and target limits as rollcall parcel register", () => {
  const local = { targets: ["n1", "n2"], rollback: "", apply: "rm /home/bob/x" };
  expect(codes({})).toEqual([]);
  expect(codes({ targets: ["n1"] })).toEqual(["registration-targets"]);
  expect(codes(local).sort()).toEqual(["node-local-path", "registration-targets", "rollback"]);
  const escapes = [{ gate: "node-local-path", reason: "same everywhere", by: "octocat" }];
  expect(codes(local, { escapes, targets: ["n2"] })).toEqual(["rollback"]);
  expect(codes(local, {}, { ...BASE, ...parcelFiles() })).toEqual([]);
});
