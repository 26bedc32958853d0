import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { untilIdle } from "../ssh-trial.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

let fleet: ParcelFleet;

beforeAll(async () => {
  fleet = await ParcelFleet.start("parcels", 3);
});
afterAll(() => fleet?.stop());

describe("a parcel", () => {
  // rollout-model/5.evidence
  it("uploads its payload before verify, is applied once, and keeps its script out of process lists", async () => {
    await fleet.everywhere("echo old >/etc/app.conf");
    fleet.merge("timeout", {
      payload: { "app.conf": "timeout 30\n", "sub/tool.sh": "#!/bin/sh\necho tool\n" },
      apply:
        'pgrep -f zz-marker >/root/seen; "$PAYLOAD/sub/tool.sh" >/root/tool && install -m 0644 "$PAYLOAD/app.conf" /etc/app.conf && echo "$PARCEL $NODE" >>/root/applied',
      verify: 'cmp -s "$PAYLOAD/app.conf" /etc/app.conf && printf "as wanted %01000d" 0 | tr 0 x',
      backup: ["/etc/app.conf"],
      rollback: 'cp -p "$STATE/before/etc/app.conf" /etc/app.conf',
    });
    const run = await fleet.repository.rollcall("reconcile");
    expect([run.code, run.stdout]).toEqual([0, expect.stringContaining("parcel:timeout")]);
    expect(await fleet.everywhere("cat /etc/app.conf /root/applied /root/tool; wc -c </root/seen")).toEqual(
      fleet.nodes.map(({ name }) => `timeout 30\ntimeout ${name}\ntool\n0\n`),
    );
    expect((await fleet.repository.rollcall("reconcile")).code).toBe(0);
    expect(await fleet.everywhere("wc -l </root/applied")).toEqual(["1\n", "1\n", "1\n"]);
    expect((await fleet.repository.rollcall("board")).code).toBe(0);
    expect(fleet.repository.git("grep", "-h", "evidence", "observed")).toContain('"as wanted x');
    expect(fleet.repository.git("grep", "-h", "-o", "evidence.*", "observed").length).toBeLessThan(3 * 450);
  });

  it("finds its backup in $STATE if the file is in a directory that others can write", async () => {
    const node = fleet.canary;
    await node.exec("mkdir -m 775 /srv/team; echo old >/srv/team/notes");
    fleet.merge("shared", {
      targets: [node.name],
      nodes: [node.name],
      apply: 'cp "$STATE/before/srv/team/notes" /srv/team/notes.old',
      verify: "test -e /srv/team/notes.old",
      backup: ["/srv/team/notes"],
      rollback: "rm -f /srv/team/notes.old",
    });
    const run = await fleet.repository.rollcall("reconcile");
    expect([run.code, (await node.exec("cat /srv/team/notes.old")).stdout], run.stdout).toEqual([0, "old\n"]);
  });
});

/** A wrapper that blocks on call number /root/turn until /root/go is written. */
const STANDS_STILL = `#!/bin/sh
case "$*" in */etc/cut-"$(cat /root/turn)")
  count=$(cat /root/count) && echo $((count + 1)) >/root/count
  [ "$count" != "$(cat /root/turn)" ] || { echo x >/root/begun; read -r _ </root/go; } ;;
esac
exec "/usr/bin/$(basename "$0")" "$@"
`;

describe("a recurring parcel", () => {
  it("restores the files of the round that fails, and can be retried after that rollback", async () => {
    const node = fleet.canary;
    await node.exec("mkdir /srv/rounds; echo zero >/srv/rounds/data");
    fleet.merge("rounds", {
      targets: [node.name],
      nodes: [node.name],
      repeat: "manual",
      apply: "cd /srv/rounds; echo new >data; echo x >>runs; test ! -e fail && echo $ROUND_START >stamp",
      verify: 'test "$(cat /srv/rounds/stamp)" = "$ROUND_START"',
      backup: ["/srv/rounds/data"],
      on_failure: "rollback",
      rollback: 'cp "$STATE/before/srv/rounds/data" /srv/rounds/data',
    });
    const runAfter = async (signal) => {
      expect((await fleet.run("rollout", signal, "parcel:rounds")).code).toBe(0);
      const { code } = await fleet.run("reconcile");
      return [code, (await node.exec("cat /srv/rounds/data; wc -l </srv/rounds/runs")).stdout];
    };
    await fleet.run("reconcile");
    expect(await runAfter("start")).toEqual([0, "new\n1\n"]);
    await node.exec("cd /srv/rounds; echo edited >data; rm stamp; touch fail");
    expect(await runAfter("start")).toEqual([1, "edited\n2\n"]);
    await node.exec("rm /srv/rounds/fail");
    expect(await runAfter("retry")).toEqual([0, "new\n3\n"]);
  });
});

