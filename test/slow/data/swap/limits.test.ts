// The script with too little room or time, with a broken repository, and with storage that is lost after its restore.
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { cutPower } from "../support/faults.ts";
import { SwapNode } from "./swap-node.ts";

const HOME = "/var/lib/rollcall/backup";

let site: SwapNode;

const run = (script: string): Promise<string> => site.sh(`set -e; ${script}`);
const failureOf = async (script: string): Promise<string> => (await site.exec(script)).stderr;

function cleanUpWith(script: string): void {
  onTestFinished(async () => {
    await run(script);
  });
}

beforeAll(async () => {
  site = await SwapNode.start("swap-limits", "trixie");
  await run(`mkdir /root/usual; cp ${HOME}/env ${HOME}/settings /root/usual`);
});
beforeEach(() => site.sh(`reset; cp /root/usual/* ${HOME}`));
afterAll(() => site?.fleet.stop());

it.each([
  ["reads", "-p StandardInput=file:$site/sleep sleep 600"],
  ["has mapped", "$site/sleep 600"],
])("no room is made by deleting a file that a program %s", async (_, program) => {
  const before = await run(`mount_disk 20M $site; cp /bin/sleep $site; head -c 14M /dev/urandom >>$site/sleep
describe; save_and_request $site; systemd-run -q -u reader -p Type=exec ${program}`);
  cleanUpWith("systemctl stop reader");

  expect(await failureOf("restore $name")).toMatch(/lacks \d+ MB.*open.*nothing was changed/);
  expect(await run("describe")).toBe(before);
});

it("two directories that fit only one at a time are refused before the first is replaced", async () => {
  const before = await run(`mount_disk 30M $site; mark_as_data $site/a; mark_as_data $site/b; rm -r $own
for part in $site/a $site/b; do write_random 10M $part/f; save_and_request $part; unique $part/f; done
write_random 15M $site/other; describe`);

  expect(await failureOf("restore $name/a $name/b")).toMatch(/lacks \d+ MB.*nothing was changed/);
  expect(await run("describe")).toBe(before);
});

it.each([
  [
    "is created again",
    "umount $site/up; mv $site /data/disk; mount_disk 5M $site/up; unique $site/up/f",
    "created again",
  ],
  ["loses a disk", "umount $site/up", "/data/site/up is missing"],
])("storage that %s after a restore is no backup until it is accepted", async (_, loss, cause) => {
  await run(`mount_disk 5M $site/up; unique $site/f $site/up/f; save_and_request $site; restore $name; ${loss}`);

  expect(await failureOf("backup save $name")).toContain(cause);
  expect(JSON.parse(await run("backup restic snapshots --json --tag complete"))).toHaveLength(1);
  await run("backup accept $name; backup save $name");
});

it("a full repository keeps its backups, and takes new ones once the retention is lower", async () => {
  cleanUpWith("umount /repos");
  await run(`mount_disk 14M /repos; cp -a /empty-repos/. /repos
for night in 1 2 3; do write_random 4M $site/f; backup save $name; done; write_random 4M $site/f`);

  expect(await failureOf("backup scheduled")).toContain("a disk is full");
  expect(await run(`cat ${HOME}/errors`)).toContain("no space left");
  expect(JSON.parse(await run("backup restic snapshots --json --tag complete"))).toHaveLength(3);

  await run(`sed -i 's/^retention .*/retention 0/; s/^keep .*/keep 1/' ${HOME}/settings`);
  expect(await failureOf("backup scheduled")).toContain("a disk is full");
  await run("backup scheduled; backup restic dump --tag complete latest $site/f | cmp - $site/f");
});

it("a repository may take any part of max_stall to answer", async () => {
  cleanUpWith("systemctl stop writer; rm /usr/local/sbin/ssh");
  await run(`cat >/usr/local/sbin/ssh <<'END'
#!/bin/sh
! grep -q backup-stall /proc/self/cgroup || sleep "$(cat /run/delay)"
exec /usr/lib/openssh/sftp-server
END
chmod +x /usr/local/sbin/ssh; sed -i s,=/repos,=sftp:localhost:/repos, ${HOME}/env
systemd-run -q -u writer sh -c "while date >>$site/log; do sleep 1; done"; echo writer writer.service >>$own/declared`);

  await run("unique $site/f; echo 10 >/run/delay; backup save $name");
  expect(await failureOf("echo 600 >/run/delay; backup save $name")).toContain("stopped answering when the writers");
  expect(await run("find /sys/fs/cgroup -name rollcall-stall")).toBe("");
});

it.each([
  ["an empty config", "true >n1/config", "is missing or empty"],
  ["no config", "rm n1/config", "is missing or empty"],
  ["a file in its place", "rm -r n1; touch n1", "path is a file"],
])("a repository with %s is refused with that cause", async (_, damage, cause) => {
  await run(`cp -a /empty-repos /data/disk; cd /data/disk; ${damage}; sed s,/repos,/data/disk, /root/env >/root/other`);
  expect(await failureOf("backup activate /root/other '' n1")).toContain(cause);
});

it("storage on an overlay is the same after a boot, until it is created again", async () => {
  const save = "backup save directory:/srv/pages";
  await site.sh(`set -e; reset; mark_as_data /srv/pages; unique /srv/pages/a; ${save}; sync -f /`);
  await cutPower(site.node);
  await site.sh(save);

  const { stderr } = await site.exec(`rm -r /srv/pages; mkdir /srv/pages; unique /srv/pages/b; ${save}`);
  expect(stderr).toContain("created again");
});
