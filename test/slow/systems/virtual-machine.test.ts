import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";
import { VirtualMachine } from "../vm/virtual-machine.ts";

/** One machine with a real kernel, from its first boot to a kernel update. The tests depend on their order. */
let machine: VirtualMachine;
let fleet: ParcelFleet;

const USER = "operator";
/** Emulation makes everything ten to fifty times as slow. */
const SETTINGS = `version: 3
counters: written
generation: 1
signatures: off
defaults: { user: ${USER}, connect_timeout: 2m, step_timeout: 20m, visit_timeout: 40m, confirm_wait: 20m }
rollout: { health_wait: 1s }
`;
const HOUR = 3_600_000;

const MOUNT_UNIT =
  "[Mount]\nWhat=/dev/disk/by-label/data\nWhere=/data\nType=xfs\n[Install]\nWantedBy=multi-user.target\n";
const BASE = [
  { type: "file", path: "/etc/cloud/cloud-init.disabled", content: "" },
  {
    type: "command",
    id: "data-disk",
    unless: "blkid -p /dev/disk/by-id/virtio-data || test $? != 2",
    run: "mkfs.xfs -q -L data /dev/disk/by-id/virtio-data",
  },
  { type: "file", path: "/etc/systemd/system/data.mount", content: MOUNT_UNIT },
  { type: "systemd_unit", name: "data.mount", state: "started", enabled: true },
  { type: "command", run: "echo kept >/data/state", creates: "/data/state" },
];

/** The first boot was permissive, so what it created is labeled first. */
const SELINUX = [
  { type: "line", path: "/etc/selinux/config", match: "^SELINUX=", line: "SELINUX=enforcing" },
  {
    type: "command",
    id: "enforce",
    unless: "test $(getenforce) = Enforcing",
    run: "restorecon -RF /home /root /etc /var/log 2>&1 | cat; setenforce 1",
    undo: "setenforce 0",
  },
];

const baseRole = (version: string, resources: readonly object[]) => ({
  "host-roles/host.yaml": JSON.stringify({ role: "host", version, description: "Base.", resources }),
});

const sh = (script: string) => machine.sh(script, USER, join(fleet.repository.directory, "roster/known_hosts"));

async function succeeds(...words: string[]): Promise<void> {
  const { code, text } = await fleet.run(...words);
  expect(code, `${words.join(" ")}: ${text}${code === 0 || words[0] !== "apply" ? "" : machine.console}`).toBe(0);
}

beforeAll(async () => {
  machine = await VirtualMachine.create();
  const { keyFile } = machine;
  fleet = new ParcelFleet({ id: "vm", nodes: [], keyFile, knownHostsFile: "/dev/null", stop: () => machine.remove() });
}, HOUR);
afterAll(() => fleet?.stop());

it("a new machine is bootstrapped through cloud-init, and gets a disk", {
  timeout: HOUR,
}, async () => {
  fleet.repository.write({ "roster/fleet.yaml": SETTINGS, ...baseRole("1", BASE) });
  await succeeds(
    "node",
    "add",
    "vm",
    "--class",
    "server",
    "--address",
    machine.address,
    "--port",
    String(machine.port),
  );
  const { code, stdout, stderr } = await fleet.repository.rollcall("bootstrap", "vm");
  expect(code, stderr).toBe(0);
  fleet.change({});
  await machine.start(stdout);
  await succeeds("apply", "vm", "--wait", "40m");
  expect(await sh("hostname; findmnt -no FSTYPE /data; cat /data/state")).toBe("vm\nxfs\nkept");
});

it("a role makes SELinux enforcing, and logins still work", { timeout: HOUR }, async () => {
  fleet.change(baseRole("2", [...BASE, ...SELINUX]));
  await succeeds("reconcile");
  expect(await sh("getenforce")).toBe("Enforcing");
});

it("the library's firewall names the protocols of the tunnels that are up", { timeout: HOUR }, async () => {
  const check = readFileSync(new URL("../../../library/firewall/files/can-apply.sh", import.meta.url), "base64");
  const script = `for mode in ipip gre sit; do ip tunnel add to-$mode mode $mode remote 192.0.2.1; done
ip link set to-ipip up; ip link set to-gre up
echo ${check} | base64 -d | RULES= CLOSE_UNLISTED=false sh || echo refused`;
  expect(await sh(`unshare --net sh -ec '${script}'`)).toMatch(
    /\{ firewall_allow: \[\{ protocol: 4 }, \{ protocol: 47 }] }\nrefused$/,
  );
});

it("the library's roles apply under SELinux, and label their files without a denial", { timeout: HOUR }, async () => {
  for (const role of ["sshd", "firewall"]) await succeeds("vendor", "add", "--role", role);
  const file = "roster/nodes/vm.yaml";
  fleet.change({ [file]: `${fleet.repository.read(file).replace(/^roles:.*\n/m, "")}roles: [sshd, firewall]\n` });
  await succeeds("reconcile");
  expect(await sh("nft list chain inet firewall input")).toContain("policy drop");
  expect(
    await sh("restorecon -nvR /etc/firewall.nft /etc/ssh/sshd_config.d /etc/systemd/system/firewall.service"),
  ).toBe("");
  expect(await sh("journalctl -q -b -o cat | grep 'avc:.*restorecon.*/var/lib/rollcall' || :")).toBe("");
});

it("a reboot is refused while a line of fstab has a misspelled option, mounted or not", { timeout: HOUR }, async () => {
  await sh("cp /etc/fstab /root/fstab; echo 'LABEL=data /srv/data xfs defaults,noatim 0 2' >>/etc/fstab");
  const reboot = async () => (await fleet.run("reboot", "vm", "--reason", "a test")).text;
  expect(await reboot()).toContain("/etc/fstab needs /srv/data, which is not mounted (line 2)");
  await sh("sed s/defaults/noatim/ /root/fstab >/etc/fstab");
  expect(await reboot()).toContain("/etc/fstab needs /, which cannot be mounted as ext4 with noatim (line 1)");
  await sh("sed s/defaults/noatime,errors=remount-ro/ /root/fstab >/etc/fstab");
});

it("a patch installs a new kernel and boots it, and everything is in force again", { timeout: HOUR }, async () => {
  const before = await sh("uname -r");
  fleet.merge("kernel", { kind: "patch", updates: "all", reboot: "if-needed", nodes: ["vm"] });
  await succeeds("reconcile");
  const [running, newest] = (await sh("uname -r; ls /lib/modules | sort -V | tail -n 1")).split("\n");
  expect(running).not.toBe(before);
  expect(running).toBe(newest);
  const state = "getenforce; cat /data/state; nft list chain inet firewall input | grep -o 'policy drop'";
  expect(await sh(state)).toBe("Enforcing\nkept\npolicy drop");
  await succeeds("audit");
});
