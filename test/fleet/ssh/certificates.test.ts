import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { Authority } from "../../support/signer/authority.ts";
import { FleetRepository, fleetFile } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";

// These tests cover short-lived SSH certificates, with which access to the fleet can expire after an hour.

let fleet: Fleet;
let node: FleetNode;
let authority: Authority;
let repository: FleetRepository;
const others: FleetRepository[] = [];

/** Clones the fleet repository with other SSH credentials. */
function clone(environment: Readonly<Record<string, string>>): FleetRepository {
  const other = new FleetRepository(fleet, { ROLLCALL_SSH_KEY_FILE: "", ...environment });
  other.git("pull", "-q", repository.directory, "main");
  others.push(other);
  return other;
}

/** Builds the base role from the resources in docs/guides/ssh-certificates.md, as users would copy them. */
function baseRole(version: number, revoked: readonly string[] = []): string {
  const page = readFileSync("docs/guides/ssh-certificates.md", "utf8");
  const [, resources = ""] = /```yaml\n( {2}- type: file[\s\S]*?)```/.exec(page) ?? [];
  const text = resources
    .replace(/ssh-ed25519 AAAA….*/, authority.publicKey)
    .replace(/( +)# public keys that open nothing.*/, (line, blanks) =>
      [line, ...revoked.map((key) => blanks + key)].join("\n"),
    );
  const role = `role: host\nversion: ${version}\ndescription: Test.\nresources:\n${text}`;
  expect(parse(role).resources).toHaveLength(3);
  return role;
}

beforeAll(async () => {
  [fleet, authority] = await Promise.all([startFleet({ id: "certificates", nodes: 1 }), new Authority().listen()]);
  node = fleet.nodes[0] as FleetNode;
  repository = new FleetRepository(fleet);
  repository.writeFleet({ host: baseRole(1) });
  repository.commit();
  expect(await repository.rollcall("reconcile")).toMatchObject({ code: 0 });
});
afterAll(async () => {
  for (const each of [repository, ...others]) each?.remove();
  authority?.close();
  await fleet?.stop();
});

test("a CI job logs in with its own key, which the SSH certificate authority signs on request", async () => {
  for (const path of ["/1.0/ssh/sign", "/v1/ssh/sign/fleet"] as const) {
    expect(await clone(authority.environment(path)).rollcall("check")).toMatchObject({ code: 0 });
  }
  const { stdout } = await node.exec("journalctl -u ssh | grep 'Accepted publickey for ops.*CERT'");
  expect(stdout).toContain("ID repo:acme/fleet:environment:rollcall");
});

test("an SSH certificate is rejected once it has expired or its key is revoked", async () => {
  const key = authority.file("stolen");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key]);
  const thief = clone({ ROLLCALL_SSH_KEY_FILE: key });
  authority.sign(`${key}.pub`, "-n", "ops", "-V", "-5m:+1h");
  expect(await thief.rollcall("check")).toMatchObject({ code: 0 });

  authority.sign(`${key}.pub`, "-n", "ops", "-V", "-2h:-1h");
  const late = await thief.rollcall("check");
  expect(late).toMatchObject({ code: 4 });
  expect(late.stdout).toMatch(/auth-failed[\s\S]*expired at/);

  authority.sign(`${key}.pub`, "-n", "ops", "-V", "-5m:+1h");
  const revocation = baseRole(2, [readFileSync(`${key}.pub`, "utf8").trim()]);
  repository.write({ "host-roles/host.yaml": revocation, "roster/fleet.yaml": fleetFile(2) });
  repository.commit();
  expect(await repository.rollcall("reconcile")).toMatchObject({ code: 0 });
  const revoked = await thief.rollcall("check");
  expect(revoked).toMatchObject({ code: 4 });
  expect(revoked.stdout).toMatch(/auth-failed[\s\S]*revoked/);
  expect(await clone(authority.environment("/1.0/ssh/sign")).rollcall("check")).toMatchObject({ code: 0 });
});

test("key rotate replaces the old key with a certificate authority, which bootstrap gives to new machines", async () => {
  const keys = "/home/ops/.ssh/authorized_keys";
  await node.exec(`mkdir -p ~ops/.ssh; mv /etc/ssh/fleet_authorized_keys ${keys}; chown -R ops: ~ops/.ssh`);
  const other = new Authority();
  const key = authority.file("renewed");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key]);
  other.sign(`${key}.pub`, "-n", "ops", "-V", "-5m:+1h");
  const line = `cert-authority ${other.publicKey.split(" ").slice(0, 2).join(" ")}`;
  other.close();
  expect(await repository.rollcall("key", "rotate", key)).toMatchObject({ code: 0 });
  expect((await node.exec(`cat ${keys}`)).stdout).toBe(`${line} rollcall\n`);
  expect(await repository.rollcall("check")).toMatchObject({ code: 4 });
  const renewed = clone({ ROLLCALL_SSH_KEY_FILE: key });
  expect(await renewed.rollcall("check")).toMatchObject({ code: 0 });
  const { code, stdout } = await renewed.rollcall("bootstrap", node.name);
  expect(code).toBe(0);
  expect(parse(stdout).users[1].ssh_authorized_keys).toEqual([line]);
});

test("a @cert-authority line accepts a signed host key, unless it names another host or is revoked", async () => {
  const hostKey = authority.file("host.pub");
  writeFileSync(hostKey, readFileSync(`${node.root}/etc/ssh/ssh_host_ed25519_key.pub`));
  const signed = (name: string) => authority.sign(hostKey, "-h", "-n", name, "-V", "-5m:+1h");
  const serve = async (line: string) => {
    writeFileSync(`${node.root}/etc/ssh/host-cert.pub`, `${line}\n`);
    const restart = await node.exec(
      "echo HostCertificate /etc/ssh/host-cert.pub >/etc/ssh/sshd_config.d/host.conf; systemctl restart ssh",
    );
    expect(restart.code, restart.stderr).toBe(0);
  };
  const other = clone({ ROLLCALL_SSH_KEY_FILE: authority.file("renewed") });
  other.write({ "roster/known_hosts": `@cert-authority * ${authority.publicKey}\n` });
  await serve(signed("elsewhere"));
  const refused = await other.rollcall("check");
  expect(refused).toMatchObject({ code: 4 });
  expect(refused.stdout).toMatch(/host-key-unknown[\s\S]*@cert-authority/);
  await serve(signed(node.address));
  expect(await other.rollcall("check")).toMatchObject({ code: 0 });
  const key = readFileSync(hostKey, "utf8").split(" ").slice(0, 2).join(" ");
  other.write({ "roster/known_hosts": `@cert-authority * ${authority.publicKey}\n@revoked * ${key}\n` });
  const revoked = await other.rollcall("check");
  expect(revoked).toMatchObject({ code: 4 });
  expect(revoked.stdout).toContain("host-key-changed");
});
