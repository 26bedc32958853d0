import { describe, expect, it } from "vitest";
import { STATE_DIRECTORY } from "../../../src/model/node/state-directory.ts";
import { putFile, removeFile } from "../../../src/simulation/files/file-operations.ts";
import { flat } from "../../support/units/upgrade-desk.ts";
import { runs } from "../../support/units/upgrade-files.ts";
import { BREAKING, CONFIG, UpgradeStory } from "../../support/units/upgrade-story.ts";
import { upgradeFromEarlierRelease } from "../../support/workspace/earlier-release.ts";

const all = (state: string) => [state, state, state];
const AT_ONCE = { strategy: { type: "all_at_once" } };

/** n3 is down while two upgrades are applied, of which the second must start from the first. */
async function afterMissingTwo(): Promise<UpgradeStory> {
  const story = await UpgradeStory.start();
  story.setDown("n3", true);
  await story.apply("2.0.0", { source_version: ["1.0.0"] }, "auth=on");
  await story.apply("3.0.0", { source_version: ["2.0.0"] });
  story.setDown("n3", false);
  return story;
}

/** Makes observed state look as if a release without upgrade paths had written it. */
async function asEarlierRelease({ desk }: UpgradeStory): Promise<void> {
  await upgradeFromEarlierRelease(desk, { sideFiles: { "repairs-allowed": "" } });
}

describe("a hotfix for a breaking upgrade that waits for its approval", () => {
  async function waiting(): Promise<UpgradeStory> {
    const story = await UpgradeStory.start();
    await story.apply("7.0.0", BREAKING);
    return story;
  }

  // upgrade-rollout/11.one-active upgrade-rollout/19.one-active
  it("reaches only the canary until the migration is approved, and the others pass through it", async () => {
    const story = await waiting();
    const run = await story.apply("7.0.1", AT_ONCE);
    expect(story.running()).toEqual(["7.0.1 auth=off", "1.0.0 auth=off", "1.0.0 auth=off"]);
    expect([run.exit, run.next]).toEqual([1, ["rollcall rollout approve-canary parcel:7.0.0"]]);
    expect((await story.desk.apply({ unit: "parcel:7.0.1", nodes: ["n2"] })).exit).not.toBe(0);
    expect([story.running()[1], (await story.desk.audit()).exit]).toEqual(["1.0.0 auth=off", 0]);
    expect((await story.desk.signal("rollback", "parcel:7.0.0")).text).toContain("is not the newest upgrade");
    await story.desk.signal("approve-canary", "parcel:7.0.0");
    expect(flat((await story.desk.plan()).text)).toContain("n2, n3: 1.0.0 → 7.0.0 → 7.0.1");
    expect((await story.desk.reconcile()).exit).toBe(0);
    expect(story.startsOn("n2")).toEqual(["1.0.0", "7.0.0", "7.0.1"]);
  });

  it.each(["supersedes", "follows the withdrawal of", "follows the rollback of"])(
    "takes over the canary, approval and tier if it %s that upgrade",
    async (how) => {
      const story = await waiting();
      if (how.includes("withdrawal")) story.withdraw("7.0.0");
      if (how.includes("rollback")) await story.rollBack("7.0.0");
      story.merge("7.0.1", { ...AT_ONCE, ...(how === "supersedes" && { supersedes: ["7.0.0"] }) });
      expect(flat((await story.desk.plan()).text)).toMatch(/crosses the breaking migration of 7\.0\.0.*\(tier 3\)/);
      const { next } = await story.desk.reconcile();
      expect(story.running().filter((one) => one.startsWith("7.0.1"))).toHaveLength(1);
      expect(next.join()).toContain("approve-canary parcel:7.0.1");
      await story.desk.signal("approve-canary", "parcel:7.0.1");
      await story.desk.reconcile();
      expect([story.running(), story.startsOn("n3")]).toEqual([all("7.0.1 auth=off"), ["1.0.0", "7.0.1"]]);
    },
  );

  it("is not installed on the others when a further one that supersedes it is rolled back", async () => {
    const story = await waiting();
    await story.apply("7.0.1", AT_ONCE);
    await story.apply("7.0.2", { ...AT_ONCE, supersedes: ["7.0.1"] });
    await story.rollBack("7.0.2");
    await story.desk.reconcile();
    expect(story.running()).toEqual(["7.0.1 auth=off", "1.0.0 auth=off", "1.0.0 auth=off"]);
  });

  it("needs no approval if its version is older than the rolled-back migration", async () => {
    const story = await waiting();
    await story.rollBack("7.0.0");
    expect([(await story.apply("1.0.1", AT_ONCE)).exit, story.running()]).toEqual([0, all("1.0.1 auth=off")]);
  });
});

