import { createHash } from "node:crypto";
import { afterAll, beforeAll, expect, it } from "vitest";
import portableTools from "../../../src/shell/portable-tools.sh";
import { ParcelFleet } from "./parcel-fleet.ts";

/** Leaves nothing on rollcall's PATH but BusyBox, sudo and su. Debian's BusyBox has no flock. */
const ONLY_BUSYBOX = `cd /usr/bin
busybox mkdir /opt/hidden && busybox cp openssl /opt/hidden/
busybox rm -f $(busybox ls -d /usr/bin/* /usr/sbin/* | busybox grep -vE '/(busybox|sudo|su|sshd|bash|nft)$')
busybox --install -s /usr/bin`;

/**
 * Simulates macOS, which has no /proc/sys and none of these Linux programs. The shell is bash, so no BusyBox applet
 * stands in for them.
 */
const LIKE_MACOS = `${ONLY_BUSYBOX}
busybox rm timeout setsid sha256sum stat setpriv /etc/machine-id
busybox ln -sf bash sh
busybox cp /opt/hidden/openssl .
busybox mount -t tmpfs none /proc/sys`;

let fleet: ParcelFleet;
const both = (text: string) => [text, text];

beforeAll(async () => {
  fleet = await ParcelFleet.start("portable", 2, undefined, undefined, true);
  for (const [index, script] of [ONLY_BUSYBOX, LIKE_MACOS].entries())
    expect(await fleet.nodes[index].exec(`set -e\n${script}`)).toMatchObject({ code: 0 });
  expect(
    await fleet.everywhere("command -v flock; command -v systemctl; command -v runuser; echo old >/etc/setting"),
  ).toEqual(both(""));
  const { repository } = fleet;
  repository.write({
    "roster/nodes/n2.yaml": `${repository.read("roster/nodes/n2.yaml")}os: macos\n`,
    "roster/fleet.yaml": repository
      .read("roster/fleet.yaml")
      .replace("user: ops", "user: ops, step_timeout: 12s, confirm_wait: 3s"),
  });
});
afterAll(() => fleet?.stop());

const RESTORED = {
  backup: ["/etc/setting"],
  rollback: 'cp -p "$STATE/before/etc/setting" /etc/setting',
  verify: "grep -q new /etc/setting",
  risk: "safe",
};

it("the portable flock admits one holder, is released when it dies, and survives rapid handovers", async () => {
  const script = `rc_state=$(mktemp -d); rc_stack=$rc_state/stack; mkdir "$rc_stack"
${portableTools}
(flock -n 9 && : >"$rc_state/taken" && exec sleep 60) &
holder=$!
until [ -e "$rc_state/taken" ]; do sleep 1; done
flock -n 9 || echo refused
kill -9 "$holder"
timeout 10 flock 9 && echo taken
for round in $(seq 40); do flock -n 8; flock -u 8; flock -n 7; flock -u 7; done
echo survived`;
  expect(await fleet.everywhere(script)).toEqual(both("refused\ntaken\nsurvived\n"));
});

it("on BusyBox and macOS-like nodes, parcels upload payloads, run as another user and verify", async () => {
  const payload = { "a dir/binary": "\0one", large: "x".repeat(300_000) };
  const sha256 = createHash("sha256").update(Object.values(payload).join("")).digest("hex");
  fleet.merge("copy", {
    payload,
    apply: 'cat "a dir/binary" large >/etc/copied',
    verify: { check_file: { path: "/etc/copied", sha256 } },
  });
  fleet.merge("as-user", {
    run_as: "deploy",
    payload: { name: "deploy\n" },
    apply: 'id -un >"$HOME/name"',
    verify: "cmp name /home/deploy/name",
  });
  const run = await fleet.run("reconcile");
  expect(await fleet.everywhere("wc -c </etc/copied; cat /home/deploy/name"), run.text).toEqual(
    both("300004\ndeploy\n"),
  );
  expect([run.code, (await fleet.run("audit")).code, (await fleet.run("board")).code]).toEqual([0, 0, 0]);
});

it("on BusyBox and macOS-like nodes, a timed-out step is killed with its children and rolled back", async () => {
  fleet.merge("slow", {
    ...RESTORED,
    on_failure: "rollback",
    apply: "echo half >/etc/setting && sleep 77 && echo new >/etc/setting",
  });
  expect(await fleet.run("reconcile")).toMatchObject({ code: 1, text: expect.stringContaining("step-timeout") });
  expect(await fleet.everywhere("cat /etc/setting; ps | grep '[s]leep 77'")).toEqual(both("old\n"));
});

it("BusyBox and macOS-like nodes roll back automatically when a change locks rollcall out", async () => {
  fleet.merge("lock-out", {
    ...RESTORED,
    confirm: "true",
    apply: "touch /etc/tried && echo new >/etc/setting && chmod u-s /usr/bin/sudo",
    rollback: `${RESTORED.rollback} && chmod u+s /usr/bin/sudo`,
  });
  await fleet.run("reconcile");
  const state = () => fleet.everywhere("ls /etc/tried; cat /etc/setting; find /var/lib/rollcall -name '*.held*'");
  await expect.poll(state, { timeout: 60_000 }).toEqual(both("/etc/tried\nold\n"));
});
