import { describe, expect, it } from "vitest";
import { planComment } from "../../../../src/features/plans/comment/plan-comment.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import type { PlanDocument } from "../../../../src/model/document/plan-document.ts";
import { parcelFiles } from "../../../support/units/parcel-files.ts";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { BREAKING, UpgradeStory } from "../../../support/units/upgrade-story.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";
import { groupFiles, NAMES, runsBoth } from "../../units/group-files.ts";

/** Returns what a reader of the comment sees without opening a fold. */
async function commentOf(desk: FleetDesk): Promise<string> {
  const { document } = await desk.plan();
  const frame = { mark: null, previous: { kind: "first" }, notes: [], run: null, files: null } as const;
  return planComment(document as unknown as PlanDocument, frame, 60_000).split("<details>")[0] ?? "";
}

const CONFIG_ONLY = { target_url: undefined, target_checksum: undefined };

describe("the plan comment of an upgrade", () => {
  it("has a breaking migration in the headline, and its recovery plan and approval to decide", async () => {
    const story = await UpgradeStory.start();
    story.merge("2.0.0", BREAKING);
    const comment = await commentOf(story.desk);
    expect(comment).toMatch(/^### .*⚠️ breaking migration/);
    expect(comment).toMatch(/To decide\*\*\n- \*\*Breaking migration\*\*.*approve-canary.*Restore the snapshot/);
  });

  it("compares a config with the role's text, and later with that of the upgrade before", async () => {
    const story = await UpgradeStory.start();
    story.merge("1.0.0", CONFIG_ONLY, "auth=on");
    const first = await commentOf(story.desk);
    expect(first).toMatch(/^### Reconfigures `api`/);
    expect(first).toContain("-auth=off\n+auth=on");
    expect(first).not.toContain("→");

    await story.desk.reconcile();
    story.merge("2.0.0", {}, "auth=strict");
    expect(await commentOf(story.desk)).toContain("-auth=on\n+auth=strict");
  });

  it("warns that an inherited config belongs to an upgrade that has failed", async () => {
    const story = await UpgradeStory.start(["n1"]);
    story.crashing.add("n1 2.0.0");
    await story.apply("2.0.0", {}, "auth=typo");
    story.merge("2.0.1");
    const comment = await commentOf(story.desk);
    expect(comment).toContain("comes from 2.0.0, which has failed on n1");
    expect(comment).toContain("-auth=off\n+auth=typo");
  });

  it("shows a group's order, its failure policy and its later component", async () => {
    const desk = new FleetDesk(NAMES, groupFiles("rollback_all"));
    for (const node of desk.nodes.values()) runsBoth(node);
    const comment = await commentOf(desk);
    expect(comment).toMatch(/Group:.*`api-v1.5.0`, then parcel `db-v1.5.0`\. If one fails, all .* rolled back/);
    expect(comment).toMatch(/\*\*After parcel `api-v1.5.0`:\*\* `n1 n2 n3`/);
    expect(comment).toContain("/v1.5.0/db");
    expect(comment).not.toContain("Not applied now");

    desk.paint = { ...desk.paint, isBrief: true };
    expect(flat((await desk.plan()).text)).toContain("If one fails, all that have started are rolled back");
  });

  it("says of each component of a group that it is rolled back, also of one that waits", async () => {
    const desk = new FleetDesk(NAMES, groupFiles("manual"));
    for (const node of desk.nodes.values()) runsBoth(node);
    await desk.reconcile();
    await desk.signal("rollback", "parcel:autumn");
    const comment = await commentOf(desk);
    expect(comment).toMatch(/^### Rolls back parcels `\w+-v1.5.0`, `\w+-v1.5.0`/);
    expect(comment).not.toMatch(/upgrades `api`|\*\*New\*\*/);
  });

  it("says how the service is watched", async () => {
    const story = await UpgradeStory.start(["n1"]);
    story.merge("2.0.0", { strategy: { health_wait: "30s" } });
    expect(await commentOf(story.desk)).toContain("watched for 30 s, only for crashes");

    const path = "roster/profiles/api.yaml";
    const health = { application: { command: "echo ok" } };
    story.commit({ [path]: JSON.stringify({ ...JSON.parse(story.desk.files[path]), health }) });
    const comment = await commentOf(story.desk);
    expect(comment).toContain("watched for 30 s, with the health checks of its profile");
    expect(comment).not.toContain("No health check");
  });

  it.each([
    [{ type: "rolling", batch_size: "2" }, /production, `n2 n3 n4`, in 2 waves, probably starting with `n\d n\d`/],
    [{ type: "waves" }, /production, `n2 n3 n4`, in 2 waves, probably starting with `n\d`/],
    [{ type: "all_at_once" }, /production, `n2 n3 n4`, without a canary/],
  ])("shows the waves that the strategy %j gives a stage that is still closed", async (strategy, expected) => {
    const story = await UpgradeStory.start(["n1", "n2", "n3", "n4"]);
    story.merge("2.0.0", { strategy });
    story.commit(
      {},
      {
        stages: [
          { name: "staging", match: ["n1"] },
          { name: "production", approval: "manual" },
        ],
      },
    );
    expect(await commentOf(story.desk)).toMatch(expected);
  });
});

describe("the plan comment of a command parcel", () => {
  const SCRIPT = "#!/bin/sh\nrm -rf /srv/cache\n";
  const steps = { apply: '"$PAYLOAD/install"', payload: { install: `sha256:${sha256Hex(SCRIPT)}` } };
  const files = { ...parcelFiles({ steps }), "parcels/tz/payload/install": SCRIPT };

  async function proposed(parcel: Readonly<Record<string, string>>): Promise<FleetDesk> {
    const desk = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "site\n"));
    await desk.reconcile();
    desk.merge(parcel);
    return desk;
  }

  it("shows the scripts of its payload", async () => {
    const desk = await proposed(files);
    expect(await commentOf(desk)).toContain("# payload/install\n#!/bin/sh\nrm -rf /srv/cache");
    expect((await desk.plan()).text).not.toContain("payload-missing");
  });

  it("shows a draft's targets, steps and scripts, and how to register it", async () => {
    const { "parcels/tz/registration.yaml": _registration, ...draft } = files;
    const desk = await proposed(draft);
    for (const text of [await commentOf(desk), (await desk.plan()).text])
      for (const words of ["n1 n2 n3", '"$PAYLOAD/install"', "rm -rf /srv/cache", "rollcall parcel register tz"])
        expect(flat(text)).toContain(words);
  });
});
