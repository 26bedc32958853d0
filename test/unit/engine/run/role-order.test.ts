import { expect, it } from "vitest";
import { desiredFleet, file, World } from "./reconcile-world.ts";

const fleet = (db = {}, node = {}) =>
  desiredFleet({
    nodes: { a: { roles: ["app"] }, d: { roles: ["db"], address: "192.0.2.2", ...node } },
    roles: {
      app: { rollout: { after: ["role:db"] }, resources: [file("/etc/app", "1")] },
      db: { resources: [file("/etc/db", "1")], ...db },
    },
  });

async function outcomes(state) {
  const { result } = await new World(["a", "d"]).reconcile(state);
  return result.outcomes.map(({ unit, outcome }) => `${unit} ${outcome}`);
}

it("a role with rollout.after starts after the named role has finished on other nodes", async () => {
  expect(await outcomes(fleet())).toEqual(["role:db converged", "role:app converged"]);
});

it("a role with rollout.after does not start while the named role has failed", async () => {
  expect(await outcomes(fleet({ resources: [file("/etc/db", "1", { owner: "nosuch" })] }))).toEqual([
    "role:db rolled-back",
  ]);
});

it("rollout.after does not wait for a node that is marked down", async () => {
  expect(await outcomes(fleet({}, { down: { reason: "disk", by: "octocat", since: "2026-11-30T10:00:00Z" } }))).toEqual(
    ["role:app converged"],
  );
});

it.each([
  [{ rollout: { after: ["role:app"] } }, "after-cycle"],
  [{ rollout: { after: ["role:ap"] } }, "unknown-role"],
  [{ health: ["pg_isready || true"] }, "health-unprovable"],
  [{ health: ["systemctl restart nginx"] }, "health-unprovable"],
])("validation rejects a role with %j", (db, code) => expect(() => fleet(db)).toThrow(code));