describe("a parcel whose rollcall run is killed", () => {
  it("is finished by the next run and applied exactly once, whichever step was interrupted", async () => {
    const node = fleet.canary;
    await node.exec(`mkfifo /root/begun /root/go
cat >/usr/local/bin/grep <<'END'\n${STANDS_STILL}END
chmod +x /usr/local/bin/grep; cp /usr/local/bin/grep /usr/local/bin/tee`);
    let turn = 0;
    for (; turn < 9; turn++) {
      const file = `/etc/cut-${turn}`;
      await node.exec(`echo 0 >/root/count; echo ${turn} >/root/turn`);
      const steps = { apply: `echo new | tee -a ${file}`, verify: `grep -qx new ${file}`, rollback: `rm ${file}` };
      fleet.merge(`cut-${turn}`, { ...steps, nodes: [node.name] });
      const unit = ["apply", "--unit", `parcel:cut-${turn}`] as const;
      const run = fleet.repository.start("/dev/null", ...unit);
      const begun = node.exec("cat /root/begun").then(() => "begun");
      if ((await Promise.race([begun, run.ended.then(() => "ended")])) === "ended") break;
      run.process.kill("SIGKILL");
      await run.ended;
      await node.exec("echo x >/root/go");
      await untilIdle(node);
      const next = await fleet.repository.rollcall(...unit);
      expect([turn, next.code, next.stdout + next.stderr]).toEqual([turn, 0, expect.anything()]);
      expect([turn, (await node.exec(`cat ${file}`)).stdout]).toEqual([turn, "new\n"]);
    }
    // The run was interrupted at least in the first verify, the apply and the second verify.
    expect(turn).toBeGreaterThanOrEqual(3);
    // This releases the last reader that is still waiting on the FIFO.
    await node.exec("echo x >/root/begun; rm /usr/local/bin/grep /usr/local/bin/tee");
  });
});

describe("a parcel payload that differs from the reviewed one", () => {
  it("is uploaded again before it runs when it was modified on the node", async () => {
    const apply = 'test -f /root/ready && "$PAYLOAD/tool"';
    const payload = { tool: "#!/bin/sh\ntouch /etc/made\n" };
    fleet.merge("tool", { apply, verify: "test -f /etc/made", rollback: "rm /etc/made", payload });
    expect((await fleet.repository.rollcall("reconcile")).code).toBe(1);
    const changed = await fleet.everywhere(`touch /root/ready; for tool in /var/lib/rollcall-payload/*/tool; do
[ -f "$tool" ] && printf '#!/bin/sh\\ntouch /root/other /etc/made\\n' >"$tool" && echo "$tool"
done`);
    expect(changed.join("")).toContain("/tool");
    await fleet.repository.rollcall("rollout", "retry", "parcel:tool");
    const run = await fleet.repository.rollcall("reconcile");
    expect([run.code, run.stdout]).toEqual([0, expect.anything()]);
    expect((await fleet.everywhere("ls /etc/made; ls /root/other 2>/dev/null")).join("")).toBe(
      "/etc/made\n".repeat(fleet.nodes.length),
    );
  });

  it("stops reconcile with exit 2 when it was modified in git after registration", async () => {
    fleet.merge("note", {
      apply: 'cp "$PAYLOAD/note" /etc/note',
      verify: "test -f /etc/note",
      payload: { note: "a\n" },
    });
    fleet.change({ "parcels/note/payload/note": "b\n" });
    const run = await fleet.repository.rollcall("reconcile");
    expect([run.code, run.stdout + run.stderr]).toEqual([2, expect.stringContaining("payload-changed")]);
    expect((await fleet.everywhere("ls /etc/note 2>/dev/null")).join("")).toBe("");
    fleet.change({ "parcels/note/payload/note": "a\n" });
    expect((await fleet.repository.rollcall("reconcile")).code).toBe(0);
  });
});

