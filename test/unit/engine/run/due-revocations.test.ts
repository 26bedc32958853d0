import { describe, expect, it } from "vitest";
import { putDirectories, putFile } from "../../../../src/simulation/files/file-operations.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl bob";
const BOB = { type: "user", name: "bob" };
const NO_BOB = { ...BOB, state: "absent" };
const GROUP = { type: "group", name: "admins" };
const SUDOERS = { type: "file", path: "/etc/sudoers.d/bob", content: "bob ALL=(ALL) ALL\n", mode: "0440" };
const DIRECTORY = { type: "directory", path: "/etc/conf" };
const LACKS_SECRET = { type: "env", path: "/etc/env", vars: { X: { secret_ref: "env:MISSING" } } };
const file = (content, more = {}) => ({ type: "file", path: "/etc/site", content, ...more });
const FAILS = file("1", { owner: "nobody-here" });

async function start(roles) {
  const desk = new FleetDesk(["n"], {});
  const node = desk.nodes.get("n");
  let generation = 0;
  const merge = (declared) => {
    generation++;
    const manifests = Object.entries(declared).map(([role, resources]) => {
      const rollout = role === "b" ? { after: ["role:a"] } : {};
      const manifest = { role, version: generation, on_release: "remove", rollout, resources };
      return [`host-roles/${role}.yaml`, JSON.stringify(manifest)];
    });
    desk.merge({
      "roster/fleet.yaml": `version: 3\ngeneration: ${generation}\nsecrets: { env: [MISSING] }\n`,
      "roster/nodes/n.yaml": `{ name: n, class: a, address: n.example.org, roles: [${Object.keys(declared)}] }`,
      ...Object.fromEntries(manifests),
    });
  };

  putDirectories(node, "/etc/sudoers.d");
  merge(roles);
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  return { desk, node, merge };
}

function expectNamed({ text, document }, unit, name) {
  const detail = `${name} still grants revoked access`;
  expect(document.revoked_access, text).toEqual([{ node: "n", unit, detail }]);
  expect(text).toContain(detail);
}

describe.each([
  ["an account", [BOB], [NO_BOB], "user:bob"],
  ["an account that is no longer declared", [BOB, GROUP], [GROUP], "user:bob"],
  ["an undeclared account with a key", [{ ...BOB, authorized_keys: [KEY] }, GROUP], [GROUP], "user:bob"],
  ["a key", [{ ...BOB, authorized_keys: [KEY] }], [{ ...BOB, authorized_keys: [] }], "user:bob"],
  ["a membership", [GROUP, { ...BOB, groups: ["admins"] }], [GROUP, { ...BOB, groups: [] }], "user:bob"],
  ["a sudoers file", [SUDOERS], [{ type: "file", path: SUDOERS.path, state: "absent" }], `file:${SUDOERS.path}`],
])("the removal of %s is named", (_what, before, after, name) => {
  it("while its role waits for a failed one, and no longer once it has run", async () => {
    const { desk, node, merge } = await start({ a: [DIRECTORY, file("1")], b: before });
    putFile(node, DIRECTORY.path, "in the way");
    merge({ a: [DIRECTORY, file("2")], b: after });

    expectNamed(await desk.reconcile(), "role:b", name);
    expectNamed(await desk.reconcile(), "role:b", name);
    expectNamed(await desk.apply({}), "role:b", name);

    merge({ a: [file("3")], b: after });
    expect((await desk.reconcile()).document.revoked_access).toEqual([]);
  });

  it("while its role lacks a secret", async () => {
    const { desk, merge } = await start({ a: before });
    merge({ a: [LACKS_SECRET, ...after] });
    expectNamed(await desk.reconcile(), "role:a", name);
    expectNamed(await desk.reconcile(), "role:a", name);
  });

  it("if its change fails before it", async () => {
    const { desk, node, merge } = await start({ a: before });
    merge({ a: [FAILS, ...after] });

    const result = await desk.reconcile();
    // Removals run first, and a rollback brings no account back.
    if (node.users.has("bob") || name !== "user:bob") expectNamed(result, "role:a", name);
    else expect(result.document.revoked_access).toEqual([]);
  });
});

it("a change that takes nothing away is not named", async () => {
  const { desk, merge } = await start({ a: [BOB] });
  merge({ a: [LACKS_SECRET, { ...BOB, authorized_keys: [KEY] }, SUDOERS] });
  expect((await desk.reconcile()).document.revoked_access).toEqual([]);
});
