import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { signatureProblems } from "../../../../src/engine/parcels/signature-problems.ts";
import type { SignatureVerifier } from "../../../../src/ports/parcel-signatures.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

const REGISTRATION = "generation: 1\nby: octocat\nat: 2026-11-30\ntargets: [web-01]\n";
const parcel = (id: string, more = "") =>
  `id: ${id}\ntitle: Test.\ntargets: [web-01]\napply: touch /etc/x\nverify: test -f /etc/x\n${more}`;

/** Accepts a signature only if it reads `good` followed by the content of the signers file. */
const verifier: SignatureVerifier = {
  async verify(statement, signature, signers) {
    const [said, by] = [signature, signers].map((bytes) => new TextDecoder().decode(bytes));
    const good = said === `good ${by}` && /^parcel \S+$/m.test(statement);
    return good
      ? { kind: "good", signer: "x" }
      : { kind: "problem", detail: "it does not hold", hint: "Sign it again." };
  },
};

async function faults(signatures: string, signers = "main") {
  const files = textFiles({
    "roster/fleet.yaml": `version: 3\ngeneration: 2\nsignatures: ${signatures}\nwithdrawn: [{ parcel: gone, reason: r, by: b, at: 2026-11-30 }]\n`,
    "parcels/draft/parcel.yaml": parcel("draft"),
    ...Object.fromEntries(
      ["good", "forged", "unsigned", "gone", "harmless"].flatMap((id) => [
        [`parcels/${id}/parcel.yaml`, parcel(id, id === "harmless" ? "risk: safe\n" : "")],
        [`parcels/${id}/registration.yaml`, REGISTRATION],
      ]),
    ),
    "parcels/good/parcel.yaml.sig": "good main",
    "parcels/forged/parcel.yaml.sig": "bad",
  });
  const { state, diagnostics } = loadDesired(files);
  if (state === null) throw new Error(JSON.stringify(diagnostics));
  const trusted = textFiles({ "roster/allowed_signers": signers });
  return [...(await signatureProblems({ state, files, trusted, verifier }))].map(([unit, { detail }]) => [
    unit,
    detail,
  ]);
}

it("signatureProblems lists unsigned and badly signed parcels according to the signatures setting", async () => {
  const risky = [
    ["parcel:forged", "it does not hold"],
    ["parcel:unsigned", "the parcel is not signed"],
  ];
  expect(await faults("required")).toEqual([risky[0], ["parcel:harmless", "the parcel is not signed"], risky[1]]);
  expect(await faults("risky")).toEqual(risky);
  expect(await faults("off")).toEqual([]);
});

it("signatureProblems verifies parcels against the allowed_signers of the trusted commit", async () => {
  expect(await faults("risky", "somebody else")).toContainEqual(["parcel:good", "it does not hold"]);
});
