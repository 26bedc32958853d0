import { afterAll, beforeAll, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("scheduled-jobs", ["cron"]);
}, 600_000);

afterAll(() => host?.fleet.stop());

function job(name: string, timer: string, service: string) {
  const path = `/etc/systemd/system/${name}`;
  return [
    { type: "file", path: `${path}.service`, content: `[Unit]\nStartLimitIntervalSec=0\n[Service]\n${service}\n` },
    { type: "file", path: `${path}.timer`, content: `[Timer]\nAccuracySec=100ms\n${timer}\n` },
    { type: "systemd_unit", name: `${name}.timer`, state: "started" },
  ];
}

const ENDS = "Type=oneshot\nExecStart=/bin/true";
const HANGS = "Type=oneshot\nExecStart=/bin/sleep infinity";

const QUIET = [
  ...job("works", "OnCalendar=*:*:0/30", ENDS),
  ...job("runs", "OnActiveSec=0\nOnCalendar=yearly", HANGS),
  ...job("hourly", "OnActiveSec=0\nOnUnitActiveSec=1h", HANGS),
  ...job("once", "OnActiveSec=0", ENDS),
  ...job("daemon", "OnActiveSec=0", "ExecStart=/bin/sleep infinity"),
];

it("jobs that work, that are merely running, or that run once are not named", async () => {
  await host.applies(QUIET);
  await host.sh("until [ $(systemctl show -P SubState once.timer) = elapsed ]; do sleep 0.1; done");

  expect(await host.rollcall("audit")).toMatchObject({ code: 0, text: expect.not.stringContaining(".service") });
  expect(await host.rollcall("ps")).toMatchObject({ code: 0, text: expect.not.stringContaining(".service") });
});

it("a job that hangs or has no next time fails the audit and ps, and holds no change", async () => {
  await host.applies([
    ...QUIET,
    ...job("hangs", "OnCalendar=*:*:0/2", HANGS),
    ...job("interval", "OnActiveSec=0\nOnUnitActiveSec=1s", HANGS),
    ...job("remains", "OnCalendar=*:*:*", `${ENDS}\nRemainAfterExit=yes`),
    ...job("idle", "OnActiveSec=0\nOnUnitInactiveSec=1h", `${ENDS}\nRemainAfterExit=yes`),
    ...job("retries", "OnCalendar=*:*:0/2", "Type=oneshot\nRestart=on-failure\nRestartSec=1h\nExecStart=/bin/false"),
    ...job("never", "OnUnitActiveSec=2s", ENDS),
    ...job("past", "OnCalendar=2020-01-01", ENDS),
  ]);
  await host.sh(`until [ $(systemctl show -P SubState hangs.timer) = running ]; do sleep 0.1; done
started=$(date -d "$(systemctl show -P LastTriggerUSec hangs.timer)" +%s)
until [ $(date +%s) -gt $((started + 5)) ]; do sleep 0.2; done`);

  const { code, stdout } = await host.fleet.repository.rollcall("audit", "--json");
  expect(code).toBe(1);
  expect(JSON.parse(stdout).failed_jobs.map(({ detail }) => detail.split(/[,;]/)[0])).toEqual([
    "hangs.service has not ended",
    "idle.service has not ended",
    "interval.service has not ended",
    "never.timer has no next time",
    "past.timer has no next time",
    "remains.service has not ended",
    "the last run of retries.service failed (exit-code)",
  ]);
  expect(await host.rollcall("ps")).toMatchObject({ code: 1, text: expect.stringContaining("has no next time") });
});

it("the audit fails while cron is stopped", async () => {
  await host.sh("systemctl start cron");
  await host.applies([{ type: "cron", name: "report", schedule: "@daily", run: "true" }]);
  expect((await host.rollcall("audit")).text).not.toContain("cron is stopped");

  await host.sh("systemctl disable --now cron");
  const warning = "the job report does not run, because cron is stopped";
  expect(await host.rollcall("audit")).toMatchObject({ code: 1, text: expect.stringContaining(warning) });

  await host.sh("systemctl mask cron");
  expect((await host.rollcall("audit")).text).toContain(warning);
});

it("the result of a unit without its environment file quotes systemd's reason", async () => {
  const content = "[Service]\nEnvironmentFile=/etc/api.env\nExecStart=/bin/sleep infinity\n";
  await host.fails(
    [
      { type: "file", path: "/etc/systemd/system/api.service", content },
      { type: "systemd_unit", name: "api.service", state: "started" },
    ],
    "Failed to load environment files",
  );
});

it("ssh says how to run a line of shell", async () => {
  expect(await host.rollcall("ssh", "n1", "--", "true && true")).toMatchObject({
    code: 127,
    text: expect.stringContaining("write -- sh -c 'LINE'"),
  });
});
