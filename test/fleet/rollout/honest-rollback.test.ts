import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

let fleet: ParcelFleet;
const SETTINGS =
  "defaults: { user: ops }\nsecrets: { env: [TOKEN] }\nrollout: { health_wait: 1s, health_timeout: 2s }\n";

beforeAll(async () => {
  fleet = await ParcelFleet.start("honest-rollback", 2);
  fleet.repository.write({
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 1\nsignatures: off\n${SETTINGS}`,
  });
  fleet.environment.TOKEN = "a-long-token";
  await fleet.everywhere("touch /run/ok");
  merge("first");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
});
afterAll(() => fleet?.stop());

let version = 0;
/** Merges a role with a secret, whose service runs `before` each time it starts. */
function merge(name: string, before = "true", health = "test -e /run/ok"): void {
  const unit = `# ${name}\n[Service]\nExecStartPre=/bin/sh -c '${before}'\nExecStart=/bin/sleep infinity\nRestart=always\n`;
  const resources = [
    { type: "env", path: "/etc/app.env", vars: { TOKEN: { secret_ref: "env:TOKEN" } } },
    { type: "file", path: "/etc/systemd/system/app.service", content: unit },
    { type: "systemd_unit", name: "app.service", state: "started" },
  ];
  const role = {
    role: "host",
    version: String(++version),
    description: "App.",
    resources,
    health: [health],
  };
  fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
}

const INSTALLED = "sed -n '1s/# //p' /etc/systemd/system/app.service";
const CRASH = "systemctl kill --kill-whom=main -s KILL app.service";

async function until(index: number, condition: string): Promise<void> {
  const { code } = await fleet.nodes[index].exec(
    `for try in $(seq 500); do ${condition} && exit 0; sleep 0.1; done; exit 1`,
  );
  expect(code, condition).toBe(0);
}

it("one restart by systemd is no crash loop", async () => {
  await fleet.canary.exec(CRASH);
  await until(0, '[ "$(systemctl show -P NRestarts -P SubState app.service | xargs)" = "1 running" ]');
  expect(await fleet.run("apply", "n1")).toMatchObject({ code: 0 });
});

it("a node that is restored and still unhealthy is a failed rollback", async () => {
  merge("wrecking", "rm -f /run/ok");
  const ran = await fleet.run("reconcile");
  expect(ran).toMatchObject({
    code: 1,
    text: expect.stringContaining("so did its rollback: restored, still unhealthy"),
  });
  expect(await fleet.everywhere(`${INSTALLED}; ls /run/ok`)).toEqual(["first\n", "first\n/run/ok\n"]);
  await fleet.canary.exec("touch /run/ok");
});

it("a canary that crashes late is rolled back despite its secret, and so is a node that crashes while it is watched", async () => {
  // The second node starts slowly, so that the canary is older by that time.
  await fleet.nodes[1].exec("touch /run/slow");
  merge("crashing", "if [ -e /run/slow ]; then touch /run/starting; sleep 12; fi");
  const running = fleet.run("reconcile");
  await until(1, "[ -e /run/starting ]");
  await fleet.nodes[1].exec("rm /run/slow");
  await fleet.canary.exec(CRASH);
  await until(0, `[ "$(${INSTALLED})" = first ]`);
  await until(1, "pgrep -f '^sleep [0-9]+[.][0-9]{2}$'");
  await fleet.nodes[1].exec(CRASH);
  const { code, text } = await running;
  expect([code, text]).toEqual([1, expect.stringContaining("was rolled back: it was applied, and failed soon after")]);
  expect(await fleet.everywhere(`${INSTALLED}; systemctl is-active app.service`)).toEqual(
    Array(2).fill("first\nactive\n"),
  );
});

it("a freeze during a run lets the node in progress finish, and no rollback data outlives the run", async () => {
  await fleet.everywhere("rm -f /run/starting; touch /run/slow");
  merge("second", "touch /run/starting; while [ -e /run/slow ]; do sleep 0.1; done");
  const running = fleet.run("reconcile");
  await expect.poll(() => fleet.everywhere("ls /run/starting"), { timeout: 60_000 }).toContain("/run/starting\n");
  expect(await fleet.run("freeze", "--reason", "incident")).toMatchObject({ code: 0 });
  await fleet.everywhere("rm /run/slow");
  expect(await running).toMatchObject({ code: 1, text: expect.stringContaining("the fleet is frozen by") });
  await fleet.run("apply");
  expect((await fleet.everywhere(INSTALLED)).toSorted()).toEqual(["first\n", "second\n"]);
  await fleet.run("unfreeze");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  const left = "find /var/lib/rollcall/undo -name do";
  expect(await fleet.everywhere(`${INSTALLED}; ${left}`)).toEqual(["second\n", "second\n"]);
});

it("a freeze after a killed run does not keep the broken node from being rolled back", async () => {
  await fleet.everywhere("rm -f /run/starting; touch /run/slow");
  merge("failing", "touch /run/starting; while [ -e /run/slow ]; do sleep 0.1; done", "test -e /run/never");
  const running = fleet.repository.start(`${fleet.repository.directory}/.git/pid`, "reconcile");
  await expect.poll(() => fleet.everywhere("ls /run/starting"), { timeout: 60_000 }).toContain("/run/starting\n");
  running.process.kill("SIGKILL");
  await running.ended;
  await fleet.everywhere("rm /run/slow");
  expect(await fleet.run("freeze", "--reason", "incident")).toMatchObject({ code: 0 });
  expect((await fleet.everywhere(INSTALLED)).sort()).toEqual(["failing\n", "second\n"]);
  expect(await fleet.run("reconcile")).toMatchObject({ code: 1, text: expect.stringContaining("was rolled back") });
  expect(await fleet.everywhere(`${INSTALLED}; systemctl is-active app.service`)).toEqual(
    Array(2).fill("second\nactive\n"),
  );
  expect(await fleet.run("unfreeze")).toMatchObject({ code: 0 });
});

it("the lockout guard's brief hold on the lock is not taken for another run", async () => {
  // Each unlock of the guard comes late, as on a busy machine.
  await fleet.everywhere(`cat >/usr/local/bin/flock <<'END'
#!/bin/sh
[ "$*" != "-u 8" ] || sleep 2
exec /usr/bin/flock "$@"
END
chmod +x /usr/local/bin/flock`);
  const pairs = [1, 2, 3, 4].flatMap((number) => [
    { type: "command", id: `create-${number}`, run: `touch /opt/f${number}`, creates: `/opt/f${number}`, undo: "true" },
    { type: "line", path: `/opt/f${number}`, line: "ready" },
  ]);
  const sudo = { type: "file", path: "/etc/sudoers.d/backup", content: "backup ALL=(root) /bin/true\n", mode: "0440" };
  const role = { role: "host", version: String(++version), description: "App.", resources: [sudo, ...pairs] };
  fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
  const { code, text } = await fleet.run("reconcile");
  expect(code, text).toBe(0);
  expect(await fleet.everywhere("cat /opt/f? | uniq -c | xargs")).toEqual(Array(2).fill("4 ready\n"));
});
