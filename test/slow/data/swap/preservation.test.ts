// Whatever happens while data is replaced, each flushed file stays in place, is set aside, or can be read from a snapshot.
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isDeep, sampled } from "../../../tiers.ts";
import { cutPower } from "../support/faults.ts";
import { SwapNode } from "./swap-node.ts";

const SYSTEMS = sampled(
  [
    ["0.18", "trixie"],
    ["0.14", "bookworm"],
  ],
  (_, index) => index === 0,
);
const CALLERS = ["restore", "rollback"] as const;
/** Each call costs a key derivation. A restore makes only the last one while the services are stopped. */
const RESTIC_CALLS = { restore: ["dump", "restore", "snapshots", "backup", "backup"], rollback: ["backup", "restore"] };

const DAMAGES = Object.entries({
  missing: 'rm "$pack"',
  corrupt: 'dd if=/dev/zero of="$pack" bs=1 count=20 seek=20 conv=notrunc status=none',
});

/** Gives a file a pack of its own. */
const saveAlone = (file: string): string =>
  `backup restic backup -q $site/${file} >/dev/null; pack=$(pack_of $site/${file})`;

/** The storage has room for one copy of its files. */
const SMALL_DISK = "mount -t tmpfs -o size=6M small $site";
/** The same on a disk that survives a power cut. */
const FILL_DISK = "sync -f /data; fallocate -l $(($(df -B1 --output=avail /data | tail -n 1) - 2000000)) /data/filler";

const DISKS = [
  ["ample", ":"],
  ["full", SMALL_DISK],
];

/** Appends to one file and creates another, whenever the script calls a program. */
const HOST_WRITER = `if [ -w /run ]; then
  id=$(cat /proc/sys/kernel/random/uuid)
  echo $id >/data/site/late-$id && echo $id >>/run/written
  echo log-$id >>/data/site/late-log && echo log-$id >>/run/written
fi`;

