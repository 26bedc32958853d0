import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { imageForFacts } from "../../../../../src/features/rehearsal/plan/machine-layout.ts";
import { planRehearsal } from "../../../../../src/features/rehearsal/plan/plan-rehearsal.ts";
import { loadForRehearsal } from "../../../../../src/features/rehearsal/plan/rehearsed-state.ts";
import { assignmentsOf } from "../../../../../src/units/index.ts";
import { FLEET, node, role, textFiles } from "../../../../support/desired/text-files.ts";

const FLEET_FILE = "roster/fleet.yaml";

const jinjaRole = (name, content, more = "") => ({
  [`host-roles/${name}.yaml`]: role(
    name,
    `${more}`,
    `\n  - { type: file, path: /etc/${name}, template: true, content: "${content}" }`,
  ),
});

/** Nodes NAME-1 and so on, with the role NAME. `more` returns further lines for each. */
function nodes(name, count, more = (_number) => "") {
  const numbers = Array.from({ length: count }, (_, index) => index + 1);
  return Object.fromEntries(
    numbers.map((n) => [`roster/nodes/${name}-${n}.yaml`, node(`${name}-${n}`, `roles: [${name}]\n${more(n)}`)]),
  );
}

function plan(baseFiles, edits, named = []) {
  const load = (loader, files) => {
    const present = Object.entries({ [FLEET_FILE]: FLEET, ...files }).filter(([, text]) => text !== null);
    const { state, diagnostics } = loader(textFiles(Object.fromEntries(present)));
    expect(state, JSON.stringify(diagnostics)).not.toBeNull();
    return state;
  };
  const files = { ...baseFiles, ...edits };
  const result = planRehearsal({
    base: load(loadForRehearsal, baseFiles),
    head: load(loadForRehearsal, files),
    real: load(loadDesired, files),
    main: load(loadDesired, baseFiles),
    named: new Set(named),
    now: new Date(0),
  });
  return { ...result, booted: result.machines.map(({ names }) => names[0]) };
}

const SHOP = {
  ...nodes("web", 8),
  ...nodes("db", 2),
  ...nodes("lb", 1),
  ...jinjaRole("web", "{{ node.name }} uses db-2.example.org:5432"),
  ...jinjaRole("db", "data"),
  ...jinjaRole("lb", "{% for web in nodes('role:web') %}{{ web.address }} {% endfor %}"),
};
const NEW_WEB = jinjaRole("web", "{{ node.name }} now uses db-2.example.org:5432");

describe("the nodes that a rehearsal boots", () => {
  it("are one of each kind, and the very node that another one names", () => {
    const { booted, alike, leftOut, changes, head } = plan(SHOP, NEW_WEB);
    expect({ booted, alike, leftOut }).toEqual({ booted: ["db-2", "lb-1", "web-1"], alike: 8, leftOut: [] });
    expect(changes).toEqual([{ unit: "role:web", nodes: ["web-1"] }]);
    const [{ resources }] = assignmentsOf(head.nodes[1], head);
    expect(new TextDecoder().decode(resources.at(-1).content.bytes())).toContain("web-8.example.org");
  });

  it("include a node that is asked for", () => {
    expect(plan(SHOP, NEW_WEB, ["web-7"]).booted).toEqual(["db-2", "lb-1", "web-7"]);
  });

  it("are limited in a large fleet, which names the changed nodes that were left out", () => {
    const base = {
      ...nodes("app", 20, (n) => `vars: { shard: s${n} }\n`),
      ...jinjaRole("app", "{{ shard }}"),
      ...SHOP,
    };
    const { booted, leftOut, notes } = plan(base, { ...jinjaRole("app", "new {{ shard }}"), ...NEW_WEB });
    expect(booted).toHaveLength(6);
    expect(booted).toEqual(expect.arrayContaining(["app-1", "web-1", "db-2"]));
    expect(leftOut).toHaveLength(16);
    expect(notes).toEqual([expect.stringContaining("left out, because rehearsal.max_machines is 6")]);
  });

  it("are only the changed node of a large fleet, and those that work with it", () => {
    const base = {
      ...nodes("app", 20, (n) => `vars: { shard: s${n} }\n`),
      ...jinjaRole("app", "{{ shard }}"),
      ...SHOP,
    };
    expect(plan(base, NEW_WEB).booted).toEqual(["db-2", "lb-1", "web-1"]);
  });

  it("include every member of a cluster, and a jump host", () => {
    const base = {
      ...nodes("etcd", 3, () => "jump: gate-2\n"),
      ...nodes("gate", 2),
      ...jinjaRole("gate", "gate"),
      ...jinjaRole("etcd", "one", "rollout: { first_install: together }\n"),
    };
    expect(plan(base, {}).booted).toEqual(["etcd-1", "etcd-2", "etcd-3", "gate-2"]);
  });

  it("leave out a system without an image, and say so", () => {
    const base = { ...nodes("db", 1), ...nodes("web", 1, () => "facts: { os_family: redhat }\n") };
    const roles = { ...jinjaRole("db", "x"), ...jinjaRole("web", "x") };
    const { booted, notes } = plan({ ...base, ...roles }, jinjaRole("web", "y"));
    expect([booted, notes]).toEqual([["db-1"], [expect.stringMatching(/^web-1: .* no image fits/)]]);
  });

  it("keep one machine for a renamed node, and give a shared address to none", () => {
    const behindNat = (name, port, more = "") => `name: ${name}\nclass: a\naddress: 192.0.2.1\nport: ${port}\n${more}`;
    const base = { "roster/nodes/a.yaml": behindNat("a", 2201), "roster/nodes/b.yaml": behindNat("b", 2202) };
    const renamed = { "roster/nodes/a.yaml": null, "roster/nodes/c.yaml": behindNat("c", 2201, "aliases: [a]\n") };
    expect(plan(base, renamed, ["b", "c"]).machines).toMatchObject([
      { names: ["b"], addresses: [], sshPorts: [2202] },
      { names: ["c", "a"], addresses: [], sshPorts: [2201] },
    ]);
  });
});

