import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { firstDigestsOf } from "../../../../src/features/migration/nodes/first-digests.ts";
import { modelOf } from "../../../../src/resources/compose/compose-spec.ts";
import { findStack } from "../../../../src/resources/compose/find-stack.ts";
import { FLEET, node, role, textFiles } from "../../../support/desired/text-files.ts";

function loadStack(files: Readonly<Record<string, string>>, keys = "") {
  const sources = Object.entries(files).map(([name, text]) => [`host-roles/shop/files/shop/${name}`, text]);
  const { state } = loadDesired(
    textFiles({
      "roster/fleet.yaml": FLEET,
      "roster/nodes/n1.yaml": node("n1", "roles: [shop]\n"),
      "roster/secrets/key.age": "encrypted",
      "host-roles/shop.yaml": role("shop", "", ` [{ type: compose, name: shop, source: shop, ${keys} }]`),
      ...Object.fromEntries(sources),
    }),
  );
  const spec = findStack(state.roles.get("shop").resources, "shop");
  return { model: modelOf(spec), first: firstDigestsOf(spec) };
}

// Version 0.4.0 computed these digests, and nodes have them.
it.each([
  ["", "", "b7a2f9d838db52ff"],
  ["privileged: true, command: [a], dns: a", "privileged: , command: null, dns: b", "bad5f11e52707aa3"],
  [
    "environment: { A: 01777, B: 2024-06-20 }, volumes: ['./b:/b:ro,rw', '~a:/a']",
    "environment: [C]",
    "8f5467c3320c5b85",
  ],
  ["ports: [80], cap_add: [A], depends_on: []", "<<: *closed, cap_add: !reset []", "aec2e0cb3e366307"],
])("a service with { %s } and { %s } keeps its first digest", (main, more, digest) => {
  const { model, first } = loadStack({
    "compose.yaml": `services: { app: { image: app:1, restart: always, ${main} } }`,
    "compose.override.yaml": `x-closed: &closed { ports: !override [] }\nservices: { app: { ${more} } }`,
  });
  expect(first.ofService(model.services[0]).digest).toBe(digest);
});

it("a stack whose secret gets its revision still has the first digest that nodes recorded", () => {
  const files = { "compose.yaml": "services: { app: { image: app:1, environment: [KEY] } }" };
  const { model, first } = loadStack(files, 'env: { KEY: { secret_ref: "age:key" } }');
  const [app] = model.services;
  expect(app.secrets).toEqual([{ secret_ref: expect.stringMatching(/^age:key.+/) }]);
  expect(first.ofService(app).digest).toBe("ee5db0fe6c5c93d8");
  expect(first.atScale(app, 1)).toContain(first.ofService(app).digest);
});

it("a volume whose settings were read differently has another first digest, and any other the same", () => {
  const { model, first } = loadStack({
    "compose.yaml": `services: { app: { image: app:1, volumes: ["odd:/a", "plain:/b"] } }
volumes: { odd: { driver_opts: { mode: 01777 } }, plain: { driver: local } }`,
  });
  const isSame = model.objects.map(({ kind, name, digest }) => [name, first.objects.get(`${kind} ${name}`) === digest]);
  expect(Object.fromEntries(isSame)).toMatchObject({ shop_odd: false, shop_plain: true });
});
