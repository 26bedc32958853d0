import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { FleetRepository, fleetFile } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import { compareSnapshots, snapshot } from "../snapshot.ts";

/** A machine that was configured by hand is imported and then managed, without any change to it. */
let fleet: Fleet;
let repository: FleetRepository;

const BY_HAND = `apt-get install -qy demo-conf gyrum-prober
useradd --system --home-dir /srv/shop shop
echo 'level = 9' >/etc/demo-conf.conf
mkdir -p /etc/shop /etc/systemd/system/gyrum-prober.service.d
echo 'port = 8080' >/etc/shop/shop.conf
chmod 664 /etc/shop/shop.conf
(umask 077; echo bareword >/etc/shop/unlock)
mkdir /etc/demo-conf
echo 'site = 1' >/etc/demo-conf/site
ln -s site /etc/demo-conf/enabled
echo '# edited' >>/etc/ssh/sshd_config
echo 'DB_PASSWORD=s3cr3ts3cr3t' >/etc/shop/secret.env
printf '[Service]\\nNice=5\\n' >/etc/systemd/system/gyrum-prober.service.d/nice.conf
cat >/etc/systemd/system/shop.service <<'END'
[Service]
User=shop
EnvironmentFile=/etc/shop/secret.env
ExecStart=/bin/sh -c 'exec sleep infinity' --config /etc/shop/shop.conf /etc/shop/unlock
[Install]
WantedBy=multi-user.target
END
echo 'keep = 3' >/etc/tidy.conf
printf '#!/bin/sh\\nexec grep -q keep /etc/tidy.conf\\n' >/usr/local/bin/tidy
chmod 755 /usr/local/bin/tidy
printf '[Service]\\nType=oneshot\\nExecStart=/usr/local/bin/tidy\\n' >/etc/systemd/system/tidy.service
printf '[Timer]\\nOnCalendar=daily\\n[Install]\\nWantedBy=timers.target\\n' >/etc/systemd/system/tidy.timer
systemctl daemon-reload
systemctl enable -q --now shop tidy.timer gyrum-prober`;

const RUNNING = "systemctl show -p InvocationID shop tidy.timer gyrum-prober; find /etc -newer /etc/shop -type f";

beforeAll(async () => {
  fleet = await startFleet({ id: "node-import", nodes: 1 });
  repository = new FleetRepository(fleet);
  repository.write({ "roster/fleet.yaml": fleetFile() });
  await fleet.nodes[0]?.exec(BY_HAND);
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

test("node import adopts a hand-built machine without drift or restarts, even once its role is enforced", async () => {
  const [node] = fleet.nodes;
  if (node === undefined) throw new Error("the fleet has no node");
  const where = [node.address, "--port", String(node.port), "--class", "shop"];
  // An unknown host key is shown with the line to add, and never learned.
  const unknown = await repository.rollcall("node", "import", ...where);
  expect(unknown).toMatchObject({ code: 4, stdout: expect.stringContaining("host-key-unknown") });
  const line = /echo '([^']+)' >> roster\/known_hosts/.exec(unknown.stdout)?.[1] ?? "";
  expect(readFileSync(fleet.knownHostsFile, "utf8")).toContain(line.split(" ")[2]);
  repository.write({ "roster/known_hosts": `${line}\n` });

  const before = await node.exec(RUNNING);
  await node.exec("rm -f /var/cache/apt/*.bin");
  const untouched = await snapshot(node);
  const imported = await repository.rollcall("node", "import", ...where, "--json");
  const written = compareSnapshots(untouched, await snapshot(node));
  expect(written.filter((change) => !change.startsWith("changed /tmp: mtime"))).toEqual([]);
  const { resources, left_out } = JSON.parse(imported.stdout);
  expect(resources).toEqual(
    expect.arrayContaining([
      "package:demo-conf",
      "package:gyrum-prober",
      "user:shop",
      "directory:/etc/shop",
      "file:/etc/demo-conf.conf",
      "file:/etc/shop/shop.conf",
      "file:/etc/tidy.conf",
      "file:/etc/demo-conf/site",
      "file:/etc/systemd/system/gyrum-prober.service.d/nice.conf",
      "systemd_unit:gyrum-prober.service",
      "systemd_unit:shop.service",
      "systemd_unit:tidy.timer",
    ]),
  );
  expect(resources.filter((id: string) => /^package:lib[a-z]+[0-9]/.test(id))).toEqual([]);
  const reasons = Object.fromEntries(left_out.map(({ what, reason }) => [what, reason]));
  expect(reasons).toMatchObject({
    "/etc/shop/secret.env": "secret",
    "/etc/shop/unlock": "private",
    "/etc/ssh/sshd_config": "local",
    "/etc/demo-conf/enabled": "local",
  });
  expect(Object.values(reasons)).not.toContain("differs");
  expect(reasons["/etc/debian_version"]).toBeUndefined();
  expect(repository.git("grep", "--untracked", "-l", "-e", "shop", "--", ".")).not.toContain("secret.env");

  expect(await repository.rollcall("check")).toMatchObject({ code: 0, stdout: expect.stringContaining("as declared") });
  const manifest = "host-roles/n1.yaml";
  repository.write({ [manifest]: repository.read(manifest).replace("mode: observe", "mode: enforce") });
  expect((await repository.rollcall("generation", "bump")).code).toBe(0);
  repository.commit();
  expect(await repository.rollcall("reconcile")).toMatchObject({ code: 0 });
  expect(await node.exec(RUNNING)).toEqual(before);

  // From now on, changes to the file are reported as drift.
  await node.exec("echo 'port = 1' >/etc/shop/shop.conf");
  expect(await repository.rollcall("check")).toMatchObject({ code: 1, stdout: expect.stringContaining("shop.conf") });

  // A second machine is compared with the existing role. The test reuses the first one, whose host key `node remove`
  // has dropped.
  expect(await repository.rollcall("node", "remove", "n1")).toMatchObject({ code: 0 });
  expect(await repository.rollcall("node", "import", ...where, "--role", "n1")).toMatchObject({ code: 4 });
  repository.write({ "roster/known_hosts": `${line}\n` });
  const role = repository.read(manifest);
  const second = await repository.rollcall("node", "import", ...where, "--name", "twin", "--role", "n1");
  expect(second.stdout).toMatch(/differs from the role n1, .*\n {2}file:\/etc\/shop\/shop.conf +content\n/);
  expect([repository.read("roster/nodes/twin.yaml"), repository.read(manifest)]).toEqual([
    expect.stringContaining("roles: [n1]"),
    role,
  ]);
});

test("if sudo wants a password, the printed command creates an account with which the import works", async () => {
  const [node] = fleet.nodes;
  // The earlier test has claimed the node for its fleet.
  await node.exec("rm -rf /var/lib/rollcall");
  const fresh = new FleetRepository(fleet);
  onTestFinished(() => fresh.remove());
  fresh.write({ "roster/fleet.yaml": fleetFile() });
  const importAs = (user: string) =>
    fresh.rollcall("node", "import", node.address, "--port", String(node.port), "--scan", "--user", user);
  const refused = await importAs("asks");
  const [, remote] = /^ {2}ssh -t (?:-p \d+ )?'?asks@\S+ (".*")$/m.exec(refused.stdout) ?? [];
  expect([refused.code, remote]).toEqual([4, expect.any(String)]);
  const created = await node.exec(`runuser -u asks -- sh -c "echo asks | "${remote.replace("sudo", "sudo -S")}`);
  expect(created.code, created.stderr).toBe(0);
  const { code, stdout } = await importAs("rollcall");
  expect(code, stdout).toBe(0);
});
