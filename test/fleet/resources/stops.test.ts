import { afterAll, beforeAll, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("stops");
}, 600_000);

afterAll(() => host?.fleet.stop());

const started = (name: string) => ({ type: "systemd_unit", name: `${name}.service`, state: "started" });
const install = (name: string, script: string, lines = "") =>
  host.sh(`cat >/usr/lib/systemd/system/${name}.service <<'UNIT'
[Unit]
StartLimitIntervalSec=0
[Service]
ExecStart=/bin/sh -c '${script}'
${lines}
UNIT
systemctl daemon-reload`);

it("a command does not run without the file above it, and runs once the file's directory exists", async () => {
  const run = "{ cat /etc/shop/shop.conf || echo defaults; } >/var/lib/shop.seed";
  const resources = [
    { type: "file", path: "/etc/shop/shop.conf", content: "name = shop\n" },
    { type: "command", id: "seed", run, creates: "/var/lib/shop.seed" },
  ];
  await host.fails(resources, "parent-missing");
  await host.sh("[ ! -e /var/lib/shop.seed ]");

  await host.applies([{ type: "directory", path: "/etc/shop" }, ...resources]);
  expect(await host.sh("cat /var/lib/shop.seed")).toBe("name = shop");
});

it("a service and its account stay while their replacement is masked, and go once a command unmasks it", async () => {
  await install("newshop", "sleep infinity");
  await install("oldshop", "sleep infinity");
  await host.sh("useradd oldshop; systemctl start oldshop; systemctl mask newshop");
  const resources = [
    started("newshop"),
    { ...started("oldshop"), state: "stopped" },
    { type: "user", name: "oldshop", state: "absent" },
  ];
  await host.fails(resources, /no access was revoked by: user:oldshop.*fix unit-masked on n1, then/);
  await host.sh("systemctl is-active oldshop && id oldshop");

  const unmask = {
    type: "command",
    run: "systemctl unmask newshop",
    unless: "[ ! -L /etc/systemd/system/newshop.service ]",
  };
  await host.applies([unmask, ...resources]);
  await host.sh("systemctl is-active newshop && ! systemctl is-active oldshop && ! id oldshop");
});

it("the steps above an error that remains are rolled back", async () => {
  await host.sh("echo old >/etc/above; mkdir /etc/obstacle");
  const resources = ["above", "obstacle", "below"].map((name) => ({ type: "file", path: `/etc/${name}`, content: "" }));
  await host.fails(resources, /directory-in-the-way.*rolled-back/);
  expect(await host.sh("[ ! -e /etc/below ] && cat /etc/above")).toBe("old");
});

it.each([
  ["restarts at once", "quick", "100ms", ""],
  ["pauses between its starts", "slow", "3s", ""],
  ["takes time to fail", "late", "100ms", "sleep 2; "],
])("a later step cures the crash loop of a worker that %s", async (_how, name, pause, delay) => {
  await install(`queue-${name}`, `sleep 0.3; touch /run/queue-${name}; sleep infinity`);
  const script = `${delay}[ -e /run/queue-${name} ] && sleep infinity`;
  await install(`worker-${name}`, script, `Restart=always\nRestartSec=${pause}`);
  await host.sh(`systemctl start worker-${name}
until [ "$(systemctl show -P NRestarts worker-${name})" -gt 1 ]; do sleep 0.1; done`);

  host.merge([started(`worker-${name}`), started(`queue-${name}`)]);
  const { code, text } = await host.rollcall("apply");
  expect(code, text).toBe(0);
  await host.sh(`systemctl is-active worker-${name} && systemctl is-active queue-${name}`);
});

it("a crash loop fails a change that does not cure it, and passes one that writes its missing file", async () => {
  await install("reader", "[ -e /etc/reader ] && sleep infinity", "Restart=always");
  await host.sh(`systemctl start reader
until [ "$(systemctl show -P NRestarts reader)" -gt 1 ]; do sleep 0.1; done`);
  const writing = (path: string) => [started("reader"), { type: "file", path, content: "" }];

  await host.fails(writing("/etc/other"), "crash-loop");
  await host.applies(writing("/etc/reader"));
  await host.sh("systemctl is-active reader");
});

it("a change passes if the service that it cures starts again just after the wait has begun", async () => {
  await install("paused", "[ -e /etc/paused ] && sleep infinity", "Restart=always\nRestartSec=900ms");
  await host.sh(`systemctl start paused
until [ "$(systemctl show -P NRestarts paused)" -gt 1 ]; do sleep 0.1; done`);

  // The cure follows a crash at once, so the wait begins during the pause, and its first look comes after it.
  const run = `last_exit() { systemctl show -P ExecMainExitTimestampMonotonic paused; }
earlier=$(last_exit); until now=$(last_exit); [ "$now" != "$earlier" ] && [ "$now" != 0 ]; do sleep 0.01; done
touch /etc/paused`;
  const cure = { type: "command", id: "cure", run, creates: "/etc/paused" };
  await host.applies([started("paused"), cure], { rollout: { health_wait: "2s" } });
  await host.sh("systemctl is-active paused");
});
