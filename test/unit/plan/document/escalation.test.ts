import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { diffPlans } from "../../../../src/features/plans/document/plan-diff.ts";
import { planDocumentOf } from "../../../../src/features/plans/plan-document-of.ts";
import type { PlanDocument, PlannedItem } from "../../../../src/model/document/plan-document.ts";
import { findEscalations } from "../../../../src/plan/document/escalation.ts";
import { doorsOf, readScenario } from "../../../support/features/plans/plan-scenario.ts";

async function planOf(name: string, edit = (text: string) => text): Promise<PlanDocument> {
  const scenario = readScenario(edit(readFileSync(`test/fixtures/scenarios/plan/${name}.txt`, "utf8")));
  const answer = await planDocumentOf(doorsOf(scenario), { base: "base", scheduleMs: null });
  if ("refusal" in answer) throw new Error(answer.refusal.message);
  return answer.document;
}

/** Returns a copy of the plan with each item replaced by the result of `change`. */
function changed(plan: PlanDocument, change: (item: PlannedItem) => PlannedItem[]): PlanDocument {
  const units = plan.units.map((unit) => ({
    ...unit,
    groups: unit.groups.map((group) => ({ ...group, items: group.items.flatMap(change) })),
  }));
  return { ...plan, units };
}

describe("comparing the plan at merge time with the reviewed plan", () => {
  it("does not escalate when the plan is the same or does less", async () => {
    const plan = await planOf("content-and-restart");
    expect(findEscalations(plan, plan)).toEqual([]);
    expect(diffPlans(plan, plan)).toEqual([]);
    const less = changed(plan, (item) => (item.kind === "restart" ? [] : [item]));
    expect(findEscalations(plan, less)).toEqual([]);
    expect(diffPlans(plan, less).map(({ code, subject }) => `${code} ${subject}`)).toEqual(
      Array.from({ length: 4 }, () => "gone systemd_unit:caddy.service"),
    );
  });

  it("escalates for any unit that was not reviewed", async () => {
    const reviewed = await planOf("nothing-changes");
    const fresh = await planOf("content-and-restart");
    expect(findEscalations(reviewed, fresh)).toMatchObject([
      { code: "unit", unit: "role:edge", nodes: ["desk-01", "web-01", "web-02", "web-03"] },
    ]);
  });

  it("escalates for a node that was not a target", async () => {
    const fresh = await planOf("content-and-restart");
    const units = fresh.units.map((unit) => ({
      ...unit,
      targets: unit.targets.filter(({ node }) => node !== "web-03"),
    }));
    expect(findEscalations({ ...fresh, units }, fresh)).toContainEqual(
      expect.objectContaining({ code: "node", nodes: ["web-03"] }),
    );
  });

  it("escalates for a new trust change, but not when only its previous value differs", async () => {
    const plan = await planOf("content-and-restart");
    const login = (nodes: string[], from: string | null, to: string) => ({
      ...plan,
      trust: [{ code: "login" as const, nodes, subject: "", from, to }],
    });
    expect(findEscalations(plan, login(["web-01"], "deploy", "root"))).toMatchObject([
      { code: "trust", nodes: ["web-01"] },
    ]);
    const reviewed = login(["web-01"], "ops", "root");
    expect(findEscalations(reviewed, login(["web-01"], "deploy", "root"))).toEqual([]);
    expect(findEscalations(reviewed, login(["web-01", "web-02"], "deploy", "root"))).toMatchObject([
      { nodes: ["web-02"] },
    ]);
  });

  it("escalates for an unreviewed removal", async () => {
    const fresh = await planOf("released-removed");
    const reviewed = changed(fresh, (item) => [{ ...item, kind: "keep", verb: "noop" }]);
    expect(findEscalations(reviewed, fresh)).toMatchObject([
      { code: "destructive", subject: "package:telnetd", nodes: ["desk-01", "web-01", "web-02", "web-03"] },
    ]);
  });

  it("escalates for an unreviewed directory purge", async () => {
    const fresh = await planOf("content-and-restart", (text) => text.replace('mode: "0750"', "purge: true"));
    expect(findEscalations(await planOf("content-and-restart"), fresh)).toMatchObject([
      { code: "destructive", text: "directory:/var/log/caddy would be purged" },
    ]);
    expect(findEscalations(fresh, fresh)).toEqual([]);
  });

  it("escalates for a package downgrade, but not for an upgrade", async () => {
    const reviewed = await planOf("content-and-restart");
    const toVersion = (version: string) =>
      planOf("content-and-restart", (text) => {
        const [base, head] = text.split("--- head");
        return `${base}--- head${head?.replace('version: "2.6"', `version: "${version}"`)}`;
      });
    expect(findEscalations(reviewed, await toVersion("2.5"))).toMatchObject([
      { code: "destructive", subject: "package:caddy", nodes: ["desk-01", "web-01", "web-02", "web-03"] },
    ]);
    expect(findEscalations(reviewed, await toVersion("2.7"))).toEqual([]);
  });

  it("escalates for an unreviewed restart, but not for different file content", async () => {
    const fresh = await planOf("content-and-restart");
    const reviewed = changed(fresh, (item) => (item.kind === "restart" ? [] : [item]));
    expect(findEscalations(reviewed, fresh)).toMatchObject([
      { code: "restart", subject: "systemd_unit:caddy.service" },
    ]);
    const otherBytes = changed(fresh, (item) => [
      item.type === "file" ? { ...item, params: { ...item.params, sha256: "f".repeat(64) } } : item,
    ]);
    expect(findEscalations(fresh, otherBytes)).toEqual([]);
    expect(diffPlans(fresh, otherBytes)[0]?.text).toMatch(/^write \(.*\), with different content$/);
    expect(diffPlans(fresh, otherBytes).map(({ code }) => code)).toEqual(Array.from({ length: 4 }, () => "changed"));
  });
});
