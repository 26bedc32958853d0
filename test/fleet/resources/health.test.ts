import { afterAll, expect, it } from "vitest";
import { FleetRepository } from "../command-line.ts";
import { startFleet } from "../fleet.ts";

const fleet = await startFleet({ id: "role-health", nodes: 1 });
const [node] = fleet.nodes;
const repository = new FleetRepository(fleet);
afterAll(async () => {
  repository.remove();
  await fleet.stop();
});

const output = async (command) => (await node.exec(command)).stdout.trim();
const file = (path, content, more) => ({ type: "file", path, content, ...more });
const unit = (name, more) => ({ type: "systemd_unit", name, state: "started", ...more });
const roles = {};
let generation = 0;

/** Merges a new version of one role, and returns its outcome. */
async function merge(role, resources, more = {}) {
  roles[role] = JSON.stringify({ role, version: ++generation, description: "Test.", resources, ...more });
  repository.writeFleet(roles);
  repository.write({
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: ${generation}\ndefaults: { user: ops }\nrollout: { health_wait: 300ms, health_timeout: 1s }\n`,
  });
  repository.commit();
  const { stdout } = await repository.rollcall("reconcile", "--json");
  const result = JSON.parse(stdout).outcomes?.find((one) => one.unit === `role:${role}`);
  return result === undefined ? stdout : `${result.outcome}: ${result.message}`;
}

async function pendingReasons(role) {
  const { units } = JSON.parse((await repository.rollcall("board", "--json")).stdout);
  return units.find((one) => one.unit === `role:${role}`).pending.map(({ reason }) => reason);
}

const HEALTHY = { health: ["grep -q good /srv/app", "test ! -e /srv/outage"] };

it("a change is rolled back when it breaks a health check of its own role or another role", async () => {
  expect(await merge("app", [file("/srv/app", "good")], HEALTHY)).toBe("converged: ");
  expect(await merge("app", [file("/srv/app", "bad")], HEALTHY)).toMatch(
    /^rolled-back: role:app is unhealthy: health:grep/,
  );
  expect(await output("cat /srv/app")).toBe("good");
  expect(await merge("app", [file("/srv/app", "good 2")], HEALTHY)).toBe("converged: ");
  expect(await merge("other", [file("/srv/outage", "")])).toMatch(/^rolled-back: role:app is unhealthy: health:test/);
  expect(await output("ls /srv/outage")).toBe("");
});

it("a change is kept when the health check was already failing, and the node shows as unhealthy", async () => {
  await node.exec("touch /srv/outage");
  expect((await repository.rollcall("audit")).code).not.toBe(0);
  expect(await pendingReasons("app")).toEqual(["unhealthy"]);
  expect(await merge("app", [file("/srv/app", "good 3")], HEALTHY)).toMatch(/^converged: still unhealthy/);
  expect([await output("cat /srv/app"), await pendingReasons("app")]).toEqual(["good 3", ["unhealthy"]]);
  await node.exec("rm /srv/outage");
  await repository.rollcall("reconcile");
  expect(await pendingReasons("app")).toEqual([]);
});

it("a role's health check is retried until the service is ready", async () => {
  const text = "[Service]\nExecStart=/bin/sh -c 'sleep 2; touch /run/ready; exec sleep infinity'\n";
  const more = { health: ["test -e /run/ready", { service_active: "late" }], rollout: { health_timeout: "30s" } };
  expect(await merge("late", [file("/etc/systemd/system/late.service", text), unit("late.service")], more)).toBe(
    "converged: ",
  );
});

it("a service is not restarted when its validator fails, and is rolled back when a dependent unit fails", async () => {
  await node.exec(`cd /etc/systemd/system; echo ok >/srv/base
printf '[Service]\\nExecStart=/bin/sleep infinity\\n' >base.service
printf '[Unit]\\nRequires=base.service\\nAfter=base.service\\n[Service]\\nExecStartPre=/bin/sh -c "! grep fatal /srv/base"\\nExecStart=/bin/sleep infinity\\n' >client.service
systemctl daemon-reload; systemctl start client`);
  const role = (content) => [
    file("/srv/base", content, { id: "config" }),
    unit("base.service", { restart_on: ["config"], validate: "! grep typo /srv/base" }),
  ];
  const process = await output("systemctl show -p MainPID base");
  expect(await merge("base", role("a typo"))).toMatch(/^rolled-back: .*config-refused: a typo/);
  expect(await output("systemctl show -p MainPID base")).toBe(process);
  expect(await merge("base", role("fatal option"))).toMatch(
    /^rolled-back: client.service, which depends on base.service.*fatal option/,
  );
  expect(await output("cat /srv/base; systemctl is-active base client")).toBe("ok\nactive\nactive");
});

it("a service that is slow to finish reloading is not treated as crashed", async () => {
  await node.exec(`cat >/srv/slow <<'END'
trap 'systemd-notify RELOADING=1; touch /run/reloading; sleep 2; systemd-notify --ready; touch /run/reloaded' HUP
systemd-notify --ready
while :; do sleep 0.1; done
END
printf '[Service]\\nType=notify\\nNotifyAccess=all\\nExecStart=/bin/sh /srv/slow\\n' >/etc/systemd/system/slow.service
systemctl daemon-reload; systemctl start slow`);
  const run = "systemctl kill -s HUP --kill-who=main slow; until [ -e /run/reloading ]; do sleep 0.1; done";
  const more = { health: ["test -e /run/reloaded"], rollout: { health_timeout: "30s" } };
  expect(await merge("slow", [unit("slow.service"), { type: "command", run, creates: "/run/reloading" }], more)).toBe(
    "converged: ",
  );
});

it("a file that an earlier command overwrites is fixed in the same apply, and the command runs once", async () => {
  await node.exec("printf ours >/srv/kept");
  const run = "echo theirs >/srv/kept; touch /srv/unwanted; echo run >>/srv/runs";
  const resources = [
    { type: "command", run, idempotent: false, reason: "Test." },
    file("/srv/kept", "ours"),
    { type: "file", path: "/srv/unwanted", state: "absent" },
  ];
  expect(await merge("order", resources)).toBe("converged: ");
  expect(await output("cat /srv/runs /srv/kept; ls /srv/unwanted")).toBe("run\nours");
});

it("a failure after a package install rolls back the steps both before and after the package", async () => {
  const resources = [
    file("/srv/first", ""),
    { type: "package", name: "demo-tool" },
    { type: "file", path: "/usr/bin/demo-tool", state: "absent" },
    file("/srv/second", ""),
    file("/srv/third", "no", { validate: "grep yes %s" }),
  ];
  expect(await merge("passes", resources)).toMatch(/^rolled-back: file:\/srv\/third: config-refused/);
  expect(await output("ls /srv/first /srv/second /srv/third; dpkg -l demo-tool | grep ^ii")).toBe("");
});
