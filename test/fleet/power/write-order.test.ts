import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isDeep, sampled } from "../../tiers.ts";
import { installedVersions, withRepository } from "../parcels/apt-repository.ts";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { CONTRACT_PACKAGES } from "../resources/catalogue-contract.ts";
import { FAILING, RoleFleet } from "../role-fleet.ts";
import { expectFilesToSurvive, FILE_SYSTEMS, powerCycle, prepare, SETTINGS } from "./power-cuts.ts";

const key = (name: string) =>
  `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTIz ${name}`;

/** Shell that waits for the power cut, unless the node has booted since the test armed it. */
const HOLD = "[ ! -e /run/armed ] || { touch /run/held; sleep 999; }";

/** Mounts a FUSE file system whose server never reads a request. */
const HUNG_MOUNT = `mkdir /mnt/hung; exec 7<>/dev/fuse
mount -i -t fuse.sshfs -o fd=7,rootmode=40000,user_id=0,group_id=0,allow_other server:/ /mnt/hung
setsid -f sleep 9999 </dev/null >/dev/null 2>&1`;

const ORIGIN = `git init -q /srv/origin; cd /srv/origin
for n in 1 2; do echo $n >version; echo $n >file-$n; git add .; git -c user.name=t -c user.email=t@example.org commit -qm $n; git rev-parse HEAD; done`;

