import { describe, expect, it } from "vitest";
import { desiredFleet, file, World } from "./reconcile-world.ts";

const token = { type: "env", path: "/etc/site.env", vars: { TOKEN: { secret_ref: "env:TOKEN" } } };
const state = desiredFleet({
  fleet: { secrets: { env: ["TOKEN"] } },
  nodes: { n01: { roles: ["site"] }, n02: { address: "192.0.2.2", roles: ["site"] } },
  roles: { site: { resources: [file("/etc/site", "one\n"), token] } },
});

describe.each(["site", "n01", "converged", "file", "drift", "resources"])(
  "when a secret's value is the common word %s",
  (word) => {
    it("masking leaves the observed state readable, and the rollout completes", async () => {
      const world = new World(["n01", "n02"], { "env:TOKEN": word });
      const fault = {
        fault: "effect-fails",
        step: 0,
        operation: 0,
        code: "disk-full",
        detail: `${word}!`,
        done: false,
      } as const;
      await world.reconcile(state, { faults: [{ node: "n01", ...fault }] });
      expect(world.observedState.damaged).toEqual([]);
      expect(world.observedState.reports.get("n01")?.items[0]).toMatchObject({
        host: "n01",
        role: "site",
        severity: "drift",
      });
      expect(JSON.stringify(world.rollout("role:site").nodes.get("n01"))).not.toContain(`${word}!`);
      await world.signal("role:site", { event: "start-requested", reason: null });
      const { result } = await world.reconcile(state);
      expect(result.units).toMatchObject([{ standing: "applied", applied: 2 }]);
      // The evidence of a verification may contain a program's whole output.
      const proofs = [...world.observedState.states.values()].flatMap(({ markers }) =>
        markers.map(({ proved }) => proved),
      );
      expect(proofs.map((proof) => proof?.evidence).join()).not.toContain(word);
    });
  },
);