it("a rehearsal runs a new draft parcel, but neither an old one nor one that needs it", () => {
  const parcel = (id, more = "") => ({
    [`parcels/${id}/parcel.yaml`]: `id: ${id}\ntitle: T\ntargets: ["role:db"]\nverify: test -e /${id}\napply: touch /${id}\n${more}`,
  });
  const edits = { ...parcel("new"), ...parcel("later", "after: [parcel:old]\n") };
  const { changes, notes } = plan({ ...nodes("db", 1), ...jinjaRole("db", "x"), ...parcel("old") }, edits);
  expect(changes).toEqual([{ unit: "parcel:new", nodes: ["db-1"] }]);
  expect(notes).toEqual(["parcel:later did not run, because it needs parcel:old, which the machines do not get."]);
});

it("the machines may reach the registries of a stack's images and Dockerfiles", () => {
  const stack = {
    "host-roles/db.yaml": role("db", "", "\n  - { type: compose, name: shop, source: shop, build: [c] }"),
    "host-roles/db/files/shop/Dockerfile": "FROM bases.example.org/c",
    "host-roles/db/files/shop/compose.yaml":
      "services: { a: { image: redis }, b: { image: images.example.org:5000/b }, c: { build: . } }",
  };
  const allowed = plan({ ...nodes("db", 1), ...jinjaRole("db", "x") }, stack).network.allowed.map(
    ({ host, port }) => `${host}:${port}`,
  );
  expect(allowed).toEqual(
    expect.arrayContaining([
      "registry-1.docker.io:443",
      "auth.docker.io:443",
      "images.example.org:5000",
      "bases.example.org:443",
    ]),
  );
  expect(allowed.join()).not.toMatch(/ghcr|quay/);
});

it("only main can open a private host, and a node that the change removes stays protected", () => {
  const settings = (hosts) => ({ [FLEET_FILE]: `${FLEET}rehearsal: { hosts: [${hosts}] }\n` });
  const base = { ...nodes("db", 2), ...jinjaRole("db", "x"), ...settings('"apt.internal:3142"') };
  const { network } = plan(base, { ...settings("vault.internal"), "roster/nodes/db-2.yaml": null });
  expect(network.mayBePrivate).toEqual(["apt.internal"]);
  expect(network.allowed).toContainEqual({ host: "vault.internal", port: 443 });
  expect(network.roster).toEqual(["db-1.example.org", "db-2.example.org"]);
});

it.each([
  [{}, "debian:12"],
  [{ codename: "trixie" }, "debian:13"],
  [{ distribution: "ubuntu", release: "25.04", codename: "plucky" }, "ubuntu:25.04"],
  [{ distribution: "rocky", release: "9.4" }, null],
])("the facts %j choose the image %s", (facts, image) => {
  expect(imageForFacts({ facts })).toBe(image);
});
