import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { modelOf } from "../../../../../src/resources/compose/compose-spec.ts";
import { findStack } from "../../../../../src/resources/compose/find-stack.ts";
import { FLEET, node, role, textFiles } from "../../../../support/desired/text-files.ts";

it("a stack whose secret gets its revision still computes the digests of version 0.4.0", () => {
  const stack = ' [{ type: compose, name: shop, source: shop, env: { KEY: { secret_ref: "age:key" } } }]';
  const { state } = loadDesired(
    textFiles({
      "roster/fleet.yaml": FLEET,
      "roster/nodes/n1.yaml": node("n1", "roles: [shop]\n"),
      "roster/secrets/key.age": "encrypted",
      "host-roles/shop.yaml": role("shop", "", stack),
      "host-roles/shop/files/shop/compose.yaml": "services: { app: { image: app:1, environment: [KEY] } }",
    }),
  );
  const [app] = modelOf(findStack(state.roles.get("shop").resources, "shop")).services;
  expect(app.secrets).toEqual([{ secret_ref: expect.stringMatching(/^age:key.+/) }]);
  expect(app.firstDigestsAt(1)).toContain(app.first.digest);
});
