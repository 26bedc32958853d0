import { describe, expect, it } from "vitest";
import { installedSite, type ServedSite } from "../../../support/engine/served-site.ts";

const [KEPT, DROPPED] = ["kept", "dropped"].map(
  (name, index) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(42)}${"BC"[index]} ${name}`,
);
const LOGIN = "ops";
const SUDOERS = "/etc/sudoers.d/team";
const [ALICE, BOB, OPS] = ["alice", "bob", LOGIN].map((name) => `${name} ALL=(ALL) NOPASSWD:ALL`);

const lines = (...all: string[]): string => `${all.join("\n")}\n`;
const user = (name: string, keys: object = {}) => ({ type: "user", name, ...keys });
const file = (path: string, content: string) => ({ type: "file", path, content, mode: "0440", template: false });
const group = (name: string) => ({ type: "group", name });

/** Returns a site whose change from `before` to `after` has failed its health check, and was rolled back. */
async function rolledBack(before: object[], after: object[], prepare = (_: ServedSite) => {}): Promise<ServedSite> {
  const directory = { type: "directory", path: "/etc/sudoers.d" };
  const team = { nodes: ["db"], health: ["probe team"], resources: [directory, ...before] };
  const site = await installedSite({ team }, { defaults: { user: LOGIN } });
  site.fails = (check) => check === "probe team" && site.settings("team", "db").note === "new";
  prepare(site);

  const { text } = await site.release({ team: { settings: { note: "new" }, resources: [directory, ...after] } });
  expect([text, site.settings("team", "db").note]).toEqual([expect.stringMatching(/rolled.back/), undefined]);
  return site;
}

describe("the rollback of a failed change", () => {
  it.each([
    { name: "alice", before: [KEPT, DROPPED], after: [KEPT], expected: [KEPT] },
    { name: "alice", before: [KEPT], after: [KEPT, DROPPED], expected: [KEPT] },
    { name: "root", before: [KEPT, DROPPED], after: [KEPT], expected: [KEPT] },
    { name: LOGIN, before: [KEPT, DROPPED], after: [KEPT], expected: [KEPT, DROPPED] },
  ])("leaves $name $expected.length of $before.length keys if the change has $after.length", async (keys) => {
    const { name, before, after, expected } = keys;
    const site = await rolledBack([user(name, { authorized_keys: before })], [user(name, { authorized_keys: after })]);
    const home = name === "root" ? "/root" : `/home/${name}`;
    expect(site.text("db", `${home}/.ssh/authorized_keys`)).toBe(lines(...expected));
  });

  it("restores no key that has left a file of keys", async () => {
    const path = "/etc/authorized_keys";
    const site = await rolledBack([file(path, lines(KEPT, DROPPED))], [file(path, lines(KEPT))]);
    expect(site.text("db", path)).toBe(lines(KEPT));
  });

  it.each([
    { edit: "removes a rule", before: [ALICE, BOB], after: [ALICE], isRestored: false },
    { edit: "removes a rule beside rollcall's", before: [OPS, BOB], after: [OPS], isRestored: false },
    { edit: "narrows a rule", before: [BOB], after: ["bob ALL=(ALL) /bin/ls"], isRestored: false },
    {
      edit: "narrows an alias",
      before: ["Cmnd_Alias WORK = /bin/ls, /bin/sh", "bob ALL=WORK"],
      after: ["Cmnd_Alias WORK = /bin/ls", "bob ALL=WORK"],
      isRestored: false,
    },
    { edit: "adds a rule", before: [ALICE], after: [ALICE, BOB], isRestored: true },
    { edit: "changes a comment", before: ["# old", ALICE], after: ["# new", ALICE], isRestored: true },
    { edit: "removes rollcall's rule too", before: [OPS, BOB, ALICE], after: [ALICE], isRestored: true },
    { edit: "also sets a default", before: [ALICE, BOB], after: [ALICE, "Defaults requiretty"], isRestored: true },
  ])("restores a sudoers file whose edit $edit: $isRestored", async ({ before, after, isRestored }) => {
    const site = await rolledBack([file(SUDOERS, lines(...before))], [file(SUDOERS, lines(...after))]);
    expect(site.text("db", SUDOERS)).toBe(lines(...(isRestored ? before : after)));
  });

  it("restores a sudoers file that sudo refuses", async () => {
    const refuseSudoers = (site: ServedSite): void => {
      const node = site.desk.nodes.get("db");
      const { program } = node;
      node.program = (self, run) =>
        run === "check sudo" ? { exitCode: 1, output: "syntax error" } : program(self, run);
    };
    const site = await rolledBack([file(SUDOERS, lines(ALICE, BOB))], [file(SUDOERS, "alice (\n")], refuseSudoers);
    expect(site.text("db", SUDOERS)).toBe(lines(ALICE, BOB));
  });

  it("restores a rule that has only moved to a new file", async () => {
    const split = [file(SUDOERS, lines(ALICE)), file("/etc/sudoers.d/bob", lines(BOB))];
    const site = await rolledBack([file(SUDOERS, lines(ALICE, BOB))], split);
    expect(site.text("db", SUDOERS)).toBe(lines(ALICE, BOB));
  });

  it("restores no sudoers file that is declared absent", async () => {
    const site = await rolledBack([file(SUDOERS, lines(BOB))], [{ type: "file", path: SUDOERS, state: "absent" }]);
    expect(site.text("db", SUDOERS)).toBeUndefined();
  });

  it.each([
    { name: "alice", keys: { uid: 1001 }, expected: ["both"] },
    { name: "app", keys: { uid: 120 }, expected: ["both", "old"] },
    { name: LOGIN, keys: { uid: 1001 }, expected: ["both", "old"] },
  ])("leaves $name the groups $expected", async ({ name, keys, expected }) => {
    const names = ["both", "new", "old"];
    const member = (groups: string[]) => [...names.map(group), user(name, { ...keys, groups })];
    const site = await rolledBack(member(["both", "old"]), member(["both", "new"]));
    expect(site.desk.nodes.get("db").accounts.get(name).groups.toSorted()).toEqual(expected);
  });

  it.each([
    { shell: "/usr/sbin/nologin", expected: "/usr/sbin/nologin" },
    { shell: "/bin/sh", expected: "/bin/bash" },
  ])("leaves a person the shell $expected after a change to $shell", async ({ shell, expected }) => {
    const alice = (login: string) => [user("alice", { uid: 1001, shell: login })];
    const site = await rolledBack(alice("/bin/bash"), alice(shell));
    expect(site.desk.nodes.get("db").accounts.get("alice").shell).toBe(expected);
  });
});
