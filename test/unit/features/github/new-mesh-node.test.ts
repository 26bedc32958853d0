import { expect, it } from "vitest";
import { all, node, settings } from "../../../support/github/team/shop.ts";
import { Team } from "../../../support/github/team/team.ts";

const MESH = `role: mesh
description: Test.
resources:
  - type: file
    path: /etc/peers
    template: true
    content: "{% for peer in nodes('role:mesh') %}{{ peer.vars.key_public }}{% endfor %}"
`;

it("the blocked plan of a node without its key names the command that generates it", async () => {
  const [[path, text]] = Object.entries(node("web-01", ["mesh"]));
  const vars = 'vars: { key: { secret_ref: "age:key-web-01" }, key_public: abc }\n';
  const team = new Team(all(settings({ stages: [] }), { "host-roles/mesh.yaml": MESH, [path]: text + vars }));
  const plan = team.plan(await team.open(node("web-02", ["mesh"])));
  expect(plan).toContain("rollcall secret generate key --type wireguard --per-node NODE");
  expect(plan).not.toContain("Did you mean");
});
