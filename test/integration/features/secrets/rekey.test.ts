import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { expect, it } from "vitest";
import { ageCipher } from "../../../../src/adapters/secrets/age-cipher.ts";
import { createRunSecrets } from "../../../../src/adapters/secrets/run-secrets.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { secretValues } from "../../../../src/engine/node/secret-values.ts";
import { runSecretRekey } from "../../../../src/features/secrets/secret.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { gitFleet } from "../../../support/desired/git-fleet.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";
import { MemoryTree } from "../../../support/workspace/memory-editor.ts";

const identity = await generateX25519Identity();
const recipient = await identityToRecipient(identity);
const environment = { ROLLCALL_AGE_KEY: identity };
const cipher = ageCipher({ root: "/none", environment });

const SECRET = "roster/secrets/db.age";
const REKEYED = "roster/secrets/rekeyed";
const SECRET_REF = { secret_ref: "age:db" };
const revisionIn = (files) => sha256Hex(files[SECRET]).slice(0, 12);
const flat = ({ text }) => text.replace(/\s+/g, " ");

const role = (version: number) =>
  JSON.stringify({
    role: "shop",
    version,
    vars: { password: SECRET_REF },
    resources: [
      { type: "file", path: "/etc/release", content: String(version) },
      {
        type: "file",
        path: "/etc/shop",
        mode: "0600",
        template: true,
        content: "password={{ password }}",
        restarts: ["shop.service"],
      },
      { type: "env", path: "/etc/shop.env", vars: { PASSWORD: SECRET_REF } },
      { type: "file", path: "/etc/systemd/system/shop.service", content: "[Service]\nExecStart=/bin/sleep 9\n" },
      { type: "systemd_unit", name: "shop.service", state: "started" },
      { type: "compose", name: "shop", source: "stack", env: { KEY: SECRET_REF } },
    ],
  });

const FILES = {
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\n",
  "roster/secrets/recipients": `${recipient}\n`,
  [SECRET]: await cipher.encrypt("the-first-password", [recipient]),
  "roster/nodes/n1.yaml": "{ name: n1, class: a, address: n1.example.org, roles: [shop] }",
  "host-roles/shop.yaml": role(1),
  "host-roles/shop/files/stack/compose.yaml":
    'services: { db: { image: "postgres:17", restart: always, environment: [KEY], volumes: ["./db:/data"] } }',
};

async function rekey(files) {
  const tree = new MemoryTree(files);
  const ports = {
    repository: tree.repository,
    editor: tree.editor,
    cipher: { ...cipher, decrypt: async () => "the-first-password" },
  };
  expect((await runSecretRekey(ports, { generation: null })).exitCode).toBe(0);
  return tree.all;
}

function merge(desk: FleetDesk, files, value = "the-first-password"): void {
  desk.merge(files);
  desk.secrets = { ...desk.secrets, [`age:db@${revisionIn(desk.files)}`]: value };
}

async function started(): Promise<FleetDesk> {
  const desk = new FleetDesk(["n1"], FILES);
  desk.nodes.get("n1").engine.state = "running";
  merge(desk, {});
  const { exit, text } = await desk.reconcile();
  expect(exit, text).toBe(0);
  return desk;
}

it.each([1, 2])("after %i rekeys the plan claims no work, and the run does none", async (count) => {
  const desk = await started();
  for (let done = 0; done < count; done++) merge(desk, await rekey(desk.files));

  const plan = await desk.plan();
  expect(flat(plan)).toContain("age:db is only encrypted again, so nothing restarts unless a value differs");
  expect(plan.document.units.flatMap(({ groups }) => groups.flatMap(({ items }) => items))).toEqual([]);
  expect(plan.document.trust.filter(({ code }) => code === "secret")).toEqual([]);
  expect(plan.document.causes ?? []).toEqual([]);

  const { starts } = desk.nodes.get("n1");
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  expect(desk.nodes.get("n1").starts).toBe(starts);
  expect(flat(await desk.plan())).not.toContain("encrypted again");
});

it.each(["before", "after"])("a rotation %s a rekey is planned as one", async (order) => {
  const desk = await started();
  if (order === "after") merge(desk, await rekey(desk.files));
  merge(desk, {
    [SECRET]: await cipher.encrypt("another", [recipient]),
    "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 5\n",
  });
  if (order === "before") merge(desk, await rekey(desk.files));

  const plan = flat(await desk.plan());
  expect(plan).toContain("db keeps its old password");
  expect(plan).not.toContain("encrypted again");
});

it("revert does not take a rekey for a rotation", async () => {
  const desk = await started();
  merge(desk, {
    "host-roles/shop.yaml": role(2),
    "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 2\n",
  });
  await desk.reconcile();
  merge(desk, await rekey(desk.files));
  await desk.reconcile();
  expect(flat(await desk.mergeRevert("role:shop"))).not.toContain("new value of a secret");
});

it.each([
  ["the-first-password", undefined],
  ["another-password", "rekey-differs"],
])("a run compares %s with the value from before the rekey", async (value, code) => {
  const fleet = gitFleet();
  fleet.commit(FILES);
  const rekeyed = await rekey(FILES);
  const files = { ...rekeyed, [SECRET]: await cipher.encrypt(value, [recipient]) };
  files[REKEYED] = rekeyed[REKEYED].replace(revisionIn(rekeyed), revisionIn(files));
  fleet.commit(files);

  const secrets = createRunSecrets({ root: fleet.root, environment });
  expect((await secretValues(loadDesired(textFiles(files)).state, secrets)).code).toBe(code);
});
