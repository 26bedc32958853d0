import { describe, expect, it } from "vitest";
import { runImportAnsible } from "../../../../src/features/ansible-import/import-ansible.ts";
import { readAnsibleList } from "../../../../src/features/ansible-import/inventory/ansible-list.ts";
import { runNodeAdd } from "../../../../src/features/roster/nodes/node-edit.ts";
import { runNodeSync } from "../../../../src/features/roster/sync/sync-nodes.ts";
import { readPublicKey } from "../../../../src/kit/ssh/public-key.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { role } from "../../../support/desired/text-files.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";
import { MemoryTree, shown } from "../../../support/workspace/memory-editor.ts";

const key = (number: number): string =>
  `ssh-ed25519 ${btoa(`\0\0\0\x0bssh-ed25519\0\0\0 ${String(number).repeat(32)}`)}`;
const FLEET = {
  "roster/fleet.yaml": `version: 3\nfleet: { id: "${"a".repeat(32)}" }\ngeneration: 1\n`,
  "roster/known_hosts": "# ours\n",
  "host-roles/host.yaml": role("host", "", '\n  - { type: file, path: /etc/x, content: "one" }'),
};
const ONE = { a: { address: "192.0.2.1", class: "web", labels: { env: "test" }, host_key: `${key(1)} root@a\n` } };
const TWO = { ...ONE, b: { address: "192.0.2.2", host_key: key(2) } };

async function sync(tree: MemoryTree, input, options = {}) {
  const bytes =
    input instanceof Uint8Array ? input : Buffer.from(typeof input === "string" ? input : JSON.stringify(input));
  const defaults = { source: "cloud", prune: false, check: false, scanner: null, generation: null };
  const readInventory = (inventory) => readAnsibleList(inventory, options.classes ?? []);
  return shown(await runNodeSync(tree, { ...defaults, input: bytes, readInventory, ...options }));
}

async function synced(input = TWO, files = {}): Promise<MemoryTree> {
  const tree = new MemoryTree({ ...FLEET, ...files });
  expect(await sync(tree, input)).toMatchObject({ exitCode: 0 });
  return tree;
}

async function expectRefused(tree: MemoryTree, input, cause: string | RegExp, options = {}) {
  const before = tree.all;
  const { exitCode, text } = await sync(tree, input, options);
  expect([exitCode, tree.all]).toEqual([1, before]);
  expect(text).toMatch(cause);
  return text;
}

it("writes a file and a host key for each new node, and nothing the second time", async () => {
  const tree = await synced();
  expect(tree.read("roster/nodes/a.yaml")).toBe(
    "name: a\nsource: cloud\nclass: web\naddress: 192.0.2.1\nlabels: { env: test }\n",
  );
  expect(tree.read("roster/known_hosts")).toBe(`# ours\n192.0.2.1 ${key(1)}\n192.0.2.2 ${key(2)}\n`);
  expect(await sync(tree, TWO)).toMatchObject({ exitCode: 0, document: { changed: [], generation: 2 } });
  expect(await sync(tree, TWO, { check: true })).toMatchObject({ exitCode: 0 });
});

it("keeps comments, line endings and the keys that the input does not have", async () => {
  const file = (labels: string) =>
    `# rack 4\nname: a\nsource: cloud\nclass: db # big\naddress: 192.0.2.1\nlabels:\n${labels}vars: { x: 1 } # mine\n`.replaceAll(
      "\n",
      "\r\n",
    );
  const tree = new MemoryTree({ ...FLEET, "roster/nodes/a.yaml": file("  env: old # why\n  gone: x\n") });
  await sync(tree, { a: { address: "192.0.2.1", class: null } });
  expect(tree.read("roster/nodes/a.yaml")).toBe(file("  env: old # why\n  gone: x\n"));
  await sync(tree, { a: { address: "192.0.2.1", labels: { env: "new", size: 4, unset: null } } });
  expect(tree.read("roster/nodes/a.yaml")).toBe(file('  env: new # why\n  size: "4"\n'));
});

it("names a vanished node, and removes it and its key only with --prune", async () => {
  const other = { "roster/nodes/c.yaml": "name: c\nsource: lab\nclass: x\naddress: 192.0.2.3\n" };
  const tree = await synced(TWO, other);
  const before = tree.all;
  expect(await sync(tree, ONE)).toMatchObject({ exitCode: 0, document: { vanished: ["b"], removed: [] } });
  expect(await sync(tree, ONE, { check: true, prune: true })).toMatchObject({ exitCode: 1, document: { removed: [] } });
  expect(tree.all).toEqual(before);
  await sync(tree, ONE, { prune: true });
  expect(tree.files.paths.filter((path) => path.includes("nodes"))).toEqual([
    "roster/nodes/a.yaml",
    "roster/nodes/c.yaml",
  ]);
  expect(tree.read("roster/known_hosts")).not.toContain(key(2));
});

