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
  await ask(`all='agent held needy pinned frozen old other intel-microcode'
for name in $all; do release main $name 1; done
release main pinned 2; release security unused 1; use_suites main security; apt-get -q update; apt-get -qy install $all
cd /etc/systemd/system
unit='[Service]\\nExecStart=sh -c "ls /etc/agent.conf && exec sleep infinity; sleep 1; exit 1"\\n[Install]\\nWantedBy=multi-user.target\\n'
printf "$unit" >agent.service; printf "$unit[Unit]\\nRequires=agent.service\\n" >client.service
systemctl enable --now agent`);
});
afterAll(() => fleet?.stop());

it("an undeclared service that an update breaks fails the patch until it runs again", async () => {
  await ask(releaseScript(2, "rm /etc/agent.conf; systemctl restart agent || true"));
  const failure = { code: 1, text: expect.stringMatching(/agent.service ran before the updates, and has failed/) };
  expect(await patch("broken")).toMatchObject(failure);
  expect(await retry("broken")).toMatchObject({
    code: 1,
    text: expect.stringMatching(/cannot access.*Failed with result/),
  });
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

it("a service that its update disables fails once, and the result names new services and configuration to merge", async () => {
  const releaseDaemon = (version: number, script: string): string =>
    `release main daemon ${version} '' 'mkdir -p usr/lib/systemd/system; cp /etc/systemd/system/agent.service usr/lib/systemd/system/daemon.service
echo "${script}" >>DEBIAN/postinst'`;
  await ask(`${releaseDaemon(1, "systemctl enable --now daemon")}; dpkg -i /srv/main/daemon_1.deb
echo edited >/etc/daemon.conf; ${releaseDaemon(2, "systemctl disable --now daemon; systemctl start client")}`);
  expect(await patch("disabled")).toMatchObject({
    code: 1,
    text: expect.stringMatching(/daemon.service ran before the updates, and has stopped.*no boot starts it/),
  });
  expect(await retry("disabled")).toMatchObject({
    code: 0,
    text: expect.stringContaining(
      "no longer running: daemon.service; newly running: client.service; configuration to merge: /etc/daemon.conf.dpkg-dist",
    ),
  });
  await ask("systemctl stop client");
});

it("a half-installed package that no source offers fails with advice that repairs it", async () => {
  await ask(`withdraw main daemon 2
sed -i '/^Package: daemon$/,/^$/s/^Status:.*/Status: install reinstreq half-installed/' /var/lib/dpkg/status`);
  expect((await patch("sourceless")).text).toMatch(/half-installed daemon; .*install its .deb with dpkg -i/);
  await ask("dpkg -i /srv/main/daemon_2.deb; systemctl stop client");
  expect(await retry("sourceless")).toMatchObject({ code: 0 });
});

it("a patch names what a hold keeps back and what a pin would downgrade, and installs the rest", async () => {
  await ask(`apt-mark hold held; release security held 2; release security needy 2 'Depends: held (>= 2)'
release main needy 3 'Depends: held (>= 2)'; release main agent 5
printf 'Package: pinned\\nPin: version 1\\nPin-Priority: 1001\\n' >/etc/apt/preferences.d/pinned
release security frozen 2; sed s/pinned/frozen/ /etc/apt/preferences.d/pinned >/etc/apt/preferences.d/frozen`);
  const { code, text } = await patch("kept");
  expect([code, await installedVersions(fleet.canary, "agent needy pinned")], text).toEqual([
    0,
    "agent=5 needy=1 pinned=2",
  ]);
  expect(text).toContain(
    "kept back: frozen (pinned) held (held) needy (dependencies); not downgraded to the version that apt pins: pinned",
  );
  expect((await fleet.run("ask", "updates")).text).toContain("security: frozen=2,");
});

it("a failed download is named with its cause", async () => {
  await ask(`release main agent 6; cp /srv/main/agent_6.deb /root
printf XXXX | dd of=/srv/main/agent_6.deb bs=1 seek=900 conv=notrunc`);
  expect((await patch("download")).text).toMatch(/Failed to fetch \S*agent_6.deb Hash Sum mismatch/);
  await ask("cp /root/agent_6.deb /srv/main");
  await retry("download");
});

it("a failing hook of apt is quoted, and a package whose unpacking was interrupted is installed again", async () => {
  await ask(`sed -i '/^Package: old$/,/^$/s/^Status:.*/Status: install reinstreq half-installed/' /var/lib/dpkg/status
echo 'DPkg::Pre-Invoke { "ls /etc/hook"; }; APT::Update::Post-Invoke-Success { "ls /etc/lists"; };' >/etc/apt/apt.conf.d/hooks`);
  expect((await fleet.run("ask", "updates")).text).toContain("dpkg has not finished old;");
  expect((await patch("hooks")).text).toContain("cannot access '/etc/lists'");
  await ask("touch /etc/lists");
  expect((await retry("hooks")).text).toContain("cannot access '/etc/hook'");
  await ask("rm /etc/apt/apt.conf.d/hooks");
  expect([(await retry("hooks")).code, await installedVersions(fleet.canary, "old")]).toEqual([0, "old=1"]);
});

it("a changed Release file gets advice, which differs for a new release, and a broken index is named", async () => {
  await ask("sed -i '1i Origin: a\\nCodename: one' /srv/main/Release; apt-get -q update --allow-releaseinfo-change");
  await ask("sed -i 's/^Origin: a/Origin: b/' /srv/main/Release");
  expect((await patch("origin")).text).toMatch(/changed its 'Origin' .* run apt-get update --allow-releaseinfo-change/);
  await ask("sed -i 's/^Codename: one/Codename: two/' /srv/main/Release");
  expect((await retry("origin")).text).toContain("now offers the release two, so name one in it to stay on yours");
  await ask(`sign_suite main; apt-get -q update --allow-releaseinfo-change
cp /srv/main/Packages /root; printf 'Version: 1\\n\\n' >>/srv/main/Packages; sign_suite main`);
  expect((await retry("origin")).text).toMatch(/no Package: header . E: Problem with MergeList \S*srv_main/);
  await ask("cp /root/Packages /srv/main; sign_suite main");
  expect(await retry("origin")).toMatchObject({ code: 0 });
});

it("a security update that needs a removal is named with it, and does not block the others", async () => {
  await ask("release security old 2 'Conflicts: other'; release security agent 7");
  const { text } = await patch("removal", { updates: "security" });
  expect(text).toContain("would have to remove other packages: old (removes other)");
  expect(await installedVersions(fleet.canary, "agent old other")).toBe("agent=7 old=1 other=1");
  await ask("withdraw security old 2");
  await retry("removal");
});

it("an update that would remove an excluded package is kept back, and no download stays in the cache", async () => {
  // The locked file has the same inode number as apt's lock, on another file system.
  await ask(`release security old 2 'Conflicts: other'; release security agent 7.1
for path in /var/cache/apt/archives /media; do mount -t tmpfs none $path; touch $path/lock; done
systemd-run -u locker python3 -c 'import fcntl, time; file = open("/media/lock", "w"); fcntl.lockf(file, fcntl.LOCK_EX); time.sleep(999)'`);
  const { code, text } = await patch("excluded", { exclude: ["other"], timeout: "30s" });
  expect([code, await installedVersions(fleet.canary, "agent old other")], text).toEqual([
    0,
    "agent=7.1 old=1 other=1",
  ]);
  expect(text).toContain("old (dependencies)");
  expect(await ask("ls /var/cache/apt/archives")).toBe("lock partial");
  await ask("withdraw security old 2; systemctl stop locker; umount /var/cache/apt/archives /media");
});

it.each([
  ["excluded", "cloud", "true", ["cloud-image"]],
  ["held", "metal", "apt-mark hold metal-image", []],
])(
  "an update that needs a removal only because another package is %s is kept back",
  async (how, flavor, hold, exclude) => {
    const release = (
      version: number,
    ) => `for part in image headers other; do release security ${flavor}-$part ${version}; done
release security ${flavor}-all ${version} 'Depends: ${flavor}-image (= ${version}), ${flavor}-headers (= ${version})'`;
    await ask(
      `${release(1)}; apt-get -q update; apt-get -qy install ${flavor}-all ${flavor}-other; ${hold}; ${release(2)}`,
    );
    const { code, text } = await patch(`only-${how}`, { exclude });
    const versions = await installedVersions(fleet.canary, `'${flavor}-*'`);
    await ask(`dpkg --purge --force-hold ${flavor}-all ${flavor}-image ${flavor}-headers ${flavor}-other`);
    expect([code, versions], text).toEqual([
      0,
      `${flavor}-all=1 ${flavor}-headers=1 ${flavor}-image=1 ${flavor}-other=2`,
    ]);
    expect(text).toContain(`${flavor}-headers (dependencies)`);
  },
);

it("a package script that hangs is named, and a retry installs the fixed version", async () => {
  await ask(releaseScript(8, "echo waiting for a lock; sleep 999"));
  expect((await patch("hung", { timeout: "8s" })).text).toContain("Setting up agent (8) ... | waiting for a lock");
  expect(await ask("cat /var/lib/rollcall/patches/hung-*/timeout")).toContain("waiting for a lock");
  await ask("release main agent 9");
  expect([(await retry("hung")).code, await installedVersions(fleet.canary, "agent")]).toEqual([0, "agent=9"]);
});

it("a microcode update reboots only with `restart`, and a shutdown inhibitor blocks that", async () => {
  const { bootId } = fleet.canary;
  await ask("release main intel-microcode 2");
  const earlier = await patch("earlier", { reboot: "if-needed", restart: undefined });
  expect(earlier).toMatchObject({ code: 0, text: expect.stringContaining("new microcode is loaded at the next boot") });
  await ask(`release main intel-microcode 3
systemd-run -u backup systemd-inhibit --what=shutdown --who=backup --why='Writing a tape' sleep infinity
until systemd-inhibit --list | grep -q backup; do sleep 0.1; done`);
  const { code, text } = await patch("microcode", { reboot: "if-needed" });
  expect(text).toContain("a shutdown is blocked by backup (Writing a tape)");
  expect(text).toMatch(/next: rollcall rollout retry parcel:microcode.*, or rollcall parcel withdraw/);
  expect((await fleet.run("reboot", "n1")).text).toContain("wait until n1 has finished, then rollcall reboot n1");
  expect([code, fleet.canary.bootId]).toEqual([1, bootId]);
});

it("old kernels are named, and removing them as advised finishes a patch that filled /boot", async () => {
  await ask(`mount -t tmpfs -o size=2500k none /boot
${releaseKernel(1)}; apt-get -q update; apt-get -qy install kernel; ${releaseKernel(2)}`);
  expect((await patch("second")).text).toMatch(/old kernels in \/boot: kernel-1(?! kernel)/);
  await ask(releaseKernel(3));
  expect((await patch("third")).text).toContain("remove old kernels with dpkg --purge kernel-1;");
  await ask("dpkg --purge kernel-1");
  expect([(await retry("third")).code, await installedVersions(fleet.canary, "kernel")]).toEqual([0, "kernel=3"]);
});

it("`autoremove` makes room in /boot first, and keeps what is in use, excluded or declared", async () => {
  await ask(`${releaseKernel(4)}; all='spare excluded declared loaded base script'; for name in spare excluded declared base; do release main $name 1; done
release main loaded 1 'Depends: base' 'mkdir -p usr/bin; cp /bin/sleep usr/bin/loaded'
release main script 1 '' 'mkdir -p usr/bin; echo "sleep infinity; :" >usr/bin/script.sh'
apt-get -q update; apt-get -qy install $all; apt-mark auto $all; systemd-run loaded infinity; systemd-run sh /usr/bin/script.sh`);
  const kernels = await patch("kernels", { autoremove: "kernels" });
  expect(kernels.text).toContain("removed: kernel-2 kernel-3;");
  const resources = [{ type: "package", name: "declared" }];
  fleet.change({
    "host-roles/host.yaml": JSON.stringify({ role: "host", version: 1, description: "Base.", resources }),
  });
  const { text } = await patch("unneeded", { autoremove: "all", exclude: ["exclu*"] });
  const left = await installedVersions(fleet.canary, "base declared excluded kernel loaded script spare");
  expect([left, await ask("cat /etc/spare.conf")], text).toEqual([
    "base=1 declared=1 excluded=1 kernel=4 loaded=1 script=1",
    "1",
  ]);
});

it("a node that would not come back is not rebooted", async () => {
  const { bootId } = fleet.canary;
  await ask("systemctl stop backup; echo '/dev/gone /data ext4 defaults' >>/etc/fstab");
  expect((await retry("microcode")).text).toContain("boot-unsafe: /etc/fstab needs /dev/gone for /data");
  await ask("echo 'tmpfs /srv/scratch tmpfs noatim' >/etc/fstab");
  expect((await retry("microcode")).text).toContain("/etc/fstab needs /srv/scratch, which is not mounted (line 1)");
  await ask(": >/etc/fstab");
  await ask("echo 'Typo yes' >/etc/ssh/sshd_config.d/typo.conf");
  expect((await retry("microcode")).text).toMatch(/sshd would not start again: .*Typo/);
  await ask(`rm /etc/ssh/sshd_config.d/typo.conf; echo image >/boot/initrd.img-$(uname -r)
release main next 1 '' 'mkdir boot; touch boot/vmlinuz-99.$(uname -r | cut -d . -f 2-)'; dpkg -i /srv/main/next_1.deb`);
  expect((await retry("microcode")).text).toContain("has no initramfs in /boot; create it, or reinstall next");
  expect([await ask("dpkg -P next >/dev/null; umount /boot"), fleet.canary.bootId]).toEqual(["", bootId]);
});

it("undeclared services, mounts, routes and a firewall that the reboot loses fail the patch, those started by hand only once", async () => {
  await ask(`printf '[Service]\\nExecStart=sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/manual.service
printf '[Timer]\\nUnit=report-job.service\\nOnCalendar=yearly\\n[Install]\\nWantedBy=timers.target\\n' >/etc/systemd/system/report.timer
cp /etc/systemd/system/manual.service /etc/systemd/system/report-job.service
systemctl start manual report.timer; mount --bind /srv /mnt; rm /etc/agent.conf; systemctl stop agent; ip route add 192.0.2.0/24 dev eth0
nft 'add table inet own; add chain inet own in { type filter hook input priority 0; }; add rule inet own in tcp dport 5432 drop'`);
  const [first] = await Promise.all([retry("microcode"), fleet.canary.awaitReboot(fleet.canary.bootId, 90_000)]);
  expect(first.text).toMatch(
    / agent.service, manual.service, mnt.mount and 1 more did not come back after the reboot: .*cannot access/,
  );
  expect(first.text).toContain("the firewall did not come back");
  expect(first.text).toContain("network settings did not come back after the reboot: route 192.0.2.0/24 dev eth0");
  await ask("ip route add 192.0.2.0/24 dev eth0");
  expect(await ask("cat /var/lib/rollcall/firewall-before-reboot")).toContain("tcp dport 5432 drop");
  expect((await retry("microcode")).text).toMatch(/: agent.service did not come back/);
  await ask("touch /etc/agent.conf; systemctl start agent");
  expect(await retry("microcode")).toMatchObject({ code: 0 });
});

it("a reboot fails for a oneshot service that fails and for an init script whose daemon dies, but not for a first-boot job", async () => {
  await ask(`cd /etc/systemd/system; touch /run/old-boot
unit='[Install]\\nWantedBy=multi-user.target\\n[Service]\\nRemainAfterExit=yes\\n'
printf "$unit%s\\n" Type=oneshot >tunnel.service; echo 'ExecStart=ls /run/old-boot' >>tunnel.service
{ cat tunnel.service; printf '[Unit]\\nConditionPathExists=/run/old-boot\\n'; } >first-boot.service
printf '#!/bin/sh\\n[ "$1" = start ] && [ -e /run/old-boot ] && sleep infinity &\\n' >/etc/init.d/legacy
chmod 755 /etc/init.d/legacy; mkdir -p /etc/rc2.d; ln -s ../init.d/legacy /etc/rc2.d/S50legacy
systemctl enable --now tunnel first-boot; systemctl start legacy; ip route del 192.0.2.0/24`);
  const [run] = await Promise.all([fleet.run("reboot", "n1"), fleet.canary.awaitReboot(fleet.canary.bootId, 90_000)]);
  expect(run).toMatchObject({
    code: 1,
    text: expect.stringContaining(": legacy.service, tunnel.service did not come back after the reboot"),
  });
});
