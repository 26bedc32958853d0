import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

let fleet: ParcelFleet;
let version = 0;
const unitFile = (name, content) => ({ type: "file", path: `/etc/systemd/system/${name}`, content });
const service = (name, content) => [
  unitFile(name, `${content}\n[Install]\nWantedBy=multi-user.target\n`),
  { type: "systemd_unit", name, state: "started", enabled: true },
];
const SLEEPS = "[Service]\nExecStart=/bin/sleep infinity";

/** Like PostgreSQL, this server keeps running without an address that it cannot bind. Its start ends once it listens. */
const SERVER = `use IO::Socket::INET;
my @open = map { IO::Socket::INET->new(LocalAddr => $_, Listen => 1, ReuseAddr => 1) } qw(127.0.0.1:5432 10.99.0.3:5432 127.0.0.1:0);
exit if fork;
sleep;
`;
const SHOP = [
  { type: "file", path: "/etc/shop.pl", content: SERVER },
  ...service("shop.service", "[Service]\nType=forking\nExecStart=/usr/bin/perl /etc/shop.pl"),
];

function role(name, resources) {
  const manifest = { role: name, version: String(++version), description: "Test.", resources };
  return { [`host-roles/${name}.yaml`]: JSON.stringify(manifest) };
}

async function change(resources) {
  fleet.change(role("host", [{ type: "file", path: "/etc/release", content: String(version) }, ...resources]));
  return run("reconcile");
}

async function run(...words) {
  const { code, text } = await fleet.run(...words);
  return { code, text: text.replace(/\s+/g, " ") };
}

const byHand = (name, text) => `printf '${text}\\n' >/etc/systemd/system/${name}`;

beforeAll(async () => {
  fleet = await ParcelFleet.start("isolation", 2);
  const settings = "defaults: { user: ops }\nrollout: { health_wait: 1s, health_timeout: 2s }\n";
  fleet.repository.write({ "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 1\n${settings}` });
  await fleet.everywhere("ip address add 10.99.0.3/32 dev lo");
  const nodes = fleet.nodes.map(({ name, address }) => [
    `roster/nodes/${name}.yaml`,
    JSON.stringify({ name, address, class: "server", roles: ["shop"] }),
  ]);
  fleet.change({ ...Object.fromEntries(nodes), ...role("shop", SHOP) });
  expect(await change([])).toMatchObject({ code: 0 });
});
afterAll(() => fleet?.stop());

it("a unit that conflicts with another role's service, and overwrites its file, ends at the canary with both restored", async () => {
  const state = "cat /etc/release /etc/shop.pl; systemctl is-active shop rival";
  const before = await fleet.everywhere(state);
  const rival = `[Unit]\nConflicts=shop.service\n${SLEEPS}\nExecStartPre=/bin/sh -c 'echo >/etc/shop.pl; touch /run/reached'`;
  const { code, text } = await change(service("rival.service", rival));
  expect(text).toContain("it broke file:/etc/shop.pl of role:shop (content), systemd_unit:shop.service of role:shop");
  expect([code, await fleet.everywhere(state)]).toEqual([1, before]);
  expect(await fleet.everywhere("ls /run/reached")).toEqual(["/run/reached\n", ""]);
});

it("only an undeclared service that was stopped is named, among timers, jobs and a service that keeps crashing", async () => {
  const job = '[Service]\\nExecStart=/bin/sh -c "until test -e /run/ran; do sleep 0.1; done"';
  await fleet.canary.exec(
    [
      byHand("wiki.service", "[Service]\\nExecStart=/bin/sleep infinity"),
      byHand(
        "loop.service",
        "[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nExecStart=/bin/sleep 0.3\\nRestart=always",
      ),
      byHand("tick.service", job),
      byHand("tick.timer", "[Timer]\\nOnCalendar=yearly"),
      byHand("once.service", `${job}\\nType=oneshot`),
      "systemctl daemon-reload && systemctl start wiki loop tick.timer tick && systemctl start --no-block once",
      "systemd-run -q sh -c 'until test -e /run/ran; do sleep 0.1; done'",
    ].join("\n"),
  );
  const stop = { type: "command", run: "systemctl stop wiki || true; touch /run/ran; sleep 1", creates: "/run/ran" };
  const { code, text } = await change([stop]);
  expect([code, text]).toEqual([0, expect.stringMatching(/no longer running after this change: wiki\.service(?!,)/)]);
  await fleet.canary.exec("systemctl stop loop tick.timer");
  expect(await change([])).toMatchObject({ code: 0 });
});

it("a service that someone stops after a killed run is no damage, and stays stopped", async () => {
  const health = ["systemctl is-active shop"];
  const shop = JSON.parse(role("shop", SHOP)["host-roles/shop.yaml"]);
  fleet.change({ "host-roles/shop.yaml": JSON.stringify({ ...shop, health }) });
  expect(await run("reconcile")).toMatchObject({ code: 0 });
  const resources = service("app.service", SLEEPS);
  const manifest = JSON.parse(role("host", resources)["host-roles/host.yaml"]);
  fleet.change({ "host-roles/host.yaml": JSON.stringify({ ...manifest, rollout: { health_wait: "4s" } }) });
  const pidFile = `${fleet.repository.directory}/.git/pid`;
  const running = fleet.repository.start(pidFile, "reconcile");
  await fleet.canary.exec("until systemctl -q is-active app; do sleep 0.1; done; flock /var/lib/rollcall/lock true");
  process.kill(Number(readFileSync(pidFile, "utf8")), "SIGKILL");
  await running.ended;
  await fleet.canary.exec("sleep 1.5; systemctl stop shop");
  const { text } = await run("reconcile", "--take-over-lock", "--reason", "the test has killed its holder");
  expect(text).not.toMatch(/it broke|is unhealthy|rolled.back|revert/);
  expect(await fleet.everywhere("systemctl is-active app shop")).toEqual(["active\ninactive\n", "active\nactive\n"]);
  fleet.change(role("shop", SHOP));
  expect(await run("reconcile")).toMatchObject({ code: 0 });
});

it("a restart that keeps the fixed addresses succeeds, although the kernel chooses another port", async () => {
  expect(await run("restart", "role:shop", "n1")).toEqual({ code: 0, text: expect.not.stringContaining("no longer") });
});

it("a reboot after which a service lacks a listening address fails, and names it", async () => {
  const late =
    '[Unit]\\nAfter=shop.service\\n[Service]\\nType=oneshot\\nExecStart=/bin/sh -c "until ss -ltn | grep -q :5432; do sleep 0.2; done; sleep 0.5; ip address replace 10.99.0.3/32 dev lo"\\n[Install]\\nWantedBy=multi-user.target';
  await fleet.canary.exec(`${byHand("late.service", late)}; systemctl enable late; ip address del 10.99.0.3/32 dev lo`);
  const { code, text } = await run("reboot", "n1");
  expect([code, text]).toEqual([1, expect.stringContaining("shop.service no longer listens on 10.99.0.3:5432/tcp")]);
  expect(await run("restart", "role:shop", "n1")).toMatchObject({ code: 0 });
  expect((await fleet.canary.exec("ss -Hltn")).stdout).toContain("10.99.0.3:5432");
});
