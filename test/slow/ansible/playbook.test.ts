import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { FleetRepository, fleetFile } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { ansible, installAnsible, writeFiles } from "./ansible.ts";

const project = mkdtempSync(join(tmpdir(), "rollcall-playbook-"));
let fleet: Fleet;

const PATHS =
  "/srv /home/ana /home/ben /home/shop /etc/shop /etc/motd /etc/issue* /etc/demo-conf.conf /etc/cron.d /etc/systemd/system";
const STATE = `find ${PATHS} -printf '%p %y %m %u:%g %l\\n' | sort
find ${PATHS} -type f | sort | xargs -d '\\n' sha256sum
cat /etc/shop/shop.conf /etc/passwd /etc/group
crontab -u ana -l
cat /proc/sys/net/core/somaxconn /etc/sysctl.conf
debconf-show demo-conf
dpkg-query -W
systemctl show -p ActiveState,UnitFileState shop cron`;

beforeAll(async () => {
  installAnsible();
  cpSync(new URL("project", import.meta.url), project, { recursive: true });
  fleet = await startFleet({ id: "ansible", nodes: 2, extraPackages: ["python3-apt", "cron"] });
}, 900_000);
afterAll(async () => {
  rmSync(project, { recursive: true });
  await fleet?.stop();
});

function aimAt({ address, port }: FleetNode): void {
  writeFiles(project, { hosts: `[web]\nweb1 ansible_host=${address} ansible_port=${port} ansible_user=ops\n` });
}

/** Imports the playbook into a new repository and switches its roles to enforce. */
async function imported(keyName: string): Promise<(...words: string[]) => Promise<string>> {
  const repository = new FleetRepository(fleet, { ROLLCALL_AGE_KEY_FILE: join(project, keyName) });
  onTestFinished(() => repository.remove());
  const rollcall = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await repository.rollcall(...words);
    expect(code, `${words[0]}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  repository.write({ "roster/fleet.yaml": fleetFile(), "roster/known_hosts": readFileSync(fleet.knownHostsFile) });
  const { tasks, roles, secrets } = JSON.parse(
    await rollcall("import", "ansible", join(project, "site.yml"), "-i", join(project, "hosts"), "--json"),
  );
  expect(tasks.filter(({ reason }) => reason !== "")).toEqual([]);
  expect(secrets).toMatchObject([{ name: "db_password" }]);
  for (const path of roles.map((role) => `host-roles/${role}.yaml`)) {
    expect(repository.read(path)).toContain("mode: observe");
    repository.write({ [path]: repository.read(path).replace("mode: observe", "mode: enforce") });
  }
  await rollcall("secret", "keygen", "--output", join(project, keyName));
  repository.pipe("open-sesame", "secret", "set", "db_password");
  await rollcall("node", "facts", "--write");
  repository.commit();
  return rollcall;
}

it("an imported playbook has no drift where Ansible ran it, and builds the same machine from a fresh one", async () => {
  const [configured, fresh] = fleet.nodes;
  aimAt(configured);
  const ssh = `--ssh-common-args=-o UserKnownHostsFile=${fleet.knownHostsFile}`;
  await ansible(project, "playbook", "site.yml", "-i", "hosts", "--private-key", fleet.keyFile, ssh);
  const expected = (await configured.exec(STATE)).stdout;
  expect(expected).toContain("workers = 8");

  const onConfigured = await imported("first.key");
  const started = () => configured.exec("systemctl show -p InvocationID shop");
  const before = await started();
  await onConfigured("check", "--diff");
  await onConfigured("reconcile");
  expect((await configured.exec(STATE)).stdout).toBe(expected);
  expect(await started()).toEqual(before);

  aimAt(fresh);
  const onFresh = await imported("second.key");
  await onFresh("reconcile");
  expect((await fresh.exec(STATE)).stdout).toBe(expected);
}, 600_000);
