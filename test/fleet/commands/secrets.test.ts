import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { FleetRepository } from "../command-line.ts";
import { startFleet } from "../fleet.ts";

const fleet = await startFleet({ id: "secrets", nodes: 1 });
const [node] = fleet.nodes;
const keys = mkdtempSync(join(tmpdir(), "rollcall-keys-"));
const environment = { T: "zq-first's", ROLLCALL_AGE_KEY_FILE: join(keys, "one") };
const repository = new FleetRepository(fleet, environment);
afterAll(async () => {
  repository.remove();
  rmSync(keys, { recursive: true });
  await fleet.stop();
});

const ROLE = `role: app
version: 1
description: Test.
vars: { token: { secret_ref: "age:token" }, password: { secret_ref: "env:T" } }
resources:
  - { type: file, path: /srv/token, mode: "0644", template: true, content: "key={{ token }}\\n", validate: "! grep refused %s" }
  - { type: file, path: /srv/password, template: true, content: "{{ password | urlencode }}" }
  - { type: file, path: /etc/issue, mode: "0644" }
  - { type: line, path: /etc/issue, match: ^password, line: "password {{ password }}" }
  - { type: env, path: /srv/env, vars: { URL: "db://app:{{ password }}@db", T: "{{ password }}", PORT: 80, EMPTY: "" } }
`;
const output = async (command) => (await node.exec(command)).stdout.trim();
let printed = "";

async function rollcall(...words) {
  const { code, stdout, stderr } = await repository.rollcall(...words);
  printed += stdout + stderr;
  return `${code} ${stdout}`;
}

function rotate(value) {
  printed += repository.pipe(`${value}\n`, "secret", "set", "token");
  repository.commit();
}

it("reconcile writes secrets into file, line and env resources", async () => {
  repository.writeFleet({ app: ROLE });
  expect(await rollcall("secret", "keygen", "--output", environment.ROLLCALL_AGE_KEY_FILE)).toMatch(/^0/);
  rotate("zq-token-1");
  expect(await rollcall("reconcile")).toMatch(/^0/);
  expect(
    await output(". /srv/env; echo $URL; tail -1 /etc/issue; stat -c %a /srv/password; cat /srv/token /srv/password"),
  ).toBe("db://app:zq-first's@db\npassword zq-first's\n600\nkey=zq-token-1\nzq-first%27s");
  expect(await rollcall("secret", "list")).toMatch(/age:token +\w{12} +role:app/);
});

it("check and audit send no secret value to or from the node", async () => {
  await node.exec("echo 'Defaults log_input,log_output,!compress_io' >/etc/sudoers.d/log");
  expect(await rollcall("check")).toMatch(/^0/);
  expect(await rollcall("audit")).toMatch(/^0/);
  await node.exec("echo extra >>/srv/token; echo MORE=zq-unknown >>/srv/env");
  expect(await rollcall("check", "--diff")).toMatch(/^1 .*drift \(2 items/s);
  expect(await output("rm /etc/sudoers.d/log; grep -rl /srv/env /var/log/sudo-io")).toContain("stdout");
  expect(await output("grep -r zq- /var/log/sudo-io")).toBe("");
  expect(await rollcall("apply")).toMatch(/^0/);
});

it("a secret rotation is planned, applied and logged by name, and validator output is redacted", async () => {
  rotate("zq-refused");
  expect(await rollcall("reconcile")).toMatch(/^1 .*config-refused/s);
  rotate("zq-token-2");
  expect(await rollcall("plan", "--diff")).toMatch(/\+key=<secret age:token@/);
  expect(await rollcall("reconcile")).toMatch(/^0/);
  expect(await output("cat /srv/token")).toBe("key=zq-token-2");
  environment.T = "zq-second";
  expect(await rollcall("reconcile")).toMatch(/^0 .*env:T/s);
  const log = await rollcall("history", "n1");
  for (const name of ["age:token", "env:T"]) expect(log).toContain(`new value of the secret ${name}`);
});

it("reconcile restores a secret's previous value only when ROLLCALL_RESTORE_SECRETS allows it", async () => {
  environment.T = "zq-first's";
  expect(await rollcall("reconcile")).toMatch(/^1 .*ROLLCALL_RESTORE_SECRETS=env:T/s);
  await rollcall("apply");
  expect(await output("grep -l zq-first /srv/env /srv/password /etc/issue")).toBe("");
  environment.ROLLCALL_RESTORE_SECRETS = "env:T";
  expect(await rollcall("reconcile")).toMatch(/^0/);
  expect(await output("cat /srv/password")).toBe("zq-first%27s");
});

it("a second age key can read the secrets after secret rekey", async () => {
  await rollcall("secret", "keygen", "--output", join(keys, "two"));
  expect(await rollcall("secret", "rekey")).toMatch(/^0/);
  repository.commit();
  environment.ROLLCALL_AGE_KEY_FILE = join(keys, "two");
  expect(await rollcall("reconcile")).toMatch(/^0/);
  expect(await output("cat /srv/token")).toBe("key=zq-token-2");
});

it("after every key is lost, the guide's steps store the node's values for a new one", async () => {
  const [, section] = readFileSync("docs/guides/secrets.md", "utf8").split("## A lost key");
  const [keygen, set, list] = [...section.matchAll(/`(?:rollcall )?(secret .*?)`/g)].map(([, line]) => line.split(" "));
  for (const name of ["one", "two"]) rmSync(join(keys, name));
  environment.HOME = keys;
  const recipients = "roster/secrets/recipients";
  const old = repository.read(recipients);
  [, environment.ROLLCALL_AGE_KEY_FILE] = /private key: (\S+)/.exec(await rollcall(...keygen));
  repository.write({ [recipients]: repository.read(recipients).replace(old, "") });
  expect(await rollcall("secret", "rekey")).not.toMatch(/^0/);
  for (const [, name] of (await rollcall(...list)).matchAll(/age:(\w+)/g))
    printed += repository.pipe(await output(`sed s/key=// /srv/${name}`), ...set, name);
  repository.commit();
  await node.exec("rm /srv/token");
  expect(await rollcall("reconcile")).toMatch(/^0/);
  expect(await output("cat /srv/token")).toBe("key=zq-token-2");
});

it("no output or git object contains a secret's value or its unsalted hash", async () => {
  repository.write({ "host-roles/app.yaml": ROLE.replace("key={{ token }}", "none") });
  expect(await rollcall("check", "--diff")).toContain("has held secrets");
  const everything = printed + repository.git("cat-file", "--batch-all-objects", "--batch");
  expect(everything.match(/.*zq-.*/g)).toBeNull();
  for (const text of ["key=zq-token-2\n", "zq-second"])
    expect(everything).not.toContain(createHash("sha256").update(text).digest("hex").slice(0, 12));
});
