import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

const LBCTL = readFileSync(new URL("../../../host-roles/lb/files/lbctl", import.meta.url), "utf8");
const HEALTH_WAIT_SECONDS = 8;
const SAMPLE_SECONDS = 0.1;
/** A node that is in service for half of the health wait has not been taken out before it. */
const MAX_SAMPLES = HEALTH_WAIT_SECONDS / 2 / SAMPLE_SECONDS;

/** Notes every moment at which haproxy would send requests to n2. */
const PROBE = `while sleep ${SAMPLE_SECONDS}; do
echo 'show stat' | socat stdio /run/haproxy/admin.sock | grep '^web,n2,' | grep -v MAINT >>/var/log/served
done`;

let fleet: ParcelFleet;
let version = 0;

const file = (path: string, content: string, mode = "0644") => ({ type: "file", path, content, mode, template: false });

function mergeBalancer(note: string): void {
  const config = `global\n stats socket /run/haproxy/admin.sock level admin
defaults\n mode http\n timeout client 1m\n timeout server 1m\n timeout connect 1s
frontend site\n bind :8000\n http-request return status 200 content-type text/plain string ${note}
backend web\n server n1 127.0.0.1:9\n server n2 127.0.0.1:10\n`;
  const resources = [
    file("/usr/local/sbin/lbctl", LBCTL, "0755"),
    file("/etc/haproxy/haproxy.cfg", config),
    {
      type: "systemd_unit",
      name: "haproxy.service",
      state: "started",
      enabled: true,
      reload_on: ["file:/etc/haproxy/haproxy.cfg"],
    },
  ];
  const rollout = { health_wait: `${HEALTH_WAIT_SECONDS}s`, health_timeout: `${HEALTH_WAIT_SECONDS}s` };
  const health = ["curl -sf 127.0.0.1:8000 | grep -v broken"];
  fleet.change({ "host-roles/lb.yaml": JSON.stringify({ version: String(++version), rollout, health, resources }) });
}

async function onBalancer(command: string): Promise<string> {
  return (await fleet.nodes[2].exec(command)).stdout.trim();
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("forgotten-drains", 3, ["haproxy", "socat", "curl"]);
  const drain = { on: ["role:lb"], out: 'lbctl disable "$NODE"', in: 'lbctl enable "$NODE"' };
  fleet.repository.write({
    "host-roles/web.yaml": JSON.stringify({ version: "1", drain, resources: [file("/etc/app", "1\n")] }),
  });
  for (const [name, role] of Object.entries({ n1: "web", n2: "web", n3: "lb" })) {
    const path = `roster/nodes/${name}.yaml`;
    fleet.repository.write({ [path]: fleet.repository.read(path).replace("roles: []", `roles: [${role}]`) });
  }
  mergeBalancer("one");
  const installed = await fleet.run("reconcile");
  expect(installed.code, installed.text).toBe(0);

  await fleet.run("node", "down", "n2", "--recheck", "never", "--reason", "disk");
  fleet.change({});
  expect((await fleet.run("reconcile")).text).toContain("taken out of service");

  await onBalancer(`cat >/usr/local/bin/probe <<'PROBE'\n${PROBE}\nPROBE
    printf '[Service]\\nExecStart=/bin/sh /usr/local/bin/probe\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/probe.service
    systemctl enable --now probe`);
}, 900_000);
afterAll(() => fleet?.stop());

function release(note: string): ReturnType<ParcelFleet["run"]> {
  mergeBalancer(note);
  return fleet.run("reconcile");
}

it.each([
  { event: "a reload", code: 0, act: () => release("two") },
  { event: "a reload that is rolled back", code: 1, act: () => release("broken") },
  { event: "a restart", code: 0, act: () => release("two").then(() => fleet.run("restart", "role:lb")) },
  { event: "a reboot", code: 0, act: () => fleet.run("reboot", "n3") },
])("HAProxy has a node that is marked down out again directly after $event", async ({ code, act }) => {
  await onBalancer(": >/var/log/served");
  const result = await act();
  expect(result.code, result.text).toBe(code);

  const samples = Number(await onBalancer("wc -l </var/log/served"));
  expect(samples).toBeLessThan(MAX_SAMPLES);
  expect(await onBalancer("echo 'show stat' | socat stdio /run/haproxy/admin.sock | grep ^web,n2,")).toContain("MAINT");
});

it("leaves nothing on the load balancer that could take the node out after its return", async () => {
  await fleet.run("node", "up", "n2");
  fleet.change({});
  expect((await fleet.run("reconcile")).text).toContain("put back in service");
  expect(await onBalancer("find /var/lib/rollcall /etc/systemd/system -name '*drains*'; systemctl --failed -q")).toBe(
    "",
  );
});
