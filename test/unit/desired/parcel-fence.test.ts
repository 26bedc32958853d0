import { expect, it } from "vitest";
import { checkParcelsImmutable } from "../../../src/desired/parcels/parcel-fence.ts";
import { textFiles } from "../../support/desired/text-files.ts";

const BASE = {
  "parcels/old/parcel.yaml": "id: old\ntitle: Test.\nrisk: risky\n",
  "parcels/old/parcel.yaml.sig": "one\n",
  "parcels/old/registration.yaml": "generation: 1\n",
  "parcels/old/payload/a": "a\nb\n",
  "parcels/draft/parcel.yaml": "id: draft\n",
};

const findings = (change: Record<string, string | null>) => {
  const head = Object.entries({ ...BASE, ...change }).filter((entry): entry is [string, string] => entry[1] !== null);
  return checkParcelsImmutable(textFiles(BASE), textFiles(Object.fromEntries(head))).map(
    ({ code, file, line }) => `${file}:${line} ${code}`,
  );
};

it("changing any file of a registered parcel is reported as parcel-immutable at the changed line", () => {
  expect(findings({ "parcels/old/parcel.yaml": "id: old\ntitle: Test.\nrisk: safe\n" })).toEqual([
    "parcels/old/parcel.yaml:3 parcel-immutable",
  ]);
  expect(findings({ "parcels/old/registration.yaml": "generation: 2\n" })).toEqual([
    "parcels/old/registration.yaml:1 parcel-immutable",
  ]);
  expect(findings({ "parcels/old/payload/a": null, "parcels/old/payload/b": "b" })).toEqual([
    "parcels/old/payload/a:1 parcel-immutable",
    "parcels/old/payload/b:1 parcel-immutable",
  ]);
  expect(findings({ "parcels/old/payload/a": "a\nb\nc\n" })).toEqual(["parcels/old/payload/a:3 parcel-immutable"]);
});

it("deleting a registered parcel is reported as parcel-deleted", () => {
  const gone = Object.fromEntries(Object.keys(BASE).map((path) => [path, null]));
  expect(findings(gone)).toEqual(["parcels/old/parcel.yaml:1 parcel-deleted"]);
});

it("parcel signatures, drafts and new parcels are exempt from the immutability check", () => {
  const change = {
    "parcels/old/parcel.yaml.sig": "two\n",
    "parcels/draft/parcel.yaml": null,
    "parcels/new/parcel.yaml": "",
  };
  expect(findings(change)).toEqual([]);
});