describe("a node that missed upgrades", () => {
  it("fails the audit until one run has applied them in order", async () => {
    const story = await afterMissingTwo();
    const { desk } = story;
    expect(await desk.audit()).toMatchObject({ exit: 1, document: { behind: [{ node: "n3", unit: "parcel:2.0.0" }] } });
    const { units } = (await desk.plan()).document as { units: { unit: string; groups: object[] }[] };
    expect(units.filter(({ groups }) => groups.length > 0)).toMatchObject(
      ["2.0.0", "3.0.0"].map((to) => ({
        groups: [
          {
            nodes: ["n3"],
            items: expect.arrayContaining([expect.objectContaining({ params: expect.objectContaining({ to }) })]),
          },
        ],
      })),
    );
    expect((await desk.reconcile()).exit).toBe(0);
    expect([story.running(), story.startsOn("n3")]).toEqual([all("3.0.0 auth=on"), ["1.0.0", "2.0.0", "3.0.0"]]);
    expect([(await desk.audit()).exit, (await desk.board()).exit]).toEqual([0, 0]);
  });

  it("is told to retry a step that fails there, and does not skip it", async () => {
    const story = await afterMissingTwo();
    story.crashing.add("n3 2.0.0");
    expect((await story.desk.reconcile()).next).toEqual(["rollcall rollout retry parcel:2.0.0"]);
    await story.desk.reconcile();
    expect([story.running()[2], (await story.desk.audit()).exit]).toEqual(["1.0.0 auth=off", 1]);
    story.crashing.clear();
    await story.desk.signal("retry", "parcel:2.0.0");
    expect([(await story.desk.reconcile()).exit, story.running()]).toEqual([0, all("3.0.0 auth=on")]);
  });

  it("skips those that no source_version requires", async () => {
    const story = await afterMissingTwo();
    await story.apply("4.0.0", { source_version: ["2.0.0", "3.0.0"] });
    expect(story.startsOn("n3")).toEqual(["1.0.0", "2.0.0", "4.0.0"]);
  });

  it("gets a named one with apply, which does not say converged for one that is not on its path", async () => {
    const story = await afterMissingTwo();
    expect((await story.desk.apply({ unit: "parcel:2.0.0", nodes: ["n3"] })).exit).toBe(0);
    expect(story.running()[2]).toBe("2.0.0 auth=on");
    const other = await story.desk.apply({ unit: "parcel:2.0.0", nodes: ["n1"] });
    expect([other.exit, flat(other.text)]).toEqual([1, expect.stringContaining("not on this node's path")]);
  });

  it("fails the audit, reconcile and apply if no path leads on from its version", async () => {
    const story = await UpgradeStory.start();
    await story.apply("3.0.0", { source_version: ["2.0.0"] });
    expect([(await story.desk.audit()).exit, (await story.desk.reconcile()).exit]).toEqual([1, 1]);
    const run = await story.desk.apply({ nodes: ["n1"] });
    expect([run.exit, flat(run.text)]).toEqual([1, expect.stringContaining("does not start from its version")]);
  });

  it("makes up for a rollback first, even if that upgrade has been withdrawn", async () => {
    const story = await UpgradeStory.start();
    await story.apply("2.0.0", {}, "bad");
    story.setDown("n3", true);
    await story.rollBack("2.0.0");
    story.withdraw("2.0.0");
    await story.apply("3.0.0");
    story.setDown("n3", false);
    expect([(await story.desk.reconcile()).exit, story.running()]).toEqual([0, all("3.0.0 auth=off")]);
  });
});

it("a later upgrade does not bring back a rolled-back config, and neither check nor audit asks for it", async () => {
  const story = await UpgradeStory.start();
  await story.apply("2.0.0", {}, "bad");
  await story.rollBack("2.0.0");
  await story.apply("3.0.0");
  const exits = [(await story.desk.check()).exit, (await story.desk.audit()).exit];
  expect([story.running(), exits]).toEqual([all("3.0.0 auth=off"), [0, 0]]);
});

// upgrade-rollout/12.previous-address upgrade-rollout/17.full-swap
it("a rollback returns a node without its backup and a rebuilt one to the version that they ran", async () => {
  const story = await UpgradeStory.start();
  const { desk } = story;
  await story.apply("2.0.0", {}, "two");
  await story.apply("3.0.0", {}, "three");
  await story.rollBack("3.0.0");
  await story.apply("4.0.0", {}, "four");
  desk.nodes.get("n2").backups.clear();
  removeFile(desk.nodes.get("n2"), `${STATE_DIRECTORY}/upgrade-backup/4.0.0/forward/manifest.json`);
  story.rebuild("n3");
  await desk.audit();
  await desk.reconcile();
  await desk.signal("rollback", "parcel:4.0.0");
  const plan = flat((await desk.plan()).text);
  expect(plan).toContain("n1, n2, n3: 4.0.0 → 2.0.0");
  expect(plan).not.toMatch(/becomes 4|nothing restarts/);
  story.starts.length = 0;
  await desk.reconcile();
  expect([story.running(), story.starts.toSorted()]).toEqual([all("2.0.0 two"), ["n1 2.0.0", "n2 2.0.0", "n3 2.0.0"]]);
});