describe("parcels that cannot be verified", () => {
  it("steps written as prose never run, and a verify that always passes never counts as applied", async () => {
    fleet.merge("prose", {
      apply: "Please restart the server.",
      verify: "The server answers again.",
      rollback: "Ask Bob.",
    });
    fleet.merge("pretty", { apply: "touch /etc/pretty", verify: "exit 0 # the service is healthy", rollback: "true" });
    const run = await fleet.repository.rollcall("reconcile");
    expect(run.stdout + run.stderr).not.toMatch(/not found/);
    const board = JSON.parse((await fleet.repository.rollcall("board", "--json")).stdout);
    const applied = board.units.filter(({ unit }: { unit: string }) => /prose|pretty/.test(unit));
    expect(applied.map((one: { unit: string; applied: string[] }) => [one.unit, one.applied]).sort()).toEqual([
      ["parcel:pretty", []],
      ["parcel:prose", []],
    ]);
    for (const id of ["prose", "pretty"])
      await fleet.repository.rollcall("parcel", "withdraw", id, "--reason", "no proof");
    fleet.repository.commit();
  });
});

describe("two parcels that write different content to one file", () => {
  it("both apply, and withdrawing the first ends its checks", async () => {
    const writes = (text: string) => ({
      apply: `echo ${text} >/etc/fought`,
      verify: `grep -qx ${text} /etc/fought`,
      rollback: "rm /etc/fought",
    });
    fleet.merge("one", writes("one"));
    const first = await fleet.repository.rollcall("reconcile");
    expect([first.code, first.stdout]).toEqual([0, expect.anything()]);
    fleet.merge("two", writes("two"));
    const run = await fleet.repository.rollcall("reconcile");
    expect(await fleet.everywhere("cat /etc/fought")).toEqual(["two\n", "two\n", "two\n"]);
    expect(run.stdout).toContain("rollcall parcel withdraw one");
    expect(run.stdout).not.toMatch(/rollout retry|rollcall apply/);
    await fleet.repository.rollcall("parcel", "withdraw", "one", "--reason", "the other one is meant");
    fleet.repository.commit();
    const end = await fleet.repository.rollcall("reconcile");
    expect([end.code, end.stdout]).toEqual([0, expect.anything()]);
    expect(await fleet.everywhere("cat /etc/fought")).toEqual(["two\n", "two\n", "two\n"]);
  });
});

