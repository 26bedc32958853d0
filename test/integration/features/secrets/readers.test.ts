import {
  armor,
  Decrypter,
  Encrypter,
  generateHybridIdentity,
  generateX25519Identity,
  identityToRecipient,
} from "age-encryption";
import { describe, expect, it } from "vitest";
import { ageCipher } from "../../../../src/adapters/secrets/age-cipher.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { rekeySecrets } from "../../../../src/features/secrets/secret.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { revisionOf } from "../../../../src/model/secret/managed-secret.ts";
import { trustChanges } from "../../../../src/plan/trust/trust-changes.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const identity = await generateX25519Identity();
const own = await identityToRecipient(identity);
const leaver = await identityToRecipient(await generateX25519Identity());
const joiner = await identityToRecipient(await generateX25519Identity());
const cipher = ageCipher({ root: "/none", environment: { ROLLCALL_AGE_KEY: identity } });

const VALUE = "the-first-password";
const flat = ({ text }) => text.replace(/\s+/g, " ");

async function encryptWithAge(value: string, recipients: readonly string[]): Promise<string> {
  const encrypter = new Encrypter();
  for (const recipient of recipients) encrypter.addRecipient(recipient);
  return armor.encode(await encrypter.encrypt(value));
}

function filesOf(recipients: readonly string[], secrets: Record<string, string>, generation = 1) {
  return {
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: ${generation}\n`,
    "roster/nodes/n1.yaml": "name: n1\nclass: server\naddress: n1.example.org\n",
    "roster/secrets/recipients": `# The team\n${recipients.join("\n")}\n`,
    ...Object.fromEntries(Object.entries(secrets).map(([name, text]) => [`roster/secrets/${name}.age`, text])),
  };
}

function listRemovedReaders(before, after): string[] {
  const sourceOf = (texts) => ({ files: textFiles(texts), state: loadDesired(textFiles(texts)).state });
  const changes = trustChanges(sourceOf(before), sourceOf(after));
  return changes.flatMap(({ from, to }) => [own, leaver].filter((key) => from?.includes(key) && !to?.includes(key)));
}

async function planOf(before, after) {
  const desk = new FleetDesk(["n1"], before);
  await desk.reconcile();
  desk.earlier = before;
  desk.merge(after);
  return desk.plan();
}

it("any implementation of age decrypts a file that names its readers", async () => {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  expect(await decrypter.decrypt(armor.decode(await cipher.encrypt(VALUE, [leaver, own])), "text")).toBe(`${VALUE}\n`);
});

it("post-quantum keys can be the readers, but not beside classic ones", async () => {
  const hybrid = await generateHybridIdentity();
  const recipient = await identityToRecipient(hybrid);
  const decrypter = new Decrypter();
  decrypter.addIdentity(hybrid);
  expect(await decrypter.decrypt(armor.decode(await cipher.encrypt(VALUE, [recipient])), "text")).toBe(`${VALUE}\n`);
  await expect(cipher.encrypt(VALUE, [own, recipient])).rejects.toThrow("both post-quantum and classic keys");
});

describe.each([
  ["rollcall", cipher.encrypt],
  ["age", encryptWithAge],
])("with a secret that %s has encrypted", (_, encrypt) => {
  it.each([
    ["adding a key", [own, leaver, joiner]],
    ["removing a key", [own]],
    ["replacing a key", [own, joiner]],
  ])("%s fails the plan until secret rekey has run", async (_, recipients) => {
    const db = await encrypt(VALUE, [own, leaver]);
    const before = filesOf([own, leaver], { db });
    const edited = filesOf(recipients, { db }, 2);
    const refused = await planOf(before, edited);
    expect([refused.exit === 0, flat(refused)]).toEqual([
      false,
      expect.stringMatching(/db is encrypted for other .* secret rekey/),
    ]);
    expect(listRemovedReaders(before, edited)).toEqual([]);

    const writes = await rekeySecrets({ ...cipher, decrypt: async () => VALUE }, textFiles(edited));
    const rekeyed = { ...edited, ...Object.fromEntries(writes.map(({ path, text }) => [path, text])) };
    const accepted = await planOf(before, rekeyed);
    const hasLeft = !recipients.includes(leaver);
    expect([accepted.exit, flat(accepted).includes("still decrypts the values of db")], accepted.text).toEqual([
      0,
      hasLeft,
    ]);
    expect(listRemovedReaders(before, rekeyed)).toEqual(hasLeft ? [leaver] : []);
  });

  it("the order of the keys does not matter", async () => {
    const files = filesOf([leaver, own], { db: await encrypt(VALUE, [own, leaver]) });
    expect(loadDesired(textFiles(files)).diagnostics).toEqual([]);
  });

  it("a difference that main already has is a warning", async () => {
    const db = await encrypt(VALUE, [own]);
    const plan = await planOf(filesOf([own, joiner], { db }), filesOf([own, joiner], { db }, 2));
    expect([plan.exit, flat(plan)]).toEqual([0, expect.stringContaining("db is encrypted for other keys")]);
  });
});

it("a secret from a branch that did not know of a replaced key is named after the merge", async () => {
  const one = await cipher.encrypt(VALUE, [own, joiner]);
  const two = await cipher.encrypt(VALUE, [own, leaver]);
  const { diagnostics } = loadDesired(textFiles(filesOf([own, joiner], { one, two })));
  expect(diagnostics).toMatchObject([
    {
      code: "secret-readers",
      message: expect.stringMatching(/^two is/),
      hint: expect.stringContaining("secret rekey"),
    },
  ]);
});

function usedOnNode(files: Record<string, string>, reference: string) {
  const resources = [{ type: "file", path: "/etc/db", content: { secret_ref: reference } }];
  return {
    ...files,
    "roster/nodes/n1.yaml": `${files["roster/nodes/n1.yaml"]}roles: [db]\n`,
    "host-roles/db.yaml": JSON.stringify({ version: 1, resources }),
  };
}

it.each([
  ["a removed key", 1, [own, leaver]],
  ["fewer keys than are listed", 0, [own]],
])("a deployed secret that a merge has left encrypted for %s lets the audit exit %i", async (_, exit, readers) => {
  const db = await cipher.encrypt(VALUE, readers);
  const desk = new FleetDesk(["n1"], usedOnNode(filesOf([own, joiner], { db }), "age:db"));
  desk.secrets = { [`age:db@${revisionOf(sha256Hex(db))}`]: VALUE };
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });

  const audit = await desk.audit();
  expect([audit.exit, flat(audit).includes("does not list can read age:db")], audit.text).toEqual([exit, exit === 1]);
});

it("removing a key fails the plan until a file that a role names by its path is encrypted again", async () => {
  const withFile = async (recipients: readonly string[], generation: number) => ({
    ...usedOnNode(filesOf(recipients, {}, generation), "age:keys/db.age"),
    "keys/db.age": await encryptWithAge(VALUE, recipients),
  });
  const before = await withFile([own, leaver], 1);
  const after = await withFile([own], 2);

  const refused = await planOf(before, { ...after, "keys/db.age": before["keys/db.age"] });
  expect([refused.exit === 0, flat(refused)]).toEqual([
    false,
    expect.stringContaining("may still decrypt keys/db.age"),
  ]);
  expect(await planOf(before, after)).toMatchObject({ exit: 0 });
});