it.each(["failed", "missed"])("a node that has %s a rollback does not pass the audit", async (how) => {
  const story = await UpgradeStory.start();
  await story.apply("2.0.0");
  if (how === "failed") story.desk.nodes.get("n2").backups.clear();
  else story.desk.faults = [{ node: "n2", fault: "unreachable" }];
  await story.rollBack("2.0.0");
  story.desk.faults = [];
  expect(story.running()[1]).toBe("2.0.0 auth=off");
  expect(await story.desk.audit()).toMatchObject({ exit: 1, document: { behind: [{ node: "n2" }] } });
});

describe("a rebuilt node", () => {
  // upgrade-rollout/1.damaged-data
  it.each(["reconcile", "apply"] as const)("starts directly on the deployed version in %s", async (command) => {
    const story = await UpgradeStory.start();
    await story.apply("2.0.0", { ...BREAKING, source_version: ["1.0.0"] }, "auth=on");
    await story.desk.signal("approve-canary", "parcel:2.0.0");
    await story.apply("3.0.0", { source_version: ["2.0.0"] });
    story.rebuild("n2");
    story.starts.length = 0;
    if (command === "reconcile") {
      expect((await story.desk.audit()).exit).toBe(1);
      expect(flat((await story.desk.plan()).text)).toContain("3.0.0, before the first start");
    }
    const run = await (command === "apply" ? story.desk.apply({ nodes: ["n2"] }) : story.desk.reconcile());
    expect([run.exit, story.starts, story.running()]).toEqual([0, ["n2 3.0.0"], all("3.0.0 auth=on")]);
    expect((await story.desk.audit()).exit).toBe(0);
  });

  it("does not start on a migration that waits for its approval", async () => {
    const story = await UpgradeStory.start();
    await story.apply("2.0.0");
    await story.apply("3.0.0", BREAKING);
    const waiting = `n${story.running().indexOf("2.0.0 auth=off") + 1}`;
    story.rebuild(waiting);
    await story.desk.audit();
    await story.desk.reconcile();
    expect(story.startsOn(waiting)).toEqual(["1.0.0", "2.0.0", "2.0.0"]);
  });

  it("takes its whole path if its image already runs an old version", async () => {
    const story = await UpgradeStory.start();
    story.merge("v1.4.2");
    story.withdraw("v1.4.2");
    await story.apply("2.0.0", { source_version: ["1.0.0", "v1.4.2"] });
    await story.apply("3.0.0", { source_version: ["2.0.0"] });
    story.rebuild("n2");
    runs(story.desk.nodes.get("n2"));
    story.starts.length = 0;
    expect((await story.desk.audit()).exit).toBe(1);
    expect([(await story.desk.reconcile()).exit, story.starts]).toEqual([0, ["n2 2.0.0", "n2 3.0.0"]]);
  });
});

describe("after an upgrade of rollcall alone", () => {
  it("drift.heal restores an upgrade's config, and the backup survives that", async () => {
    const story = await UpgradeStory.start();
    story.merge("2.0.0", {}, "auth=on");
    story.commit({}, { drift: { heal: "true" } });
    await story.desk.reconcile();
    await asEarlierRelease(story);
    putFile(story.desk.nodes.get("n1"), CONFIG, "edited");
    expect((await story.desk.audit()).exit).toBe(1);
    expect([(await story.desk.reconcile()).exit, story.running()]).toEqual([0, all("2.0.0 auth=on")]);
    await story.rollBack("2.0.0");
    expect(story.running()).toEqual(all("1.0.0 auth=off"));
  });

  it("a node that is behind is reported, and catches up", async () => {
    const story = await afterMissingTwo();
    const { faults } = story.desk;
    story.desk.faults = [{ node: "n3", fault: "unreachable" }];
    await story.desk.reconcile();
    await asEarlierRelease(story);
    story.desk.faults = faults;
    expect((await story.desk.audit()).exit).toBe(1);
    await story.desk.reconcile();
    expect(story.running()).toEqual(all("3.0.0 auth=on"));
  });

  it("an upgrade that was already reconciled keeps the config that it inherited from a rolled-back one", async () => {
    const story = await UpgradeStory.start();
    await story.apply("2.0.0", {}, "inherited");
    await story.rollBack("2.0.0");
    await story.apply("3.0.0", { start: "manual" });
    await asEarlierRelease(story);
    story.commit();
    await story.desk.signal("resume", "parcel:3.0.0");
    await story.desk.reconcile();
    expect(story.running()).toEqual(all("3.0.0 inherited"));
  });
});

it("a node that keeps a withdrawn upgrade is not downgraded as a repair while the next one waits", async () => {
  const story = await UpgradeStory.start();
  await story.apply("2.0.0", {}, "two");
  await story.apply("2.1.0", {}, "three");
  story.withdraw("2.1.0");
  await story.apply("3.0.0", { start: "manual" }, "four");

  const { text } = await story.desk.audit();
  expect(text).not.toMatch(/was edited|apply --unit parcel:2\.0\.0/);
  await story.desk.apply({ unit: "parcel:2.0.0" });
  expect(story.running()).toEqual(all("2.1.0 three"));
});