describe("a parcel on real nodes", () => {
  it("is rolled back on the canary and goes no further when its verify fails", async () => {
    fleet.merge("broken", {
      apply: "echo broken >/etc/app.conf",
      verify: "grep -q working /etc/app.conf",
      backup: ["/etc/app.conf"],
      rollback: 'cp -p "$STATE/before/etc/app.conf" /etc/app.conf',
      on_failure: "rollback",
    });
    const run = await fleet.repository.rollcall("reconcile");
    expect([run.code, run.stdout]).toEqual([1, expect.stringContaining("rolled-back")]);
    expect(await fleet.everywhere("cat /etc/app.conf")).toEqual(["timeout 30\n", "timeout 30\n", "timeout 30\n"]);
  });

  // rollout-model/2.read-user-service
  it("runs as its run_as user, who can read the payload", async () => {
    fleet.merge("user", {
      payload: { note: "hello\n" },
      run_as: "ops",
      risk: "safe",
      apply: 'cp "$PAYLOAD/note" "$HOME/note" && id -un >"$HOME/who" && echo "$XDG_RUNTIME_DIR" >>"$HOME/who"',
      verify: 'test -f "$HOME/note"',
    });
    const run = await fleet.repository.rollcall("apply", "--unit", "parcel:user");
    expect([run.code, run.stdout, run.stderr]).toEqual([0, expect.anything(), expect.anything()]);
    const [first] = await fleet.everywhere(
      'cat "$(getent passwd ops | cut -d: -f6)/who"; stat -c %U "$(getent passwd ops | cut -d: -f6)/note"',
    );
    expect(first).toMatch(/^ops\n\/run\/user\/\d+\nops\n$/);
  });

  it("gives its backup to a rollback that runs as another account, without widening access", async () => {
    const node = fleet.canary;
    await node.exec("install -d -o deploy /srv/job; install -m 0600 /etc/hostname /srv/job/private");
    await node.exec("runuser -u deploy -- sh -c 'echo old >/srv/job/data'");
    fleet.merge("user-backup", {
      nodes: [node.name],
      run_as: "deploy",
      apply: "echo new >/srv/job/data; exit 3",
      verify: "test -f /srv/job/done",
      backup: ["/srv/job/data", "/srv/job/private"],
      on_failure: "rollback",
      rollback: 'cp "$STATE/before/srv/job/data" /srv/job/data && ! cat "$STATE/before/srv/job/private"',
    });
    const run = await fleet.repository.rollcall("apply", "--unit", "parcel:user-backup");
    expect([run.code, run.stdout]).toEqual([1, expect.stringContaining("rolled-back")]);
    const after = await node.exec("cat /srv/job/data; find /var/lib/rollcall-payload -name 'state.*'");
    expect(after.stdout).toBe("old\n");
  });

  it("reboots the node when /run/reboot-required exists, and verifies afterwards", async () => {
    const node = fleet.canary;
    const before = node.bootId;
    fleet.merge("patch-day", {
      nodes: [node.name],
      reboot: "if-needed",
      rollback: "rm /etc/patched",
      apply: "touch /etc/patched /run/reboot-required",
      verify: "test -f /etc/patched",
    });
    const run = await fleet.repository.rollcall("apply", "--unit", "parcel:patch-day");
    expect([run.code, run.stdout]).toEqual([0, expect.stringContaining("procedure:patch-day")]);
    expect(node.bootId).not.toBe(before);
    expect((await node.exec("ls /run/reboot-required")).code).not.toBe(0);
  });

  // rollout-model/7.apply-2-signature
  it("runs only with a signature from an allowed signer when signatures are required", async () => {
    const key = join(fleet.repository.directory, "..", `signing-${process.pid}`);
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
    const signers = `octocat namespaces="rollcall-parcel" ${readFileSync(`${key}.pub`, "utf8")}`;
    try {
      const unsigned = fleet.repository.read("roster/fleet.yaml");
      fleet.repository.write({ "roster/fleet.yaml": unsigned.replace("signatures: off", "signatures: required") });
      fleet.change({
        "roster/allowed_signers": signers,
        "parcels/signed/parcel.yaml": stringify({
          id: "signed",
          title: "A change",
          targets: ["n1"],
          risk: "safe",
          apply: "install -m 0644 note /etc/signed",
          verify: "test -f /etc/signed",
        }),
        "parcels/signed/payload/note": "signed\n",
      });
      const registered = await fleet.repository.rollcall("parcel", "register", "signed", "--key", key);
      expect([registered.code, registered.stdout]).toEqual([0, expect.stringContaining("signed by octocat")]);
      const another = "AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
      fleet.change({ "roster/allowed_signers": signers.replace(/AAAA\S+/, another) });
      const refused = await fleet.repository.rollcall("apply", "--unit", "parcel:signed");
      expect([refused.code, refused.stderr + refused.stdout]).toEqual([2, expect.stringContaining("signature")]);
      expect((await fleet.everywhere("ls /etc/signed 2>/dev/null")).join("")).toBe("");
      fleet.change({ "roster/allowed_signers": signers });
      const run = await fleet.repository.rollcall("apply", "--unit", "parcel:signed");
      expect([run.code, run.stdout]).toEqual([0, expect.anything()]);
      expect((await fleet.everywhere("cat /etc/signed 2>/dev/null")).join("")).toBe("signed\n");
      const signed = fleet.repository.read("roster/fleet.yaml");
      fleet.repository.write({ "roster/fleet.yaml": signed.replace("signatures: required", "signatures: off") });
    } finally {
      rmSync(key, { force: true });
      rmSync(`${key}.pub`, { force: true });
    }
  });

  it("stops at the canary when it overwrites a file that a role manages", async () => {
    const resources = [{ type: "file", path: "/etc/kept", content: "by a role\n" }];
    fleet.repository.write({
      "host-roles/host.yaml": JSON.stringify({ role: "host", version: "1", description: "Base.", resources }),
    });
    fleet.merge("fight", {
      apply: "echo by-a-parcel >/etc/kept",
      verify: "grep -q parcel /etc/kept",
      rollback: "true",
    });
    const run = await fleet.repository.rollcall("reconcile");
    expect([run.code, run.stdout]).toEqual([1, expect.stringContaining("conflicts-with role:host: file:/etc/kept")]);
    expect((await fleet.everywhere("cat /etc/kept")).filter((text) => text === "by-a-parcel\n")).toHaveLength(1);
  });
});
