import { readFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { FleetRepository } from "../command-line.ts";
import { startFleet } from "../fleet.ts";

const fleet = await startFleet({ id: "revert-adds", nodes: 1 });
const [node] = fleet.nodes;
const repository = new FleetRepository(fleet, { ROLLCALL_AGE_KEY_FILE: `${fleet.keyFile}.age` });
afterAll(async () => {
  repository.remove();
  await fleet.stop();
});

const output = async (command: string) => (await node.exec(command)).stdout.trim();
const role = (name: string, version: number, more = "") => `role: ${name}
version: ${version}
description: Test.
rollout: { health_wait: 1s }
resources:
  - { type: file, path: /etc/${name}, content: good }
${more}`;
const ADDITIONS = `  - { type: file, path: /etc/own, content: managed }
  - { type: file, path: /etc/systemd/system/worker.service, content: "[Service]\\nExecStart=/bin/sleep 1d\\n[Install]\\nWantedBy=multi-user.target\\n" }
  - { type: systemd_unit, name: worker.service, state: started, enabled: true }
`;

async function run(...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await repository.rollcall(...words);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

it("a revert removes the service and the role that its commit added, and leaves a file that the node had", async () => {
  await node.exec("echo own >/etc/own");
  repository.writeFleet({ web: role("web", 1) });
  repository.commit();
  await run("reconcile");
  repository.write({ "host-roles/web.yaml": role("web", 2, ADDITIONS), "host-roles/extra.yaml": role("extra", 1) });
  await run("node", "set", "n1", "roles+=extra");
  repository.commit();
  await run("reconcile");
  expect(await output("systemctl is-active worker; cat /etc/extra")).toBe("active\ngood");

  expect(await run("revert", "HEAD")).toContain("not removed: file:/etc/own on n1");
  repository.commit();
  await run("reconcile");
  expect(await output("systemctl is-active worker")).toBe("inactive");
  expect(await output("find /etc/systemd -name worker.service; ls /etc/own /etc/extra")).toBe("/etc/own");
  await run("audit");
});

it("a rollback returns a file, and not the account and the key that the same release revoked", async () => {
  const key = readFileSync(`${fleet.keyFile}.pub`, "utf8").trim();
  async function release(version: number, ana: string, bob: string): Promise<void> {
    const resources = `  - { type: file, path: /etc/price, content: "${version}" }
  - { type: user, name: ana, ${ana} }
  - { type: user, name: bob, ${bob} }\n`;
    repository.write({ "host-roles/web.yaml": role("web", version, resources) });
    await run("generation", "bump");
    repository.commit();
    await run("reconcile");
  }
  const access = () => output("id -un bob; grep -c ssh-ed25519 ~ana/.ssh/authorized_keys");
  await release(4, `authorized_keys: ["${key}"]`, "state: present");
  expect(await access()).toBe("bob\n1");
  await release(5, "authorized_keys: []", "state: absent");
  await run("rollback", "role:web", "--reason", "a wrong price");
  expect([await output("cat /etc/price"), await access()]).toEqual(["4", "0"]);
});

it("a rollback over two releases returns a file, and not the secret that has been replaced since", async () => {
  async function release(version: number): Promise<void> {
    const resources = `  - { type: file, path: /etc/price, content: "${version}" }
  - { type: file, path: /etc/token, content: { secret_ref: "age:token" } }
`;
    repository.write({ "host-roles/web.yaml": role("web", version, resources) });
    repository.pipe(`zq-token-${version}`, "secret", "set", "token");
    await run("generation", "bump");
    repository.commit();
    await run("reconcile");
  }
  await run("secret", "keygen", "--output", `${fleet.keyFile}.age`);
  for (const version of [6, 7, 8]) await release(version);
  await run("rollback", "role:web", "--to", "v6", "--reason", "wrong prices");
  expect([await output("cat /etc/price"), await output("cat /etc/token")]).toEqual(["6", "zq-token-8"]);
});
