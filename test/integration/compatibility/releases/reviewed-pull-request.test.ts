// A released build wrote the fixture. If a test here fails, fix the code and never the fixture.
import { describe, expect, it } from "vitest";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import {
  AUTHOR,
  FIRST_PUSH,
  NODE_NAMES,
  readReviewedPlan,
  SECOND_PUSH,
} from "../../../compatibility/pull-request/reviewed-change.ts";
import {
  fixturePath,
  isAtLeast,
  RELEASE_COMMITS,
  type ReleaseVersion,
} from "../../../compatibility/releases/fixture.ts";
import { closeServers } from "../../../support/github/forge-fixture.ts";
import { BOT, MergeTrial } from "../../features/github/merge/merge-trial.ts";

closeServers();

const VERSIONS = (Object.keys(RELEASE_COMMITS) as ReleaseVersion[]).filter((version) => isAtLeast(version, "0.9.0"));
const NUMBER = 1;

describe.each(VERSIONS)("a pull request that removes a file, and that %s planned", (version) => {
  const release = RELEASE_COMMITS[version];
  const { comment, check, earlierChecks, statuses } = readReviewedPlan(release);

  async function openPullRequest(): Promise<MergeTrial> {
    const trial = await MergeTrial.ofBundle(
      NODE_NAMES,
      fixturePath(release, "reviewed-plan.bundle"),
      AUTHOR,
      SECOND_PUSH,
    );
    trial.nowMs = check.completedAt + 3_600_000;
    for (const node of trial.nodes.values()) putFile(node, "/etc/site", "one\n");
    trial.api.world.comment(NUMBER, BOT, comment);
    trial.api.world.checks.push(...earlierChecks, check);
    trial.api.world.statuses.push(...statuses);
    return trial;
  }

  const sitesOf = (trial: MergeTrial) => NODE_NAMES.map((name) => trial.site(name));

  it.each(["merge", "squash"] as const)(
    "counts as reviewed after a %s, and its comment gets the result",
    async (method) => {
      const trial = await openPullRequest();
      trial.merge(NUMBER, method);
      const { result, text } = await trial.reconcile();
      expect(result, text).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed", escalations: [] } } });
      expect(sitesOf(trial)).toEqual([undefined, undefined]);
      expect(trial.comments(NUMBER)).toEqual([expect.stringMatching(/Rollout: applied.*Removes `file:\/etc\/site`/s)]);
    },
  );

  it("is held if only the check run of its first commit is left", async () => {
    const trial = await openPullRequest();
    trial.api.world.checks.pop();
    trial.merge(NUMBER);
    const { result, text } = await trial.reconcile();
    expect(result.document, text).toMatchObject({ error: { code: "escalation" } });
    expect(sitesOf(trial)).toEqual(["one\n", "one\n"]);
  });

  it("keeps its comment and its status after another push, whose plan is compared with the reviewed one", async () => {
    const trial = await openPullRequest();
    trial.pushedTo(NUMBER, FIRST_PUSH);
    const planned = await trial.plan(NUMBER);
    expect(trial.comments(NUMBER)).toEqual([planned]);
    expect(planned).toMatch(new RegExp(`Changed since the last plan.*${check.commit.slice(0, 7)}`));

    const { context, state } = statuses.at(-1);
    expect(trial.api.world.statuses.slice(statuses.length)).toMatchObject([{ context, state }]);
  });
});
