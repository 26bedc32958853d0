import { afterAll, beforeAll, expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { ParcelFleet } from "./parcel-fleet.ts";
import { bringService, program } from "./upgrade-fleet.ts";

let fleet: ParcelFleet;
const ask = async (command: string): Promise<string> =>
  (await fleet.canary.exec(command)).stdout.trim().replaceAll("\n", " ");
const state = () => ask("curl -s 127.0.0.1:8000; systemctl is-active app front idle");

beforeAll(async () => {
  fleet = await ParcelFleet.start("upgrade-safety", 1);
  await bringService(fleet, {
    "2.0.0": program("2.0.0"),
    "2.1.0": program("2.1.0"),
    "3.0.0": program("3.0.0", "sleep 999;"),
    "3.1.0": program("3.1.0", 'open(my $health, ">", "/run/health"); print $health "critical\\n"; close $health;'),
    "4.0.0": program("4.0.0"),
    "5.0.0": program("5.0.0", "$SIG{ALRM} = sub { exit 0 }; alarm 3;"),
    "6.0.0": program("6.0.0"),
    "7.0.0": program("7.0.0"),
  });
  await ask(`unit() { printf '[Unit]\\n%s\\n[Service]\\nExecStart=/bin/sleep 999\\n' "$2" >/etc/systemd/system/$1.service; }
unit app Requires=api.service; unit front BindsTo=app.service; unit idle Requires=api.service
systemctl daemon-reload; systemctl start front; echo ok >/run/health`);
  const profile = JSON.parse(fleet.repository.read("roster/profiles/api.yaml"));
  profile.health.application.command = "curl -fsS -o /dev/null 127.0.0.1:8000 && cat /run/health";
  fleet.change({ "roster/profiles/api.yaml": JSON.stringify(profile) });
});
afterAll(() => fleet?.stop());

async function upgrade(version: string, more: object = {}) {
  const [sum] = (await ask(`sha256sum /srv/releases/${version}`)).split(" ");
  fleet.merge(version, {
    kind: "upgrade",
    targets: undefined,
    profile: "api",
    binary_name: "api",
    target_version: version,
    target_url: `http://127.0.0.1:8080/${version}`,
    target_checksum: `sha256:${sum}`,
    strategy: { health_wait: "1500ms" },
    ...more,
  });
  return fleet.run("reconcile");
}

it("an upgrade fails before stopping the service when the health check prints an unknown status", async () => {
  const pid = await ask("echo fine >/run/health; systemctl show -p MainPID api");
  expect(await upgrade("2.0.0")).toMatchObject({ code: 1, text: expect.stringContaining("prints fine") });
  expect(await ask("echo ok >/run/health; systemctl show -p MainPID api")).toBe(pid);
});

it("an upgrade restarts the dependent systemd units that it stopped, and no others", async () => {
  await fleet.run("rollout", "retry", "parcel:2.0.0");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  expect(await state()).toBe("2.0.0 hello active active inactive");
});

it("audit reports an upgraded service that has become unhealthy", async () => {
  await ask("echo critical >/run/health");
  expect(await fleet.run("audit")).toMatchObject({ code: 1, text: expect.stringContaining("unhealthy") });
  await ask("echo ok >/run/health");
  expect(await fleet.run("audit")).toMatchObject({ code: 0 });
});

it("an upgrade rollback does not overwrite a config edited since then unless it is forced", async () => {
  await ask("echo edited >/etc/api.conf");
  await fleet.run("rollback", "parcel:2.0.0");
  expect((await fleet.run("reconcile")).text).toContain("changed after the upgrade: /etc/api.conf");
  expect(await ask("cat /etc/api.conf")).toBe("edited");
  await fleet.run("rollout", "force", "parcel:2.0.0", "--reason", "saved");
  await fleet.run("reconcile");
  expect(await state()).toBe("1.0.0 hello active active inactive");
});

it("an upgrade rollback does not overwrite a binary that a package replaced unless it is forced", async () => {
  await upgrade("2.1.0");
  await ask(`mkdir -p /tmp/deb/DEBIAN /tmp/deb/usr/local/bin; cd /tmp; install /srv/releases/4.0.0 deb/usr/local/bin/api
printf 'Package: other-api\\nVersion: 1\\nArchitecture: all\\nMaintainer: t\\nDescription: t\\n' >deb/DEBIAN/control
dpkg-deb -b deb other.deb && dpkg -i other.deb && systemctl restart api`);
  expect(await fleet.run("audit")).toMatchObject({ code: 1, text: expect.stringContaining("runs 4.0.0") });
  await fleet.run("rollback", "parcel:2.1.0");
  expect((await fleet.run("plan", "--live")).text).toContain("belongs to the package other-api");
  expect((await fleet.run("reconcile")).text.replace(/\s+/g, " ")).toContain(
    "edited-since: changed after the upgrade: /usr/local/bin/api (of the package other-api)",
  );
  expect(await ask("cmp /usr/local/bin/api /srv/releases/4.0.0 && echo same")).toBe("same");
  await fleet.run("rollout", "force", "parcel:2.1.0", "--reason", "not wanted");
  const [copy] = /\/var\/lib\/rollcall\/saved\/\S+\/api\b/.exec((await fleet.run("reconcile")).text) ?? [];
  expect(await ask(`cmp ${copy} /srv/releases/4.0.0 && echo same`)).toBe("same");
  expect(await state()).toBe("1.0.0 hello active active inactive");
  await ask(
    "cp -a /usr/local/bin/api /tmp/api; dpkg -P other-api; mkdir -p /usr/local/bin; mv /tmp/api /usr/local/bin; systemctl restart api",
  );
});

it("an upgrade is rolled back when the new version runs but never opens its port", async () => {
  expect(await upgrade("3.0.0")).toMatchObject({ code: 1, text: expect.stringContaining("passed before the upgrade") });
  expect(await state()).toBe("1.0.0 hello active active inactive");
});

it("a rollback has failed if the old version runs, but no longer passes its health check", async () => {
  await ask("chown daemon /run/health");
  const { code, text } = await upgrade("3.1.0", { recovery_plan: "Restore the dump." });
  expect([code, text]).toEqual([1, expect.stringContaining("failed-rollback")]);
  expect(text).toContain("the version before no longer passes health.application");
  expect(text).toContain("recovery plan: Restore the dump.");
  expect(await state()).toBe("1.0.0 hello active active inactive");
  await ask("echo ok >/run/health");
});

it("an upgrade is rolled back when the new version blocks SSH", async () => {
  await ask(`cat >/usr/local/bin/block <<'END'
grep -q 4.0.0 /usr/local/bin/api || exit 0
touch /run/blocked
nft 'add table inet block; add chain inet block in { type filter hook input priority 0; }; add rule inet block in tcp dport 22 reject with tcp reset'
END
sed -i 's|^User=.*|&\\nExecStartPre=+/bin/sh /usr/local/bin/block\\nExecStopPost=-+/usr/sbin/nft delete table inet block|' /etc/systemd/system/api.service`);
  fleet.repository.write({
    "roster/fleet.yaml": fleet.repository.read("roster/fleet.yaml").replace("user: ops", "user: ops, confirm_wait: 5s"),
  });
  expect(await upgrade("4.0.0", { confirm: "true" })).toMatchObject({ code: 1 });
  await expect.poll(state, { timeout: 60_000 }).toBe("1.0.0 hello active active inactive");
  expect(await fleet.canary.ssh("test -e /run/blocked")).toMatchObject({ code: 0 });
});

if (isDeep)
  it("an upgrade stays although its service ends on purpose during the wait", async () => {
    await ask("sed -i s/on-failure/always/ /etc/systemd/system/api.service; systemctl daemon-reload");
    const profile = JSON.parse(fleet.repository.read("roster/profiles/api.yaml"));
    profile.health.application.command = "echo ok";
    fleet.change({ "roster/profiles/api.yaml": JSON.stringify(profile) });
    const { text } = await upgrade("5.0.0", { strategy: { health_wait: "12s" } });
    expect(await ask("/usr/local/bin/api --version 2>&1"), text).toContain("5.0.0");
    expect(Number(await ask("systemctl show -P NRestarts api"))).toBeGreaterThan(2);
  });

if (isDeep)
  it("an upgrade does not stop a proxy that requires its service, and would refuse to start again", async () => {
    await upgrade("6.0.0");
    await ask(`cp /bin/sleep /usr/local/bin/caddy
sed -i s,/bin/sleep,/usr/local/bin/caddy, /etc/systemd/system/front.service; systemctl daemon-reload; systemctl restart front`);
    const proxy = { type: "systemd_unit", name: "front.service", state: "started", validate: "! cat /run/refusal" };
    const nodeFile = "roster/nodes/n1.yaml";
    fleet.change({
      "host-roles/front.yaml": JSON.stringify({ role: "front", description: "Test.", version: 1, resources: [proxy] }),
      [nodeFile]: fleet.repository.read(nodeFile).replace("roles: []", "roles: [front]"),
    });
    await fleet.run("reconcile");
    const instance = () => ask("systemctl show -P InvocationID api front");
    const before = await instance();
    await ask("echo unknown directive >/run/refusal");
    expect(await upgrade("7.0.0")).toMatchObject({ code: 1, text: expect.stringContaining("unknown directive") });
    expect(await instance()).toBe(before);
    await ask("rm /run/refusal");
    await fleet.run("rollout", "retry", "parcel:7.0.0");
    await fleet.run("reconcile");
    expect(await state()).toBe("7.0.0 hello active active inactive");
  });
