import { readFileSync, rmSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  EARLY_RELEASES,
  type FixedAddresses,
  fixturePath,
  forwardTo,
  SECRETS,
} from "../../compatibility/releases/fixture.ts";
import { cellsOf, readFacts, readSavedFacts } from "../../compatibility/releases/stored-facts.ts";
import { FleetRepository } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { compareSnapshots, snapshot } from "../snapshot.ts";

describe.each(EARLY_RELEASES)("a fleet last managed by release %s", (release) => {
  const { facts, earlier } = readSavedFacts(release);
  let fleet: Fleet;
  let forwarded: FixedAddresses;
  let repository: FleetRepository;

  const node = (number: number): FleetNode => fleet.nodes[number - 1] as FleetNode;
  const on = async (number: number, command: string): Promise<string> =>
    (await node(number).exec(command)).stdout.trim();
  const onAll = (command: string): Promise<string[]> => Promise.all([1, 2, 3].map((number) => on(number, command)));
  const json = async (...words: string[]) => JSON.parse((await repository.rollcall(...words, "--json")).stdout);
  const succeeds = async (...words: string[]): Promise<void> => {
    const { code, stdout, stderr } = await repository.rollcall(...words);
    expect(code, stdout + stderr).toBe(0);
  };
  const merge = async (): Promise<void> => {
    await succeeds("generation", "bump");
    repository.commit();
  };
  const replace = (path: string, from: string, to: string): void =>
    repository.write({ [path]: repository.read(path).replace(from, to) });

  beforeAll(async () => {
    fleet = await startFleet({ id: "earlier-releases", nodes: 4 });
    repository = new FleetRepository(fleet, SECRETS);
    forwarded = await forwardTo(fleet, release);
    for (const one of fleet.nodes.slice(0, 3)) {
      const stdin = readFileSync(fixturePath(release, `${one.name}.tar.gz`));
      const restored = await one.exec("tar -xzmC / --overwrite && systemctl daemon-reload && systemctl start app", {
        stdin,
      });
      expect(restored.stderr).toBe("");
    }
    repository.git("fetch", "-q", "--update-head-ok", fixturePath(release, "repository.bundle"), "refs/*:refs/*");
    repository.git("reset", "-q", "--hard");
    if (release === "6bb5089") await succeeds("migrate");
    repository.write({ "roster/known_hosts": repository.read("roster/known_hosts") + forwarded.knownHosts });
    await merge();
  });

  afterAll(async () => {
    await fleet.stop();
    repository.remove();
    forwarded.close();
  });

  test("shows the same board and history, without contacting a node", async () => {
    expect(await readFacts(json)).toMatchObject(facts);
    expect((await json("board")).damaged).toEqual([]);
    expect(cellsOf(await json("board", "--at", earlier.at))).toEqual(earlier.cells);
    expect(forwarded.contacted).toEqual([]);
  });

  test("is not changed by reconcile or audit", async () => {
    const before = await Promise.all(fleet.nodes.map((one) => snapshot(one)));
    const processes = await onAll("systemctl show -p MainPID app");
    for (const command of ["reconcile", "audit", "reconcile"]) {
      const { code, stdout } = await repository.rollcall(command);
      expect(code, stdout).toBe(1);
    }
    for (const [index, taken] of before.entries())
      expect(compareSnapshots(taken, await snapshot(node(index + 1)))).toEqual([]);
    expect(await onAll("systemctl show -p MainPID app")).toEqual(processes);
    expect(cellsOf(await json("board"))).toEqual(facts.cells);
  });

  test("keeps a paused role paused for its next version", async () => {
    replace("host-roles/paused.yaml", "sleep 7", "true");
    replace("host-roles/paused.yaml", "content: two", "content: next");
    await merge();
    await repository.rollcall("reconcile");
    expect(await onAll("cat /srv/paused")).toEqual(["two", "one", "one"]);
  });

  test("removes the resources of a role that is unassigned or whose manifest is deleted", async () => {
    await succeeds("node", "set", "n3", "roles-=app", "roles-=extra");
    rmSync(`${repository.directory}/host-roles/extra.yaml`);
    repository.commit();
    // These releases did not record what they wrote, so their files need an answer.
    const { stdout } = await repository.rollcall("reconcile");
    expect(await on(3, "ls /srv/extra")).toBe("/srv/extra");
    for (const [, answer] of stdout.matchAll(/rollcall (node leftover .* --remove)/g))
      await succeeds(...answer.split(" "));
    repository.commit();
    await repository.rollcall("reconcile");
    expect(await on(3, "ls -d /srv/app /srv/extra /etc/systemd/system/app.service; systemctl is-active app")).toBe(
      "inactive",
    );
    expect(await on(3, "grep /srv/edited /var/lib/rollcall/owned")).toContain('"origin":');
  });

  test("accepts a new change, a rollout resume and a rollout retry", async () => {
    replace("host-roles/canceled.yaml", "three", "four");
    await merge();
    await onAll("touch /srv/fixed; echo own corrupt >>/var/lib/rollcall/owned");
    await succeeds("rollout", "resume", "role:paused");
    await succeeds("rollout", "retry", "role:failing");
    await repository.rollcall("reconcile");
    expect(await onAll("cat /srv/canceled /srv/paused")).toEqual(["fournext", "fournext", "fournext"]);
    expect((await json("board")).units).toContainEqual(
      expect.objectContaining({ unit: "role:failing", applied: ["n1", "n2"] }),
    );
    expect(await on(1, "grep corrupt /var/lib/rollcall/owned.unreadable")).toBe("own corrupt");
    expect(await on(2, "cat /srv/edited /srv/manual")).toBe("by hand");
    expect(await on(2, "grep -cE 'app|hotfix' /srv/runs")).toBe("2");
    expect(forwarded.contacted).not.toContain("n4");
  });

  test("has stored all observed state in the current format", () => {
    const stored =
      repository.git("grep", "-hE", '"v": ?[0-9]', "observed", "observed-live") +
      repository.git("log", "observed-lock");
    expect(new Set(stored.match(/(?<="v": ?)\d+/g))).toEqual(new Set(["8"]));
  });

  test.each([
    ["an unknown field", `sed -i '/^own /s/}$/,"later":1}/' owned`, `sed -i 's/,"later":1//' owned`],
    ["a newer format", "echo 99 >format", "rm format"],
  ])("refuses to change a node whose stored state has %s", async (_what, write, restore) => {
    await on(2, `cd /var/lib/rollcall && ${write}`);
    const before = await snapshot(node(2));
    const { code, stdout } = await repository.rollcall("apply", "n2");
    expect([code === 0, stdout]).toEqual([false, expect.stringMatching(/update\s+rollcall/)]);
    expect(compareSnapshots(before, await snapshot(node(2)))).toEqual([]);
    await on(2, `cd /var/lib/rollcall && ${restore}`);
  });
});
