import { readFileSync } from "node:fs";
import type { Check, Made } from "../../support/github/world.ts";
import { fixturePath, type Release } from "../releases/fixture.ts";

export const NODE_NAMES = ["web-01", "web-02"];

/** The fleet lists this author under `github.unattended`, so that the plan also sets a commit status. */
export const AUTHOR = "renovate[bot]";

export function fleetFiles(generation: number, site: object): Record<string, string> {
  const resources = [{ type: "file", path: "/etc/site", ...site }];
  return {
    "roster/fleet.yaml": JSON.stringify({ version: 2, generation, github: { unattended: [AUTHOR] } }),
    "host-roles/web.yaml": JSON.stringify({ role: "web", version: generation, description: "Test.", resources }),
  };
}

/** The pull request first edits the file, and its second commit removes it. */
export const FIRST_PUSH = fleetFiles(2, { content: "two\n" });
export const SECOND_PUSH = fleetFiles(2, { state: "absent" });

/** What a release left on GitHub for the pull request. Its commits and observed state are in `reviewed-plan.bundle`. */
export interface ReviewedPlan {
  readonly comment: string;
  /** The check run of the second commit. */
  readonly check: Check;
  readonly earlierChecks: readonly Check[];
  readonly statuses: readonly Made[];
}

export function readReviewedPlan(release: Release): ReviewedPlan {
  return JSON.parse(readFileSync(fixturePath(release, "reviewed-plan.json"), "utf8"));
}