it.each([
  ["", "is empty"],
  ["{}", "lists no nodes"],
  ['{"_meta":{"hostvars":{}},"all":{"children":["ungrouped"]}}', "lists no nodes"],
  ["null", "not a JSON object"],
  ["[]", "not a JSON object"],
  ["Warning: No outputs found, secret-value", "not valid JSON"],
  [`${JSON.stringify(ONE)}\n${JSON.stringify(TWO)}`, "not valid JSON in line 2"],
  [Buffer.from(`\uFEFF${JSON.stringify(ONE)}`, "utf16le"), "not UTF-8"],
  [{ nodes: { sensitive: false, type: [], value: ONE } }, "tofu output -json nodes"],
  [{ a: "192.0.2.1" }, "a: must be a map with an address"],
  [{ a: { address: null } }, "a: address is missing"],
  [{ a: { address: "192.0.2.1/24" } }, "a: address must be a host name"],
  [{ a: { address: "192.0.2.1", lables: {} } }, "a: unknown key lables"],
  [{ "../x": { address: "192.0.2.1" } }, "../x: the name must start"],
  [{ a: { address: "192.0.2.1", labels: { Env: "x" } } }, "the label Env"],
  [{ a: { address: "192.0.2.1", host_key: key(1).slice(0, -8) } }, "a: host_key must be a public key"],
  [{ a: { address: "192.0.2.1", host_key: `${key(1)}\n* ${key(2)}` } }, "a: host_key must be a public key"],
  [{ a: { address: "192.0.2.1", host_key: "-----BEGIN KEY-----\nsecret-value" } }, "must be a public key"],
  [{ a: { address: "192.0.2.1" }, b: { address: "192.0.2.1" } }, "a and b of the input are both 192.0.2.1"],
  [{ a: { address: "192.0.2.1", jump: "nobody" } }, "nobody"],
])("changes nothing for the input %j, and names the cause", async (input, cause) => {
  expect(await expectRefused(await synced(), input, cause, { prune: true })).not.toContain("secret-value");
});

it("refuses every prefix of a valid input", async () => {
  const [tree, whole] = [await synced(), JSON.stringify(TWO, null, 1)];
  for (let length = 1; length < whole.length; length++)
    await expectRefused(tree, whole.slice(0, length), "is truncated", { prune: true });
});

describe("a reused name or address", () => {
  it("never gives a new node the key of the old one", async () => {
    const tree = await synced();
    const input = { ...ONE, c: { address: "192.0.2.2" } };
    await expectRefused(tree, input, /the address of b.*--prune/s);
    expect(await sync(tree, input, { prune: true })).toMatchObject({ document: { without_host_key: ["c"] } });
    expect(tree.read("roster/known_hosts")).toBe(`# ours\n192.0.2.1 ${key(1)}\n`);
  });

  it("moves a key only where the input says so", async () => {
    const tree = await synced();
    const { document } = await sync(tree, {
      a: { address: "192.0.2.2", host_key: key(1) },
      b: { address: "192.0.2.1" },
    });
    expect(tree.read("roster/known_hosts")).toBe(`# ours\n192.0.2.2 ${key(1)}\n`);
    expect(document.updated.map(({ new_machine }) => new_machine)).toEqual([false, false]);
  });

  it("removes the claims and the machine ID of a replaced machine", async () => {
    const tree = await synced();
    const before = `${tree.read("roster/nodes/a.yaml")}vars: { x: 1 }\n`;
    const claim = '{ unit: "role:host", digest: any, note: x, by: me, at: 2026-01-01 }';
    tree.write({ "roster/nodes/a.yaml": `${before}machine_id: ${"f".repeat(64)}\nclaims:\n  - ${claim}\n` });
    expect((await sync(tree, { ...TWO, a: { ...ONE.a, host_key: key(3) } })).text).toContain("a new machine");
    expect(tree.read("roster/nodes/a.yaml")).toBe(before);
    expect(tree.read("roster/known_hosts")).not.toContain(key(1));
  });

  it("does not count a new machine as applied, even if the roster had no key in between", async () => {
    const tree = await synced();
    const desk = new FleetDesk(["a", "b"], tree.all);
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    desk.nodes.set("b", debianNode({ name: "another" }));
    await sync(tree, ONE, { prune: true });
    await sync(tree, { ...ONE, b: { address: "192.0.2.2", host_key: key(3) } });
    desk.merge(tree.all);
    expect((await desk.board()).text).toMatch(/applied +1 +a .*pending +1 +b .*host key changed/s);
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(desk.nodes.get("b").files.get("/etc/x")).toBeDefined();
  });

  it("takes over a handwritten node only at its own address, and never that of another source", async () => {
    const written = (more: string) =>
      new MemoryTree({ ...FLEET, "roster/nodes/a.yaml": `name: a\nclass: web\n${more}` });
    await expectRefused(written("address: 192.0.2.9\n"), ONE, "rollcall node set a source=cloud");
    await expectRefused(written("address: 192.0.2.1\nsource: lab\n"), ONE, "belongs to lab");
    await expectRefused(written("address: 192.0.2.2\n"), { b: TWO.b }, "the address of a", { prune: true });
    await expectRefused(written("adress: 192.0.2.2\n"), { b: TWO.b }, "unknown-key");
    expect(await sync(written("address: 192.0.2.1\n"), ONE)).toMatchObject({ document: { updated: [{ node: "a" }] } });
  });

  it("finds a renamed node by its alias", async () => {
    const renamed = "name: z\nsource: cloud\nclass: web\naddress: 192.0.2.1\naliases: [a]\n";
    const tree = await synced(ONE, { "roster/nodes/z.yaml": renamed });
    expect([tree.read("roster/nodes/a.yaml"), tree.read("roster/nodes/z.yaml")]).toEqual([
      undefined,
      `${renamed}labels: { env: test }\n`,
    ]);
  });
});

