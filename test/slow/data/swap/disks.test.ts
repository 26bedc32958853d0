// Swaps on tight disks, and beside mounts.
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { SwapNode } from "./swap-node.ts";

let site: SwapNode;

beforeAll(async () => {
  site = await SwapNode.start("swap-disks", "trixie");
});
beforeEach(() => site.sh("reset"));
afterAll(() => site?.fleet.stop());

const run = (script: string): Promise<string> => site.sh(`set -e; ${script}`);

it.each([
  ["inodes for one copy", "mount_disk 500M,nr_inodes=500 $site; cd $site; seq 300 | xargs touch", "unique 1"],
  ["an inner disk for one copy", "mount_disk 20M $site/up; write_random 16M $site/up/f", "write_random 6M up/f"],
  [
    "an empty inner disk under a small one",
    "mount_disk 8M $site; mount_disk 50M $site/up; write_random 16M $site/up/f",
    "rm up/f",
  ],
  [
    "room for one of a file's three names",
    "mount_disk 20M $site; cd $site; write_random 8M f; ln f g; ln f h",
    "rm f g h",
  ],
])("a restore succeeds with %s", async (_, fill, change) => {
  const saved = await run(`${fill}; describe; save_and_request $site; ${change}`);
  expect(await run("restore $name; describe")).toBe(saved);
});

it("two directories on one tight disk are restored together", async () => {
  const saved = await run(`mount_disk 60M $site; mark_as_data $site/a; mark_as_data $site/b; rm -r $own
write_random 40M $site/a/f; write_random 15M $site/b/f; describe
save_and_request $site/a; save_and_request $site/b; write_random 20M a/f`);
  expect(await run("restore $name/a $name/b; describe")).toBe(saved);
});

it("a directory that fits only once a later one has shrunk is restored after it", async () => {
  const saved = await run(`mount_disk 30M $site; mark_as_data $site/a; mark_as_data $site/b; rm -r $own
write_random 20M $site/a/f; unique $site/b/f; describe
save_and_request $site/a; save_and_request $site/b; unique a/f; write_random 20M b/f`);
  expect(await run("restore $name/a $name/b; describe")).toBe(saved);
});

it.each([
  ["restore", "+i database"],
  ["restore", "+a conf"],
  ["rollback", "+a database"],
  ["rollback", "+i conf"],
] as const)("a %s changes nothing after chattr %s, until that is undone", async (caller, attribute) => {
  await site.arrange(caller, { changed: `chattr ${attribute}` });
  const before = await run("describe");
  const { stderr } = await site.restore();
  await run("cd $site; chattr -ia database conf");
  expect(await run("describe")).toBe(before);
  expect(stderr).toContain("immutable or append-only");

  if (caller === "rollback") await site.expectRestored();
});

it("a rollback leaves an immutable file that has not changed", async () => {
  await site.arrange("rollback", { filled: "chattr +i uploads/untouched" });
  await site.expectRestored();
  await run("chattr -i $site/uploads/untouched");
});

it.each([
  ["has another name outside the storage", "write_random 12M a/f; ln a/f outside"],
  [
    "has many small holes",
    "for n in $(seq 0 199); do dd if=/dev/urandom of=a/f bs=64K seek=$((n * 4)) count=1 status=none; done",
  ],
])("no room is made if a file %s, and might not fit again", async (_, fill) => {
  const before = await run(
    `mount_disk 20M $site; mark_as_data $site/a; rm -r $own; cd $site; ${fill}; describe; save_and_request $site/a`,
  );
  expect((await site.exec("restore $name/a")).stderr).toMatch(/lacks \d+ MB.*nothing was changed/);
  expect(await run("describe")).toBe(before);
});

it.each([
  ["completely", "mount_disk 20M $site", "write_random 30M $site/copy || :"],
  ["nearly", "mount_disk 20M $site", "write_random 15M $site/copy"],
  [
    "so that no directory fits",
    "fallocate -l $(($(df -k --output=avail /data | tail -n 1) - 10000))K /data/filler",
    "for n in 1 2 3; do cat /dev/zero >>$site/copy || sync -f /data; done",
  ],
])("a rollback frees a disk that the release has filled %s", async (_, disk, release) => {
  const saved = await run(`${disk}; write_random 2M $site/db; describe; start_closed; ${release}`);
  expect(await run("restore $name; describe; write_random 5M next")).toBe(saved);
});

it("a service can still walk storage that is a mount point", async () => {
  await run("mount_disk 20M $site; fill; chown -hR nobody .; save_and_request $site; restore $name");
  expect(await run(`setpriv --reuid nobody sh -c "chmod -R u+w $site && find $site"`)).toContain(
    "/old/data/site/conf/other",
  );
});

it("a directory that the host has mounted elsewhere shows the restored files there", async () => {
  await run(`mkdir $site/up /data/jail; echo good >$site/up/f; mount --bind $site/up /data/jail
save_and_request $site; echo bad >$site/up/f; restore $name`);
  expect(await run("echo new >/data/jail/upload; cat /data/jail/f $site/up/upload")).toBe("good\nnew");
});

it("an interrupted swap, and then the retirement, wait for a disk that is no longer mounted", async () => {
  const mount = "mount --bind /data/disk $site";
  const saved = await run(`mount_disk 30M /data/disk; ${mount}; fill; describe; save_and_request $site; migrate`);
  await site.restore('case $call in "mv --backup"*/stage/*) kill -9 -$RESTORING ;; esac');

  expect((await site.exec("umount -l $site; restore $name")).stderr).toContain("/data/site was mounted");
  expect(await run(`${mount}; restore $name; describe`)).toBe(saved);

  expect((await site.exec("umount -l $site; backup scheduled")).stderr).toContain("their disk is not mounted");
  expect(await run(`${mount}; backup scheduled; ls $site`)).not.toContain("pgsql");
});

it("a snapshot with a file in place of a declared file's directory is refused before the restore begins", async () => {
  await run("unique $site/conf; save_and_request $site; rm $site/conf; mkdir $site/conf; unique $site/conf/declared");
  expect((await site.exec("restore $name")).stderr).toMatch(/has to stay.*nothing was changed/);
});

it("the backup after a restore reads again only what has been written since", async () => {
  await run("fill; save_and_request $site; restore $name; unique removed");
  const renewed = "touch /data/disk; backup save $name; find $site -type f -cnewer /data/disk";
  expect(await run(renewed)).toBe("/data/site/removed");
});
