import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { z } from "zod";
import {
  type PreparedRegistration,
  prepareRegistration,
} from "../../../../src/features/parcels/prepare-registration.ts";
import type { Diagnostic } from "../../../../src/kit/diagnostic.ts";
import { STEP_GATES, TARGET_GATES } from "../../../../src/registration/index.ts";
import { FLEET, node, role, textFiles } from "../../../support/desired/text-files.ts";

// Each case in test/fixtures/cases/parcels/*.yaml lists how its parcel differs from PARCEL, and the gates that block
// it. For every blocking gate, its own override flag must let the parcel pass and be recorded, and no other flag may.
const caseSchema = z.strictObject({
  name: z.string(),
  /** Extra lines for each node's file, keyed by node name. */
  nodes: z.record(z.string(), z.string()).default({ "web-01": "", "web-02": "" }),
  /** A null value removes the key. */
  parcel: z.record(z.string(), z.unknown()).default({}),
  /** Files under payload/. */
  payload: z.array(z.string()).default([]),
  /** For each blocking gate, the key that it reports and a part of its message. */
  blocked: z.record(z.string(), z.strictObject({ key: z.string(), says: z.string() })).default({}),
  passes: z.literal(true).optional(),
});

const PARCEL = {
  id: "change",
  title: "Listen on port 8080",
  targets: ["all"],
  verify: "grep -qx 'port = 8080' /etc/api.conf",
  apply: "sed -i 's/^port = .*/port = 8080/' /etc/api.conf",
  rollback: "sed -i 's/^port = .*/port = 80/' /etc/api.conf",
};

const GATES = [...TARGET_GATES, ...STEP_GATES];
const FLAGS = GATES.flatMap(({ overrideFlag: flag }) => (flag === null ? [] : [flag]));

type Case = z.output<typeof caseSchema>;

function register({ nodes, parcel, payload }: Case, flags: readonly string[]) {
  const keys = Object.entries({ ...PARCEL, ...parcel }).filter(([, value]) => value !== null);
  const files = textFiles({
    "roster/fleet.yaml": FLEET,
    "host-roles/web.yaml": role("web"),
    ...Object.fromEntries(Object.entries(nodes).map(([name, more]) => [`roster/nodes/${name}.yaml`, node(name, more)])),
    "parcels/change/parcel.yaml": stringify(Object.fromEntries(keys)),
    ...Object.fromEntries(payload.map((name) => [`parcels/change/payload/${name}`, "x\n"])),
  });
  return prepareRegistration(files, {
    id: "change",
    by: "octocat",
    at: "2026-12-01T10:00:00Z",
    canary: null,
    concurrent: null,
    risk: flags.includes("--risk safe") ? "safe" : null,
    allowed: flags.filter((flag) => flag.startsWith("--allow-")),
    reason: "it is right",
  });
}

function findings(result: ReturnType<typeof register>): readonly Diagnostic[] {
  return "diagnostics" in result ? result.diagnostics : [];
}

const codes = (result: ReturnType<typeof register>) => [...new Set(findings(result).map(({ code }) => code))].sort();

const directory = new URL("../../../fixtures/cases/parcels/", import.meta.url);
const suites = readdirSync(directory).map((file) => ({
  file,
  cases: z.array(caseSchema).parse(parse(readFileSync(new URL(file, directory), "utf8"))),
}));

describe.each(suites)("parcel registration checks ($file)", ({ cases }) => {
  it.each(cases)("block or pass the parcel as expected: $name", (one) => {
    const gates = Object.keys(one.blocked).sort();
    if ((gates.length === 0) !== (one.passes === true)) throw new Error("a case passes or is blocked");
    const plain = register(one, []);
    expect(codes(plain), JSON.stringify(findings(plain), null, 1)).toEqual(gates);
    for (const [gate, { key, says }] of Object.entries(one.blocked)) {
      const found = findings(plain).find(({ code }) => code === gate);
      expect(found).toMatchObject({ key, file: "parcels/change/parcel.yaml" });
      expect(`${found?.message}\n${found?.hint}`).toContain(says);
      expectOnlyItsOwnFlag(one, gate);
    }
  });
});

function expectOnlyItsOwnFlag(one: Case, gate: string): void {
  const own = GATES.find(({ name }) => name === gate)?.overrideFlag ?? null;
  // rollout-model/3.no-other-escape
  expect(
    codes(
      register(
        one,
        FLAGS.filter((flag) => flag !== own),
      ),
    ),
    `flags of other gates let ${gate} pass`,
  ).toContain(gate);
  if (own === null) return;
  const others = Object.keys(one.blocked).filter((name) => name !== gate);
  const passed = register(one, [own]);
  expect(codes(passed), `${own} lets ${gate} pass`).toEqual(others);
  if (others.length > 0) return;
  const reason = own === "--risk safe" ? "risk: safe" : "it is right";
  expect((passed as PreparedRegistration).registration.escapes).toEqual([{ gate, reason, by: "octocat" }]);
}

it("every parcel registration check has a test case that it blocks, and is listed only once", () => {
  const blocked = new Set(suites.flatMap(({ cases }) => cases.flatMap((one) => Object.keys(one.blocked))));
  expect([...blocked].sort()).toEqual(GATES.map(({ name }) => name).sort());
});
