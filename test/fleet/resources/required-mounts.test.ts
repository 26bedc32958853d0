import { afterAll, beforeAll, expect, it } from "vitest";
import mountFunctions from "../../../src/shell/functions/required-mounts.sh";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { RoleFleet } from "../role-fleet.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = new RoleFleet(await ParcelFleet.startOnDisks({ id: "required-mounts", nodes: 1, disk: "xfs" }));
  await host.sh(`set -e; mknod "$(findmnt -no SOURCE /data)" b $(findmnt -no MAJ:MIN /data | tr : ' ')
ln -s "$(findmnt -no SOURCE /data)" /dev/data; ln -s /data /srv/link
mkdir '/srv/a b'; mount -t tmpfs tmpfs '/srv/a b'`);
});
afterAll(() => host?.fleet.stop());

it.each([
  ["/dev/data /data xfs defaults,noatime,x-systemd.device-timeout=9 0 2", ""],
  ["/dev/data /data/ auto ro", ""],
  ["/dev/data /srv/link xfs", ""],
  ["tmpfs /srv/a\\040b tmpfs size=1m", ""],
  ["/dev/gone /srv/x ext4 noatim,nofail", ""],
  ["/dev/gone /srv/x ext4 noauto", ""],
  ["files.example.org:/x /srv/x nfs4 defaults", ""],
  ["/swap none swap sw", ""],
  ["  # /dev/gone /srv/x ext4 defaults", ""],
  ["/dev/gone /srv/x ext4 defaults", "needs /dev/gone for /srv/x, which does not exist (line 2)"],
  ["/dev/data /srv/x xfs defaults,noatim 0 2", "needs /srv/x, which is not mounted (line 2)"],
  ["/srv/missing /srv/x none bind", "needs /srv/x, which is not mounted (line 2)"],
  ["/dev/data /data xfs noatim", "needs /data, which cannot be mounted as xfs with noatim (line 2)"],
  ["/dev/data /data ext4 defaults", "needs /data, which cannot be mounted as ext4 with defaults (line 2)"],
])("the check before a reboot judges the line %s", async (line, expected) => {
  await host.node.exec("cat >/etc/fstab", { stdin: `# A comment.\n${line}\n` });
  const mounts = await host.sh("cat /proc/self/mounts");
  const said = await host.sh(`rc_state=/opt\n${mountFunctions}\nrc_list_broken_mounts`);
  expect(said.replace(/^\/etc\/fstab |;.*/g, "")).toBe(expected);
  expect(await host.sh(": >/etc/fstab; cat /proc/self/mounts")).toBe(mounts);
});

it("a declared line that would stop the boot is refused, and one from elsewhere keeps the node from being rebooted", async () => {
  const line = "/dev/data /srv/x xfs noatim 0 2";
  await host.applies([{ type: "file", path: "/etc/first", content: "" }]);
  await host.sh(`echo '${line}' >/etc/fstab`);
  const { bootId } = host.node;
  const { code, text } = await host.rollcall("reboot", "n1");
  expect(text).toContain("/etc/fstab needs /srv/x, which is not mounted (line 1)");
  expect([code, host.node.bootId]).toEqual([1, bootId]);

  host.merge([{ type: "line", path: "/etc/fstab", line }]);
  const refusal = expect.stringContaining("if /srv/x cannot be mounted, the node's next boot stops");
  expect(await host.rollcall("validate")).toMatchObject({ code: 1, text: refusal });
  host.merge([{ type: "line", path: "/etc/fstab", line: line.replace("noatim", "noatim,nofail") }]);
  expect((await host.rollcall("validate")).text).not.toContain("/srv/x");
});