describe("--scan", () => {
  const asked: string[] = [];
  const scanner = async (targets) => {
    asked.splice(0, asked.length, ...targets.map(({ name }) => name));
    const answer = (name) => (name === "off" ? { error: "no answer" } : { key: readPublicKey(key(7).split(" ")[1]) });
    return new Map(targets.map(({ name }) => [name, answer(name)]));
  };

  it("asks only nodes without a key, and keeps what it got if one does not answer", async () => {
    const tree = await synced();
    const input = {
      a: { address: "192.0.2.1" },
      c: { address: "192.0.2.3", port: 2222 },
      off: { address: "192.0.2.4" },
    };
    const { exitCode, text } = await sync(tree, input, { scanner });
    expect([exitCode, asked]).toEqual([1, ["c", "off"]]);
    expect(text).toMatch(/trusted on first use.*c {2}ssh-ed25519 SHA256:.*not scanned off: no answer/s);
    expect(tree.read("roster/known_hosts")).toBe(
      `# ours\n192.0.2.1 ${key(1)}\n192.0.2.2 ${key(2)}\n[192.0.2.3]:2222 ${key(7)}\n`,
    );
  });

  it("lets node add write nothing for a machine that does not answer", async () => {
    const tree = new MemoryTree(FLEET);
    const add = (name) =>
      runNodeAdd(tree, { name, words: ["class=x", "address=192.0.2.5"], generation: null }, scanner);
    expect([(await add("off")).exitCode, tree.all]).toEqual([1, FLEET]);
    expect([(await add("on")).exitCode, tree.read("roster/known_hosts")]).toEqual([0, `# ours\n192.0.2.5 ${key(7)}\n`]);
  });
});

it("reads the output of ansible-inventory --list", async () => {
  const hostvars = {
    Web1: { ansible_host: { __ansible_unsafe: "192.0.2.1" }, ansible_port: 2222, host_key: key(1), tags: ["x"] },
    localhost: { ansible_connection: "local" },
  };
  const groups = {
    eu: { children: [{ __ansible_unsafe: "web" }] },
    cache: { hosts: [{ __ansible_unsafe: "Web1" }], vars: { stage: "test" } },
    web: { hosts: ["Web1", "db.example.org"] },
  };
  const input = { _meta: { hostvars }, ...groups, ungrouped: { hosts: ["localhost"] } };
  const tree = new MemoryTree(FLEET);
  expect(await sync(tree, input, { classes: ["web"] })).toMatchObject({
    document: { added: ["web1", "db.example.org"], skipped: ["localhost"], ignored_variables: ["stage", "tags"] },
    text: expect.stringContaining("variables not copied: stage"),
  });
  expect(tree.read("roster/nodes/web1.yaml")).toBe(
    'name: web1\nsource: cloud\nclass: web\naddress: 192.0.2.1\nport: 2222\nlabels: { cache: "yes", eu: "yes", web: "yes" }\n',
  );
  expect(await sync(tree, input, { check: true })).toMatchObject({ exitCode: 0 });
  hostvars.Web1.ansible_host.__ansible_unsafe = "{{ lookup('env', 'IP') }}";
  await expectRefused(tree, input, "address is missing", { prune: true });
});

it("node import --ansible names the changed and vanished hosts that it leaves alone", async () => {
  const tree = new MemoryTree(FLEET);
  const importing = async (text: string) => {
    const files = [{ path: "hosts", text, about: null }];
    return shown(
      await runImportAnsible(tree.editor, { files, ignored: [], nearby: [], classes: [], generation: null }),
    );
  };
  await importing("a ansible_host=192.0.2.1\nb\nc\n");
  const before = tree.all;
  const { document, text } = await importing("a ansible_host=192.0.2.9\nc\n");
  expect(document).toMatchObject({ differing: [{ node: "a", keys: ["address"] }], not_in_inventory: ["b"] });
  expect(text).toMatch(/a +the inventory has another value for address\n +b +not in the inventory/);
  expect(tree.all).toEqual(before);
});
