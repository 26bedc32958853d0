import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

let fleet: ParcelFleet;
const SETTINGS = "defaults: { user: ops, confirm_wait: 5s }\nrollout: { health_wait: 2s, health_timeout: 2s }\n";
const STATE = "cat /etc/app.conf; systemctl is-active app.service";
const GUARDS =
  "ls /etc/systemd/system | grep -c rollcall-undo; systemctl list-units --plain 'rollcall-undo*' | grep -c running";
const SOON = { timeout: 120_000, interval: 500 };

beforeAll(async () => {
  fleet = await ParcelFleet.start("dead-controller", 1);
  fleet.repository.write({
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 1\nsignatures: off\n${SETTINGS}`,
  });
  merge("good 1");
  const { code, text } = await fleet.run("reconcile");
  expect(code, text).toBe(0);
});
afterAll(() => fleet?.stop());

const UNIT = `[Service]
ExecStartPre=/bin/sh -c 'touch /run/starting; while [ -e /run/slow ]; do sleep 0.1; done'
ExecStart=/bin/sh -c 'sleep 1; grep -q good /etc/app.conf && exec sleep infinity'
`;

let version = 0;
function merge(content: string, accounts: readonly object[] = []): void {
  const resources = [
    ...accounts,
    { type: "file", id: "conf", path: "/etc/app.conf", content: `${content}\n` },
    { type: "file", path: "/etc/systemd/system/app.service", content: UNIT },
    { type: "systemd_unit", name: "app.service", state: "started", restart_on: ["conf"] },
  ];
  const role = {
    role: "host",
    version: String(++version),
    description: "App.",
    resources,
    health: ["test -e /etc/app.conf"],
  };
  fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
}

/** Starts a run, and sends it the signal while the service restarts. */
async function interrupt(content: string, signal: "SIGKILL" | "SIGSTOP", accounts: readonly object[] = []) {
  await fleet.everywhere("rm -f /run/starting; touch /run/slow");
  merge(content, accounts);
  const running = fleet.repository.start(`${fleet.repository.directory}/.git/pid`, "reconcile");
  await expect.poll(() => fleet.everywhere("ls /run/starting"), SOON).toEqual(["/run/starting\n"]);
  running.process.kill(signal);
  if (signal === "SIGKILL") await running.ended;
  await fleet.everywhere("rm /run/slow");
  return running;
}

it.each(["SIGKILL", "SIGSTOP"] as const)("a node rolls back a failed service when the run gets %s", async (signal) => {
  const running = await interrupt(`bad ${signal}`, signal);
  await expect.poll(() => fleet.everywhere(STATE), SOON).toEqual(["good 1\nactive\n"]);
  running.process.kill("SIGKILL");
  await running.ended;

  expect((await fleet.run("board")).text).toContain("its result is unknown, so a service may be down");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 1, text: expect.stringContaining("was rolled back") });
  expect(await fleet.everywhere(`${STATE}; ${GUARDS}`)).toEqual(["good 1\nactive\n0\n0\n"]);
});

it("a node keeps a change whose service runs, although the run was killed", async () => {
  await interrupt("good 2", "SIGKILL");
  await new Promise((resolve) => setTimeout(resolve, 10_000));
  await expect.poll(() => fleet.everywhere(GUARDS), SOON).toEqual(["0\n0\n"]);
  expect(await fleet.everywhere(STATE)).toEqual(["good 2\nactive\n"]);
  const { code, text } = await fleet.run("reconcile");
  expect(code, text).toBe(0);
});

it("a run that lives rolls back itself, and leaves no guard behind", async () => {
  merge("bad");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 1, text: expect.stringContaining("was rolled back") });
  await expect.poll(() => fleet.everywhere(`${STATE}; ${GUARDS}`), SOON).toEqual(["good 2\nactive\n0\n0\n"]);
});

const RULES = ["alice ALL=(ALL) /bin/ls\n", "bob ALL=(ALL) ALL\n"];
const SUDOERS = "/etc/sudoers.d/team";
const sudoers = (rules: readonly string[]) => ({ type: "file", path: SUDOERS, mode: "0440", content: rules.join("") });

it("a node that rolls back by itself restores no access that the change took away", async () => {
  const [kept, dropped, left] = ["kept", "dropped", "left"].map(
    (name, index) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(42)}${"BCD"[index]} ${name}`,
  );
  const user = (name: string, groups: string[], keys: string[]) => ({
    type: "user",
    name,
    groups,
    authorized_keys: keys,
  });
  merge("good 3", [user("alice", ["adm", "sudo"], [kept, dropped]), user("bob", ["sudo"], [left]), sudoers(RULES)]);
  const { code, text } = await fleet.run("reconcile");
  expect(code, text).toBe(0);

  await interrupt("bad access", "SIGKILL", [user("alice", ["adm"], [kept]), sudoers(RULES.slice(0, 1))]);
  await expect.poll(() => fleet.everywhere(STATE), SOON).toEqual(["good 3\nactive\n"]);
  const access = "id -Gn alice; id -Gn bob; cat /home/alice/.ssh/authorized_keys /home/bob/.ssh/authorized_keys";
  expect(await fleet.everywhere(access)).toEqual([`alice adm\nbob\n${kept}\n`]);
  expect(await fleet.everywhere(`cat ${SUDOERS}`)).toEqual([RULES[0]]);
});

it("a sudoers file that loses a rule is still restored if sudo refuses it", async () => {
  merge("good 4", [sudoers(RULES)]);
  await fleet.run("reconcile");
  merge("good 4", [sudoers(["alice ALL=(ALL\n"])]);
  expect(await fleet.run("reconcile")).toMatchObject({ code: 1 });
  expect(await fleet.everywhere(`cat ${SUDOERS}`)).toEqual([RULES.join("")]);
});
