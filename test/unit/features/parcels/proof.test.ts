import { expect, it } from "vitest";
import { runProof } from "../../../../src/features/parcels/proof.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";

const given = { field: "verify", shell: "sh" } as const;

it("proof exits 0 when every verify step is provable, even if only weakly", () => {
  const { exitCode, document } = runProof(["systemctl is-active nginx", "dpkg -s nginx"], given);
  expect([exitCode, document]).toMatchObject([0, [{ verdict: "provable" }, { verdict: "weak", provable: true }]]);
});

it("proof exits 1 for a verify step that changes the node, with a reason and a hint", () => {
  const { exitCode, document, text } = runProof(["systemctl is-active nginx", "apt-get install -y nginx"], given);
  expect(exitCode).toBe(1);
  expect(document).toEqual([
    {
      step: "systemctl is-active nginx",
      verdict: "provable",
      provable: true,
      reason: "the exit status depends on the node's state",
      hint: "",
    },
    {
      step: "apt-get install -y nginx",
      verdict: "mutates",
      provable: false,
      reason: "the step changes the node (apt-get install -y nginx), but checks run repeatedly and must be read-only",
      hint: "move the change to `apply`, and use only read-only commands here",
    },
  ]);
  expect(text(PLAIN)).toContain("mutates: apt-get install -y nginx\n  the step changes the node");
});

it("proof flags a rollback step that only reads", () => {
  const { document } = runProof(["systemctl status nginx"], { ...given, field: "rollback" });
  expect(document).toMatchObject([{ verdict: "reads-only" }]);
});
