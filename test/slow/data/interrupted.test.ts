// Breaks each step of a backup, a drill and a restore, on a node whose disk loses what was not flushed.
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { backupRole, DataFleet } from "./support/data-fleet.ts";
import { cutLink, cutPower, fillDisk } from "./support/faults.ts";
import { isWriting, NOTES, notesFiles, sumNotes, trapRestic, writeNotes } from "./support/notes.ts";

let data: DataFleet;
let node: FleetNode;

/** Each fault returns what ends it. */
const FAULTS = {
  "the script is killed": async () => {
    await sh(node, "pkill -9 -f '[/]rollcall/backup/backup|[/]sbin/restic'");
    return async () => {};
  },
  "the power is cut": async () => {
    await cutPower(node);
    return async () => {};
  },
  "the repository's link is cut": () => cutLink(data.vault),
  "the node's disk is full": () => fillDisk(node),
  "the repository's disk is full": () => fillDisk(data.vault),
};

const newest = async (): Promise<string> =>
  /(\w{8}) [^a-z]+ UTC \S+ MB newest/.exec(await data.run(0, "backup", "role:notes", "--list"))[1];

beforeAll(async () => {
  data = await DataFleet.start("data-interrupted", 1, "ext4");
  [node] = data.nodes;
  await data.fleet.registry.pushApp("1.0");
  data.commit({ ...notesFiles(), "host-roles/backup.yaml": backupRole("max_stall: 20s") }, { n1: ["backup", "notes"] });
  await data.run(0, "reconcile");
  await writeNotes(node);
  expect(await data.night(node)).toBe("success");
});
afterAll(() => data?.stop());

const NIGHT = {
  "live pass": "*backup.service backup *",
  stall: "*stall.service backup *",
  label: "* tag *",
  drill: "* restore *",
};

describe.each(Object.entries(NIGHT))("in the %s of a backup", (step, pattern) => {
  it.each(Object.entries(FAULTS))("%s: nothing stays frozen, and the next one works", async (_name, fault) => {
    const sum = await writeNotes(node);
    if (step === "drill") await sh(node, "rm -f /var/lib/rollcall/data/compose:notes/drilled");
    const trap = await trapRestic(node, pattern);
    const night = data.night(node);
    await trap.reached();
    const repair = await fault();
    await trap.release();
    await night;
    await repair();
    expect(await isWriting(node)).toBe(true);
    expect(await sumNotes(node)).toBe(sum);
    expect(await data.night(node)).toBe("success");
    expect(
      await sh(node, "find /sys/fs/cgroup -name rollcall-stall; ls /var/lib/rollcall/backup | grep ^drill || :"),
    ).toBe("");
  });
});

it("ends a stall at max_stall, fails the audit, and does not count that snapshot", async () => {
  const before = await newest();
  const trap = await trapRestic(node, NIGHT.stall);
  const night = data.night(node);
  await trap.reached();
  expect(await isWriting(node)).toBe(false);
  expect(await night).toBe("exit-code");
  await trap.release();
  expect(await isWriting(node)).toBe(true);
  expect(await data.run(1, "audit")).toContain("raise max_stall");
  expect(await newest()).toBe(before);
});

const RESTORE = { "saving of the present data": "* backup --host *", transfer: "* restore *" };

describe.each(Object.entries(RESTORE))("in the %s of a restore", (_step, pattern) => {
  let [snapshot, wanted] = ["", ""];

  beforeAll(async () => {
    wanted = await writeNotes(node);
    await data.run(0, "backup", "role:notes");
    snapshot = await newest();
  });

  it.each([...Object.keys(FAULTS), "the controller is killed"])(
    "%s: nothing starts on half of it, and the command finishes it",
    async (name) => {
      const replaced = await writeNotes(node);
      const words = ["restore", "role:notes", "n1", "--snapshot", snapshot, "--reason", "a test"];
      const trap = await trapRestic(node, pattern);
      const running = data.repository.start(join(data.repository.directory, ".git/pid"), ...words);
      await trap.reached();
      const repair = await (FAULTS[name] ?? (async () => void running.process.kill("SIGKILL")))();
      await trap.release();
      const { code, stdout } = await running.ended;
      await repair?.();
      // restic may still be restoring the file that the stack writes.
      const isRunning = (await isWriting(node)) && (await sh(node, "docker ps -q")) !== "";
      if (isRunning) expect([replaced, wanted]).toContain(await sumNotes(node));
      await sh(node, "flock /var/lib/rollcall/lock true");
      const result =
        code === 0
          ? stdout
          : await (code === null ? data.run(0, ...words) : data.runPrinted(0, stdout, new RegExp(snapshot)));
      expect(await sumNotes(node)).toBe(wanted);
      expect(await isWriting(node)).toBe(true);
      expect(await sh(node, `tail -n +2 ${NOTES}/starts | sort -u`)).toBe("20");
      expect(result).toContain("to undo it");
    },
  );
});

describe("while restic writes", () => {
  const LARGE = `${NOTES}/large`;
  const awaitOn = (one: FleetNode, test: string) => sh(one, `timeout 100 sh -c 'until ${test}; do sleep 0.1; done'`);
  const slowDown = () =>
    sh(
      node,
      `printf '#!/bin/sh\\nexec /usr/bin/restic --limit-upload 8000 --limit-download 8000 "$@"\\n' >/usr/local/sbin/restic
chmod +x /usr/local/sbin/restic; sync`,
    );

  it.each(["the script is killed", "the power is cut"])("%s: the next backup and restore are whole", async (name) => {
    await slowDown();
    const sum = await sh(node, `head -c 60M /dev/urandom | tee ${LARGE} | sha256sum; sync; touch /run/mark`);
    await sh(data.vault, "touch /run/mark");
    const night = data.night(node);
    await awaitOn(data.vault, "find ~deploy/backups/n1/data -type f -newer /run/mark -size +1M | grep -q .");
    await FAULTS[name]();
    expect(await night).not.toBe("success");
    expect(await data.night(node)).toBe("success");

    const snapshot = await newest();
    await sh(node, `rm ${LARGE}; sync`);
    const words = ["restore", "role:notes", "n1", "--snapshot", snapshot, "--reason", "a test"];
    const running = data.repository.rollcall(...words);
    await awaitOn(node, `[ -s /var/lib/docker/pgsql_tmp_rollcall/*/stage${LARGE} ]`);
    await FAULTS[name]();
    const { code, stdout } = await running;
    if (code !== 0) {
      // The transfer has touched neither the stack nor its data.
      await expect.poll(() => isWriting(node), { timeout: 60_000 }).toBe(true);
      await sh(node, `[ ! -e ${LARGE} ]`);
      await data.runPrinted(0, stdout, new RegExp(snapshot));
    }
    expect(await sh(node, `sha256sum <${LARGE}`)).toBe(sum);
    expect(await isWriting(node)).toBe(true);
  });
});
