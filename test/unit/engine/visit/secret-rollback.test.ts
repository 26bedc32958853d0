import { expect, it } from "vitest";
import { desiredFleet } from "../run/reconcile-world.ts";
import { checkedNode } from "./checked-node.ts";

it.each(["env:PW", "file:pw"])(
  "a wrong value of %s is rolled back, and the right one is accepted again",
  async (reference) => {
    const resource = { type: "file", path: "/etc/app", content: { secret_ref: reference } };
    const secrets = { [reference]: "right-value" };
    const { world, text, reconcile } = checkedNode(secrets);
    const state = desiredFleet({
      fleet: { secrets: { env: ["PW"], folder: "/run/secrets" } },
      nodes: { n1: { roles: ["app"] } },
      roles: { app: { health: ["pg_isready"], resources: [resource] } },
    });
    await reconcile(state);
    secrets[reference] = "bad-value";
    expect((await reconcile(state)).outcomes).toMatchObject([{ outcome: "rolled-back" }]);
    expect(text()).toBe("right-value");
    secrets[reference] = "right-value";
    await world.signal("role:app", {
      event: "signal",
      signal: "retry",
      nodes: [],
      reason: null,
      accept_already_true: false,
    });
    expect((await reconcile(state)).outcomes).toMatchObject([{ outcome: "converged" }]);
  },
);