describe.each(sampled(FILE_SYSTEMS, (disk) => disk === "ext4"))("on %s", (disk) => {
  let host: RoleFleet;
  let commits: readonly string[];

  beforeAll(async () => {
    const options = { id: `write-order-${disk}`, nodes: 1, disk, extraPackages: CONTRACT_PACKAGES };
    host = new RoleFleet(await ParcelFleet.startOnDisks(options));
    host.fleet.repository.write({ "roster/fleet.yaml": SETTINGS });
    commits = (await prepare(host.node, ORIGIN)).split("\n");
    await host.applies([]);
  });
  afterAll(() => host?.fleet.stop());

  /** Starts a run, and cuts the power at its HOLD, just after the journals were written. */
  async function cutAtHold(): Promise<void> {
    await host.sh("touch /run/armed");
    const running = host.fleet.repository.start("/dev/null", "reconcile");
    await host.sh("until [ -e /run/held ]; do sleep 0.1; done");
    running.process.kill("SIGKILL");
    await running.ended;
    await powerCycle(host.node, { afterCommit: true });
  }

  it("the test node loses what nobody flushed", async () => {
    await host.sh("echo lost >/srv/unflushed; echo lost >/data/unflushed");
    await powerCycle(host.node, { afterCommit: true });
    expect(await host.sh("stat -c %s /srv/unflushed /data/unflushed | xargs")).toBe("0 0");
  });

  it("a revoked key stays revoked after a cut directly after its confirmation", async () => {
    await host.applies([{ type: "user", name: "ana", authorized_keys: [key("old")] }]);
    await prepare(host.node);
    await host.applies([{ type: "user", name: "ana", authorized_keys: [key("new").replace("MTIz", "NDU2")] }]);
    await powerCycle(host.node);
    expect(await host.sh("grep -o '[a-z]*$' /home/ana/.ssh/authorized_keys | tail -n 1")).toBe("new");
  });

  it("what commands, packages and checkouts wrote on either disk survives a cut directly after the result", async () => {
    await host.applies([
      { type: "file", id: "conf", path: "/etc/f.conf", content: "one\n" },
      { type: "package", name: "demo-conf" },
      { type: "git", repo: "/srv/origin", path: "/data/app", commit: commits[0] },
      { type: "command", run: "echo secret >/data/key", creates: "/data/key" },
      { type: "command", run: "base64 /etc/f.conf >/etc/f.out", run_on: ["conf"] },
    ]);
    await expectFilesToSurvive(host.node);
    expect(await host.sh("cat /data/app/version /data/key /etc/f.out | xargs")).toBe("1 secret b25lCg==");
    expect(await host.rollcall("audit")).toMatchObject({ code: 0 });
  });

  it("a parcel's rollback restores the real content after a cut during its apply", async () => {
    await prepare(host.node, "mkdir /data/api; echo 'workers = 10' >/data/api/api.conf");
    host.fleet.merge("workers", {
      apply: `sed -i 's/= 10/= 30/' /data/api/api.conf; ${HOLD}; cp /srv/migration /srv/migrated`,
      verify: "test -e /srv/migrated",
      backup: ["/data/api/api.conf"],
      rollback: 'cp -p "$STATE/before/data/api/api.conf" /data/api/api.conf',
      on_failure: "rollback",
    });
    await cutAtHold();
    expect((await host.rollcall("reconcile")).text).toContain("was rolled back");
    await powerCycle(host.node);
    expect(await host.sh("cat /data/api/api.conf")).toBe("workers = 10");
    await prepare(host.node, "touch /srv/migration");
    await host.rollcall("rollout", "retry", "parcel:workers");
    expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
  });

  it.each([
    ["one file", ["a"], { validate: "test -f %s" }],
    ["a batch of files", ["b", "c", "d"], {}],
  ])("no staging directory stays after a cut while %s was written", async (_, names, more) => {
    const chmod = `case "$*" in *.rollcall.*) ${HOLD} ;; esac; exec /bin/chmod "$@"`;
    await prepare(host.node, `printf '#!/bin/sh\\n%s\\n' '${chmod}' | install /dev/stdin /usr/local/bin/chmod`);
    host.merge(names.map((name) => ({ type: "file", path: `/etc/staged-${name}`, content: name, ...more })));
    await cutAtHold();
    await prepare(host.node, "rm /usr/local/bin/chmod");
    const find = "find /etc -name '.rollcall.*'";
    expect(await host.sh(find)).not.toBe("");
    expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
    expect(await host.sh(find)).toBe("");
  });

  it("a command runs again if a cut has left its file empty", async () => {
    host.merge([{ type: "command", run: `echo secret >/data/second-key; ${HOLD}`, creates: "/data/second-key" }]);
    await cutAtHold();
    expect(await host.sh("stat -c %s /data/second-key")).toBe("0");
    const { code, text } = await host.rollcall("reconcile");
    expect([code, await host.sh("cat /data/second-key")], text).toEqual([0, "secret"]);
    await host.sh(": >/data/second-key");
    expect(await host.rollcall("audit")).toMatchObject({ code: 0 });
  });

  it("a checkout that a cut interrupted is completed by the next run", async () => {
    const filter = `git config --system filter.hold.smudge 'cat; ${HOLD}'; echo 'version filter=hold' >/etc/gitattributes`;
    await prepare(host.node, filter);
    for (const [index, commit] of commits.entries()) {
      host.merge([{ type: "git", repo: "/srv/origin", path: "/data/held", commit }]);
      await cutAtHold();
      const { code, text } = await host.rollcall("reconcile");
      expect(code, text).toBe(0);
      const seen = await host.sh(`cd /data/held; git status --porcelain; cat version file-${index + 1} | xargs`);
      expect(seen).toBe(`${index + 1} ${index + 1}`);
    }
  });

  it("a checkout whose .git is unreadable is named, and the advice repairs it", async () => {
    const checkout = [{ type: "git", repo: "/srv/origin", path: "/data/broken", commit: commits[0] }];
    await host.applies(checkout);
    await host.sh("cd /data/broken; truncate -s 0 version .git/index");
    const { text } = await host.rollcall("apply", "n1");
    expect(text).toMatch(/checkout-damaged: git cannot read \/data\/broken\/.git .* move \/data\/broken away/);
    await host.sh("mv /data/broken /data/broken.old");
    expect(await host.rollcall("apply", "n1")).toMatchObject({ code: 0 });
    expect(await host.sh("cat /data/broken/version")).toBe("1");
  });

  it("a removed tree that a rollback brought back to another disk survives a cut", async () => {
    await prepare(host.node, "mkdir -p /data/tree/below; echo kept >/data/tree/below/file");
    await host.fails([{ type: "directory", path: "/data/tree", state: "absent", purge: true }, FAILING], "rolled back");
    await powerCycle(host.node);
    expect(await host.sh("cat /data/tree/below/file")).toBe("kept");
  });

  it("a change is not applied while a disk fails to flush, and the next run flushes it", async () => {
    await expectNoResultWhile("exit 1", "/data could not be written to disk");
  });

  /** Publishes a package whose script generates /etc/NAME.key unless `isSkipped` holds, and then runs `rest`. */
  async function releaseGenerator(name: string, { isSkipped = `[ -e /etc/${name}.key ]`, rest = "", control = "" }) {
    const stdin = `#!/bin/sh\n${isSkipped} || echo generated >/etc/${name}.key\n${rest}\n`;
    await host.node.exec("cat >/tmp/postinst", { stdin });
    await withRepository(
      host.node,
      `release main ${name} 1 '${control}' 'cat /tmp/postinst >DEBIAN/postinst'; use_suites main`,
    );
    await prepare(host.node);
  }

  it("keys that packages generated just before a cut are generated again, and other empty files stay", async () => {
    await host.sh("touch /etc/older-flag");
    await releaseGenerator("finished", { rest: "touch /etc/finished.flag" });
    await releaseGenerator("halfway", { rest: HOLD, control: "Depends: finished" });
    host.merge([{ type: "package", name: "halfway" }]);
    await cutAtHold();
    expect(await host.sh("stat -c %s /etc/finished.key /etc/halfway.key | xargs")).toBe("0 0");
    const { code, text } = await host.rollcall("reconcile");
    expect(code, text).toBe(0);
    await powerCycle(host.node);
    expect(await host.sh("cd /etc; cat finished.key halfway.key finished.flag older-flag")).toBe(
      "generated\ngenerated",
    );
  });

  if (isDeep)
    it("an emptied file that its package does not generate again is named, although dpkg had finished", async () => {
      await host.sh(`echo 'DPkg::Post-Invoke { "${HOLD}"; };' >/etc/apt/apt.conf.d/hold`);
      await releaseGenerator("once", { isSkipped: '[ -n "$2" ]' });
      host.merge([{ type: "package", name: "once" }]);
      await cutAtHold();
      expect(await installedVersions(host.node, "once")).toBe("once=1");
      const { code, text } = await host.rollcall("reconcile");
      expect([code, text]).toEqual([1, expect.stringContaining("left these files empty: /etc/once.key; restore")]);
      expect(await host.sh("stat -c %s /etc/once.key; echo restored >/etc/once.key")).toBe("0");
      await host.rollcall("rollout", "retry", "role:host");
      expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
    });

  if (isDeep)
    it("package lists that a cut has left empty do not block the next installation", async () => {
      await host.sh(`echo 'APT::Update::Post-Invoke { "${HOLD}"; };' >/etc/apt/apt.conf.d/hold`);
      await releaseGenerator("listed", {});
      host.merge([{ type: "package", name: "listed" }]);
      await cutAtHold();
      const { code, text } = await host.rollcall("reconcile");
      expect([code, await installedVersions(host.node, "listed")], text).toEqual([0, "listed=1"]);
    });

  if (isDeep && disk === "ext4")
    it("a network mount that never answers blocks no change, patch or audit", async () => {
      await releaseGenerator("beside", {});
      await host.sh(HUNG_MOUNT);
      expect((await host.node.exec("timeout -s KILL 2 df /mnt/hung; echo $?")).stdout).toBe("137\n");
      await host.applies([
        { type: "package", name: "beside" },
        { type: "user", name: "bea", authorized_keys: [key("bea")] },
        { type: "command", run: "echo written >/data/beside", creates: "/data/beside" },
      ]);
      await withRepository(host.node, "release main beside 2");
      host.fleet.merge("updates", { kind: "patch", updates: "all" });
      for (const command of ["reconcile", "audit"]) expect(await host.rollcall(command)).toMatchObject({ code: 0 });
      await powerCycle(host.node);
      expect(await host.sh("cat /data/beside /etc/beside.conf")).toBe("written\n2");
    });

  if (isDeep && disk === "ext4")
    it("a flush that never ends and ignores signals does not block the visit", async () => {
      host.fleet.repository.write({
        "roster/fleet.yaml": host.fleet.repository.read("roster/fleet.yaml").replace("ops,", "ops, step_timeout: 20s,"),
      });
      await expectNoResultWhile("trap '' TERM; sleep 999", "/data was still being written to disk after 60 seconds");
    });

  async function expectNoResultWhile(fault: string, cause: string): Promise<void> {
    const name = `writer-${fault.length}`;
    await prepare(
      host.node,
      `printf '[Service]\\nType=oneshot\\nRemainAfterExit=yes\\nExecStart=/bin/cp /etc/hostname /data/${name}\\n' >/etc/systemd/system/${name}.service
systemctl daemon-reload
cat >/usr/local/sbin/sync <<'END'
#!/bin/sh
case "$*" in */data) ${fault} ;; esac
exec /usr/bin/sync "$@"
END
chmod 755 /usr/local/sbin/sync`,
    );
    await host.fails([{ type: "systemd_unit", name: `${name}.service`, state: "started" }], cause);
    const again = await host.rollcall("reconcile");
    expect(again).toMatchObject({ code: 1, text: expect.stringContaining(cause) });
    await host.sh("rm /usr/local/sbin/sync");
    expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
    await powerCycle(host.node);
    expect(await host.sh(`cat /data/${name}`)).toBe("n1");
  }
});