describe.each(SYSTEMS)("with restic %s", (version, suite) => {
  let site: SwapNode;

  beforeAll(async () => {
    site = await SwapNode.start(`swap-${suite}`, suite);
    expect(await site.sh("restic version")).toContain(`restic ${version}.`);
  });
  afterAll(() => site?.fleet.stop());

  const listAside = (): Promise<string> => site.sh("find /data -path '*/old/*' -type f");

  describe.each(CALLERS)("a %s", (caller) => {
    it("brings back odd names, links, types and modes, and the timer retires what it has replaced", async () => {
      await site.arrange(caller);
      const staying = "stat -c %i $site $site/conf/declared";
      const inodes = await site.sh(staying);

      await site.expectRestored();
      const calls = (await site.calls()).map((call) => /^restic (?!version)(\w+)/.exec(call)?.[1]).filter(Boolean);
      if (version === "0.18") expect(calls).toEqual(RESTIC_CALLS[caller]);
      expect(await site.sh(staying)).toBe(inodes);
      expect(await listAside()).toContain("/old/data/site/added/x");
      expect((await listAside()).includes("untouched")).toBe(caller === "restore");

      await site.sh("backup scheduled");
      expect(await site.sh("ls /data")).not.toContain("pgsql");
      await site.expectNothingLost();
    });

    it("keeps the mounts in the storage, and restores their content", async () => {
      await site.arrange(caller, {
        empty: "mount -t tmpfs outer $site; mkdir -p $site/uploads/deep; mount -t tmpfs inner $site/uploads/deep",
        filled: "unique single /root/single; mount --bind /root/single single",
        changed: "unique uploads/deep/x single",
      });
      await site.expectRestored();
      expect(await site.sh("findmnt -no TARGET inner")).toBe("/data/site/uploads/deep");
      expect(await site.sh("backup save $name && backup restic ls latest")).not.toContain("pgsql");
    });

    describe.each(DISKS)("on a disk that is %s", (_disk, empty) => {
      it.each(DAMAGES)("changes nothing if a pack that it needs is %s, and can be given up", async (_, damage) => {
        await site.arrange(caller, { empty, filled: saveAlone("removed"), changed: damage });
        const before = await site.sh("describe");

        const { stderr } = await site.restore();
        expect(await site.sh("describe")).toBe(before);
        expect(stderr).toContain("missing or corrupt");
        expect(await site.sh("backup accept $name && find /data -name stage")).toBe("");
      });

      it("loses no write of a program on the host", async () => {
        await site.arrange(caller, { empty, filled: "rm -f /run/written; touch late-log", changed: "unique late-log" });
        const { stderr } = await site.restore(HOST_WRITER);
        expect(stderr).toBe("");

        const lost = `for snapshot in /repos/n1/snapshots/*; do backup restic dump --no-lock \${snapshot##*/} /; done | tr '\\0' '\\n' | grep -aE '^[-0-9a-z]{36,40}$' >/run/kept
find /data -name 'late-*' -exec cat {} + >>/run/kept; grep -cvxFf /run/kept /run/written; wc -l </run/written`;
        expect(await site.sh(lost)).toMatch(/^0\n\d\d+$/);
      });
    });

    it("makes room on a full disk, and says so", async () => {
      await site.arrange(caller, { empty: SMALL_DISK });
      await site.expectRestored();
      expect(await site.sh("cat $own/swapped")).toContain("made-room");
    });

    it.each(DAMAGES)("makes no room if a pack of the present data is %s", async (_, damage) => {
      await site.arrange(caller, { empty: SMALL_DISK, changed: `${saveAlone("added/x")}; ${damage}` });
      const before = await site.sh("describe");

      const { stderr } = await site.restore();
      expect(await site.sh("describe")).toBe(before);
      expect(stderr).toContain("cannot be read back");
    });

    it("changes nothing if even one copy does not fit", async () => {
      await site.arrange(caller, { empty: SMALL_DISK, changed: "rm database; mount -o remount,size=2M $site" });
      const before = await site.sh("describe");

      expect((await site.restore()).stderr).toMatch(/the disk lacks \d MB/);
      expect(await site.sh("describe")).toBe(before);
    });

    it("fetches again if someone has deleted the stage of an interrupted swap", async () => {
      await site.arrange(caller);
      await site.restore('case $call in "mv --backup"*/stage/*) kill -9 -$RESTORING ;; esac');
      expect((await site.exec("backup accept $name")).stderr).toContain("half a restore");

      await site.sh("rm -r /data/pgsql*/*/stage");
      await site.expectRestored();
    });

    it.each(sampled(DISKS, (_, index) => index === 0))(
      "is finished after a kill at each step, on a disk that is %s",
      async (_disk, empty) => {
        await site.arrange(caller, { empty });
        await site.expectRestored();
        const calls = [...(await site.calls()).entries()];

        for (const [index, call] of sampled(calls, ([, text], at) => text.startsWith("mv --backup") && at % 3 === 0)) {
          await site.arrange(caller, { empty });
          const killed = await site.restore(`[ $(wc -l </run/calls) != ${index + 1} ] || kill -9 -$RESTORING 0`);
          expect(killed.code, call).not.toBe(0);
          await site.expectNothingLost(call);
          await site.expectRestored(call);
        }
      },
      3_600_000,
    );

    const phases = Object.entries({
      "moving in": ['"mv --backup"*/stage/*conf/*', ":"],
      saving: ["mv*/replaced", ":"],
      staging: ["mv*/staged", ":"],
      "staging after room was made": ["mv*/staged", FILL_DISK],
      "moving aside": ['"mv --backup"*/old/*conf/*', ":"],
      recording: ["mv*/restored", ":"],
    });

    it.each(sampled(phases, (_, index) => index === 0))(
      "is finished after a power cut while %s",
      async (_, [call, changed]) => {
        await site.arrange(caller, { changed });
        expect((await site.restore(`case $call in ${call}) kill -9 -$RESTORING ;; esac`)).code).not.toBe(0);
        await cutPower(site.node);

        await site.expectNothingLost();
        await site.expectRestored();
        const restored = await site.sh("describe");
        await cutPower(site.node);
        expect(await site.sh("describe")).toBe(restored);
        await site.expectNothingLost();
      },
    );
  });

  it.each(DAMAGES)(
    "a rollback needs no file that the release has left alone, even if its pack is %s",
    async (_, damage) => {
      await site.arrange("rollback", { filled: `${saveAlone("uploads/deep/x")}; ${damage}` });
      await site.expectRestored();
    },
  );

  it("a rollback of more than 1,000 changes fetches their directory, and nothing beside it", async () => {
    await site.arrange("rollback", {
      filled: `mkdir many; (cd many; seq 1100 | xargs touch); ${saveAlone("uploads/deep/x")}; rm $pack`,
      changed: "chmod 600 many/???*",
    });
    await site.expectRestored();
  });

  it.each(DAMAGES)("replaced files stay while their pack is %s", async (_, damage) => {
    await site.arrange("restore", { changed: `${saveAlone("added/x")}; ${damage}` });
    await site.expectRestored();

    expect((await site.exec("backup scheduled")).stderr).toMatch(/replaced files stay.*missing or corrupt/);
    expect(await listAside()).toContain("added/x");
  });

  it("a rollback keeps a file that a program has open, and it is retired once that has ended", async () => {
    const upload = "systemd-run -qu upload -p Type=exec -p StandardOutput=append:$site/added/x sleep 600";
    await site.arrange("rollback", { changed: upload });
    await site.expectRestored();

    expect((await site.exec("backup scheduled")).stderr).toContain("a program still writes to them");
    await site.sh("systemctl stop upload; backup scheduled");
    expect(await listAside()).toBe("");
  });

  it("files that an earlier restore has set aside are retired before room is made", async () => {
    await site.arrange("restore", { empty: "mount -t tmpfs -o size=12M small $site" });
    await site.sh("cp $own/request /root/request");
    await site.expectRestored();

    await site.sh("cp /root/request $own/request; rm $own/replaced");
    await site.expectRestored();
    expect(await site.sh("cat $own/swapped")).toMatch(/^aside \S+$/);
  });

  it.each(isDeep ? ["restoring", "streaming"] : ["streaming"])(
    "no release begins after a drill has found damage, until a drill by %s has passed",
    async (way) => {
      await site.sh(`set -e; reset; fill; ${saveAlone("removed")}; backup save $name; rm $pack`);
      expect((await site.exec("backup drill $name")).stderr).toContain("missing or corrupt");
      expect((await site.exec("backup begin-release $name ''")).stderr).toContain("has not begun");

      const lack = "fallocate -l $(($(df -B1 --output=avail / | tail -n 1) - 150000000)) /filler";
      if (way === "streaming") await site.sh(lack);
      expect((await site.exec("backup drill $name")).stderr).toContain("missing or corrupt");
      await site.sh(
        "backup restic rebuild-index && backup save $name && backup drill $name && backup begin-release $name ''",
      );
    },
  );

  it("a drill that fails for another reason keeps no release from beginning", async () => {
    await site.sh("set -e; reset; fill; backup save $name; mv /repos/n1 /repos/away");
    expect((await site.exec("backup drill $name")).code).toBe(1);
    await site.sh("mv /repos/away /repos/n1; backup begin-release $name ''");
  });

  it("files go to a declared account with a new number, and the result names an undeclared one", async () => {
    await site.arrange("restore", {
      filled: "useradd -N -u 3001 files; useradd -N -u 3002 guest; chown files . removed; chown guest mode",
      changed: "usermod -u 3003 guest; usermod -u 3002 files; echo account files >>$own/request",
    });
    expect((await site.restore()).stderr).toBe("");
    expect(await site.sh("cd $site; stat -c %u . removed mode | xargs")).toBe("3002 3002 3002");
    expect(await site.sh("grep renumbered $own/swapped")).toBe("renumbered user guest 3002");
  });

  it("with an imitated SELinux, restic leaves the labels alone, and the directory gets those of the policy", async () => {
    await site.arrange("restore");
    await site.sh(`cd /usr/local/sbin; ln -s /bin/true selinuxenabled
printf '#!/bin/sh\\necho "restorecon $*" >&7\\n' >restorecon; chmod +x restorecon`);
    await site.expectRestored();
    await site.sh("rm /usr/local/sbin/selinuxenabled");

    const calls = await site.calls();
    expect(calls).toContain("restorecon -R -- /data/site");
    expect(calls.some((call) => call.includes("--exclude-xattr security.selinux"))).toBe(version === "0.18");
  });
});
