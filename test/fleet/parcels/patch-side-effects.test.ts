import { afterAll, beforeAll, expect, it } from "vitest";
import { installedVersions, withRepository } from "./apt-repository.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

let fleet: ParcelFleet;

const ask = (command: string): Promise<string> => withRepository(fleet.canary, command);
const retry = (id: string): ReturnType<ParcelFleet["run"]> =>
  fleet.run("apply", "--unit", `parcel:${id}`, fleet.canary.name);

function patch(id: string, keys: object = {}): ReturnType<ParcelFleet["run"]> {
  fleet.merge(id, { kind: "patch", restart: "if-needed", reboot: "never", ...keys });
  return fleet.run("reconcile");
}

const releaseScript = (version: number, script: string): string =>
  `release main agent ${version} '' 'echo "${script}" >>DEBIAN/postinst'`;

/** Each of these kernels is older than the running one, and takes 1 MB. */
const releaseKernel = (number: number): string => `kernel=1.${number}.$(uname -r | cut -d . -f 3-)
release main kernel-${number} 1 '' "mkdir boot; head -c 1000000 /dev/zero >boot/vmlinuz-$kernel"
release main kernel ${number} 'Depends: kernel-${number}'`;

beforeAll(async () => {
  fleet = await ParcelFleet.start("patch-side-effects", 1);
  await ask(`all='agent held needy pinned intel-microcode'
for name in $all; do release main $name 1; done
release main pinned 2; release security other 1; use_suites main security; apt-get -q update; apt-get -qy install $all
cd /etc/systemd/system
unit='[Service]\\nExecStartPre=ls /etc/agent.conf\\nExecStart=sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n'
printf "$unit" >agent.service; printf "$unit[Unit]\\nRequires=agent.service\\n" >client.service
systemctl enable --now agent`);
});
afterAll(() => fleet?.stop());

it("an undeclared service that an update breaks fails the patch until it runs again", async () => {
  await ask(releaseScript(2, "rm /etc/agent.conf; systemctl restart agent || true"));
  const failure = { code: 1, text: expect.stringMatching(/agent.service ran before the updates, and has failed/) };
  expect(await patch("broken")).toMatchObject(failure);
  expect(await retry("broken")).toMatchObject({ code: 1, text: expect.stringContaining("Failed with result") });
  await ask("touch /etc/agent.conf; systemctl start agent");
  expect(await retry("broken")).toMatchObject({ code: 0 });
});

it("a service that stops with its dependency fails the patch, and a patch without `restart` only names it", async () => {
  const stopAndStart = "systemctl stop agent; systemctl start agent";
  await ask(`systemctl enable --now client; ${releaseScript(3, stopAndStart)}`);
  expect(await patch("named", { restart: undefined })).toMatchObject({
    code: 0,
    text: expect.stringContaining("no longer running: client.service"),
  });
  await ask(`systemctl start client; ${releaseScript(4, stopAndStart)}`);
  expect(await patch("dependent")).toMatchObject({
    code: 1,
    text: expect.stringContaining("client.service ran before the updates, and has stopped"),
  });
  await ask("systemctl disable client");
  expect(await retry("dependent")).toMatchObject({ code: 0 });
});

it("a patch names what a hold keeps back and what a pin would downgrade, and installs the rest", async () => {
  await ask(`apt-mark hold held; release security held 2; release security needy 2 'Depends: held (>= 2)'
release main needy 3 'Depends: held (>= 2)'; release main agent 5
printf 'Package: pinned\\nPin: version 1\\nPin-Priority: 1001\\n' >/etc/apt/preferences.d/pinned`);
  const { code, text } = await patch("kept");
  expect([code, await installedVersions(fleet.canary, "agent needy pinned")], text).toEqual([
    0,
    "agent=5 needy=1 pinned=2",
  ]);
  expect(text).toContain(
    "kept back by a hold or an exclusion: held needy; not downgraded to the version that apt pins: pinned",
  );
});

it("a failed download is named with its cause", async () => {
  await ask(`release main agent 6; cp /srv/main/agent_6.deb /root
printf XXXX | dd of=/srv/main/agent_6.deb bs=1 seek=900 conv=notrunc`);
  expect((await patch("download")).text).toMatch(/Failed to fetch \S*agent_6.deb Hash Sum mismatch/);
  await ask("cp /root/agent_6.deb /srv/main");
});

it("a microcode update needs a reboot, which a shutdown inhibitor blocks", async () => {
  const { bootId } = fleet.canary;
  await ask(`release main intel-microcode 2
systemd-run -u backup systemd-inhibit --what=shutdown --who=backup --why='Writing a tape' sleep infinity
until systemd-inhibit --list | grep -q backup; do sleep 0.1; done`);
  const { code, text } = await patch("microcode", { reboot: "if-needed" });
  expect(text).toContain("a shutdown is blocked by backup (Writing a tape)");
  expect([code, fleet.canary.bootId]).toEqual([1, bootId]);
});

it("old kernels are named, and removing them as advised finishes a patch that filled /boot", async () => {
  await ask(`mount -t tmpfs -o size=2500k none /boot
${releaseKernel(1)}; apt-get -q update; apt-get -qy install kernel; ${releaseKernel(2)}`);
  expect((await patch("second")).text).toMatch(/which no patch removes: kernel-1(?! kernel)/);
  await ask(releaseKernel(3));
  expect((await patch("third")).text).toContain("remove old kernels with dpkg --purge kernel-1;");
  await ask("dpkg --purge kernel-1");
  expect([(await retry("third")).code, await installedVersions(fleet.canary, "kernel")]).toEqual([0, "kernel=3"]);
});
