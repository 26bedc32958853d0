import { execFileSync } from "node:child_process";
import { createPrivateKey, createPublicKey } from "node:crypto";
import { writeFileSync } from "node:fs";
import { armor, Decrypter, generateX25519Identity, identityToRecipient } from "age-encryption";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { ageCipher } from "../../../../src/adapters/secrets/age-cipher.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { runNodeAdd } from "../../../../src/features/roster/nodes/node-edit.ts";
import { runSecretGenerate } from "../../../../src/features/secrets/generate-secret.ts";
import { temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { FLEET, node, role } from "../../../support/desired/text-files.ts";
import { MemoryTree, shown } from "../../../support/workspace/memory-editor.ts";

const identity = await generateX25519Identity();
const FILES = {
  "roster/fleet.yaml": FLEET,
  "roster/secrets/recipients": `${await identityToRecipient(identity)}\n`,
  "roster/nodes/a.b.yaml": node("a.b", "vars:\n  other: 1 # mine\n"),
  "roster/nodes/c.yaml": node("c"),
  "host-roles/host.yaml": role("host"),
};
const MESH = { type: "wireguard", perNode: "all" };

async function generate(tree: MemoryTree, name: string, options = {}) {
  const ports = {
    repository: tree.repository,
    editor: tree.editor,
    cipher: ageCipher({ root: "/none", environment: {} }),
  };
  return shown(
    await runSecretGenerate(ports, {
      name,
      type: "password",
      perNode: null,
      rotate: false,
      generation: null,
      ...options,
    }),
  );
}

/** Reading a secret strips one newline. */
async function readSecret(tree: MemoryTree, name: string): Promise<string> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  return (await decrypter.decrypt(armor.decode(tree.read(`roster/secrets/${name}.age`)), "text")).replace(/\n$/, "");
}

const varsOf = (tree: MemoryTree, name: string) => parse(tree.read(`roster/nodes/${name}.yaml`)).vars;

it("stores a password without showing it, and replaces it only with --rotate", async () => {
  const tree = new MemoryTree(FILES);
  const result = await generate(tree, "db");
  const [first, files] = [await readSecret(tree, "db"), tree.all];
  expect(first).toMatch(/^[A-Za-z0-9]{32}$/);
  expect(JSON.stringify([result, files])).not.toContain(first);
  expect([(await generate(tree, "db")).text, tree.all]).toEqual([expect.stringContaining("Only --rotate"), files]);
  await generate(tree, "db", { rotate: true });
  expect(await readSecret(tree, "db")).not.toBe(first);
});

it("makes an SSH key whose public half OpenSSH derives too", async () => {
  const tree = new MemoryTree(FILES);
  await generate(tree, "deploy", { type: "ssh" });
  const file = `${temporaryDirectory()}/key`;
  writeFileSync(file, await readSecret(tree, "deploy"), { mode: 0o600 });
  const derived = execFileSync("ssh-keygen", ["-y", "-f", file], { encoding: "utf8" }).trim();
  expect(parse(tree.read("roster/fleet.yaml")).vars).toEqual({ deploy_public: derived });
  expect(await generate(tree, "deploy", { rotate: true })).toMatchObject({
    exitCode: 1,
    text: expect.stringContaining("--type"),
  });
});

it("gives each node a WireGuard pair, and rotates both halves with a warning", async () => {
  const tree = new MemoryTree(FILES);
  const halves = [];
  for (const rotate of [false, true]) {
    const { text } = await generate(tree, "wg", { ...MESH, rotate });
    expect(text.includes("mesh splits")).toBe(rotate);
    const der = Buffer.concat([
      Buffer.from("302e020100300506032b656e04220420", "hex"),
      Buffer.from(await readSecret(tree, "wg-a_b"), "base64"),
    ]);
    const { x } = createPublicKey(createPrivateKey({ key: der, format: "der", type: "pkcs8" })).export({
      format: "jwk",
    });
    const wg_public = Buffer.from(x, "base64url").toString("base64");
    expect(varsOf(tree, "a.b")).toEqual({ other: 1, wg: { secret_ref: "age:wg-a_b" }, wg_public });
    halves.push(wg_public, varsOf(tree, "c").wg_public);
  }
  expect(new Set(halves).size).toBe(4);
  expect(tree.read("roster/nodes/a.b.yaml")).toContain("# mine");
});

it("lets a node be added before its key exists, and never gives it that of a removed namesake", async () => {
  const peers = "{{ wg }} {{ nodes('all') | map(attribute='vars.wg_public') | join }}";
  const host = role("host", "", `\n  - { type: file, path: /etc/wg, template: true, content: "${peers}" }`);
  const tree = new MemoryTree({ ...FILES, "host-roles/host.yaml": host });
  await generate(tree, "wg", MESH);
  const before = tree.all;
  tree.write({ "roster/nodes/c.yaml": null });
  const added = shown(await runNodeAdd(tree, { name: "c", words: ["class=x", "address=192.0.2.1"], generation: null }));
  expect(added).toMatchObject({ exitCode: 0, text: expect.stringContaining("--per-node") });
  expect((await generate(tree, "wg", MESH)).document.generated).toMatchObject([{ node: "c", secret: "wg-c-2" }]);
  for (const path of ["roster/secrets/wg-c.age", "roster/secrets/wg-a_b.age", "roster/nodes/a.b.yaml"])
    expect(tree.read(path)).toBe(before[path]);
  expect(loadDesired(tree.files).diagnostics).toEqual([]);
});

it.each([
  ["../x", {}, "cannot be the name of a secret"],
  ["db=hunter2", {}, "cannot be the name of a secret"],
  ["db", { perNode: "hunter2" }, "--per-node selects no node"],
  ["a-b", MESH, "cannot be the name of a variable"],
  ["wg", { ...MESH, perNode: "role:mesh" }, "--per-node selects no node"],
])("refuses %s with %j", async (name, options, cause) => {
  const tree = new MemoryTree(FILES);
  const result = await generate(tree, name, options);
  expect(result).toMatchObject({ exitCode: 1, text: expect.stringContaining(cause) });
  expect(JSON.stringify(result)).not.toContain("hunter2");
  expect(tree.all).toEqual(FILES);
});
