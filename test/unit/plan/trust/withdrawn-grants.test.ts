import { expect, it } from "vitest";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

const key = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)}`;
const SUDO = "/etc/sudoers";
const KEYS = "/etc/authorized_keys";

it.each([
  [SUDO, "a, b ALL=(ALL) ALL", "a ALL=(ALL) ALL", true],
  [SUDO, "a ALL=(ALL:ALL) ALL", "a ALL=(ALL:ALL) /bin/ls", true],
  [SUDO, "a ALL=/bin/ls, \\\n  /bin/rm", "a ALL=/bin/ls", true],
  [SUDO, "User_Alias ADMINS = a, b", "User_Alias ADMINS = a", true],
  [SUDO, "a ALL=ALL\nb ALL=ALL", "a ALL=ALL\n# b ALL=ALL", true],
  [SUDO, "User_Alias ADMINS = a", "User_Alias ADMINS = b,a", false],
  [SUDO, "a ALL=/bin/ls\nb ALL=/bin/ls", "a,b ALL = (root) NOPASSWD: /bin/rm, /bin/ls # why", false],
  [SUDO, "Defaults passwd_tries=3\na ALL=ALL", "Defaults passwd_tries=5\na ALL=ALL", false],
  [SUDO, "a ALL=ALL, !/bin/sh", "a ALL=ALL", false],
  [KEYS, `${key("B")} a\n${key("C")} b`, `${key("B")} a`, true],
  [KEYS, `${key("B")} a`, `${key("C")} b\n${key("B")} renamed`, false],
])("in %s, a waiting change of %j to %j revokes access: %s", async (path, before, after, isRevoked) => {
  const fleet = new Staged();
  await fleet.release(fleet.role([file(path, `${before}\n`)]));
  await fleet.stage(fleet.role([file(path, `${after}\n`)]));
  const { exit, document } = await fleet.desk.audit();
  expect([exit, (document.revoked_access ?? []).map(({ node }) => node)]).toEqual(
    isRevoked ? [1, ["p1", "p2"]] : [0, []],
  );
});
