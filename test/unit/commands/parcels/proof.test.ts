import { expect, it } from "vitest";
import { runProof } from "../../../../src/commands/parcels/proof.ts";
import { PLAIN } from "../../../../src/render/text/colour.ts";

const given = { field: "verify", shell: "sh" } as const;

it("exits 0 when each step counts, a weak one too", () => {
  const { exitCode, document } = runProof(["systemctl is-active nginx", "dpkg -s nginx"], given);
  expect([exitCode, document]).toMatchObject([0, [{ verdict: "provable" }, { verdict: "weak", provable: true }]]);
});

it("exits 1 when one does not, and says what happens and what to write", () => {
  const { exitCode, document, text } = runProof(["systemctl is-active nginx", "apt-get install -y nginx"], given);
  expect(exitCode).toBe(1);
  expect(document).toEqual([
    {
      step: "systemctl is-active nginx",
      verdict: "provable",
      provable: true,
      reason: "its exit status depends on a fact of the node",
      hint: "",
    },
    {
      step: "apt-get install -y nginx",
      verdict: "mutates",
      provable: false,
      reason: "it changes the node (apt-get install -y nginx), and a verify runs again and again",
      hint: "move the change to apply, and only read here",
    },
  ]);
  expect(text(PLAIN)).toContain("mutates: apt-get install -y nginx\n  it changes the node");
});

it("judges a rollback as an apply", () => {
  const { document } = runProof(["systemctl status nginx"], { ...given, field: "rollback" });
  expect(document).toMatchObject([{ verdict: "reads-only" }]);
});
