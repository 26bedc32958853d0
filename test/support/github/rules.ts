// What GitHub's documentation says about rulesets, environments and the events that start workflows.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Made, Ruleset, World } from "./world.ts";

/** The name under which a deploy key pushes. */
export const DEPLOY_KEY = "deploy-key";
export const JOB_TOKEN = "github-actions[bot]";

const ROLE_IDS: Readonly<Record<string, number>> = { maintain: 2, write: 4, admin: 5 };

export type PushKind = "create" | "update" | "force" | "delete";

/** The types of rule that each kind of direct push violates. */
const VIOLATES: Readonly<Record<PushKind, readonly string[]>> = {
  create: ["creation"],
  update: ["update", "pull_request", "required_status_checks"],
  force: ["update", "pull_request", "required_status_checks", "non_fast_forward"],
  delete: ["deletion"],
};

function refsOf(world: World, refs: readonly string[]): readonly string[] {
  if (refs.some((ref) => ref.includes("*") || ref === "~ALL")) throw new Error("patterns of refs are not simulated");
  return refs.map((ref) => (ref === "~DEFAULT_BRANCH" ? `refs/heads/${world.defaultBranch}` : ref));
}

function rulesetsOf(world: World, ref: string): readonly Ruleset[] {
  return world.rulesets.filter(
    ({ enforcement, conditions: { ref_name } }) =>
      enforcement === "active" &&
      refsOf(world, ref_name.include).includes(ref) &&
      !refsOf(world, ref_name.exclude).includes(ref),
  );
}

/** Lists the rules of a branch as the API does, whoever may bypass them. */
export function branchRules(world: World, branch: string): Ruleset["rules"] {
  const own = rulesetsOf(world, `refs/heads/${branch}`).flatMap(({ id, rules }) =>
    rules.map((rule) => ({ ...rule, ruleset_id: id })),
  );
  return [...((world.rules.get(branch) ?? []) as Ruleset["rules"]), ...own];
}

/** Each ruleset has its own bypass list, and an administrator is not on it by default. A job's token cannot be on one. */
function rulesFor(world: World, actor: string, ref: string, isMerge = false): Ruleset["rules"] {
  const role = ROLE_IDS[world.roles.get(actor)?.role_name ?? ""];
  const ids = { RepositoryRole: role, Integration: world.apps.get(actor) };
  const bypasses = ({ actor_type, actor_id, bypass_mode }: Ruleset["bypass_actors"][number]): boolean =>
    (isMerge || bypass_mode !== "pull_request") &&
    (actor === DEPLOY_KEY ? actor_type === "DeployKey" : actor_type in ids && actor_id === ids[actor_type]);
  return rulesetsOf(world, ref).flatMap(({ bypass_actors, rules }) => (bypass_actors.some(bypasses) ? [] : rules));
}

export function mayPush(world: World, actor: string, branch: string, kind: PushKind): boolean {
  return !rulesFor(world, actor, `refs/heads/${branch}`).some(({ type }) => VIOLATES[kind].includes(type));
}

/** Lists the reasons why the merge button is disabled. `lastPusher` made the pull request's newest push. */
export function mergeObstacles(world: World, number: number, actor: string, lastPusher: string): string[] {
  const { pull, author } = world.issues.get(number);
  const approvers = (isFresh: boolean): string[] =>
    [...new Map(pull.reviews.map((review) => [review.by, review])).values()]
      .filter(({ state, commit = pull.headSha }) => state === "APPROVED" && (!isFresh || commit === pull.headSha))
      .map(({ by }) => by)
      .filter((by) => by !== author && world.roles.get(by)?.role_name in ROLE_IDS);
  const passed = (context: string): boolean =>
    world.checksOf(pull.headSha).findLast(({ name }) => name === context)?.conclusion === "success";
  return rulesFor(world, actor, `refs/heads/${pull.stackBase ?? pull.baseBranch}`, true).flatMap(
    ({ type, parameters }) => {
      if (type === "required_status_checks")
        return parameters.required_status_checks.flatMap(({ context }: { context: string }) =>
          passed(context) ? [] : `the check ${context} has not passed`,
        );
      if (type !== "pull_request") return type === "update" ? ["the branch cannot be updated"] : [];
      if (approvers(parameters.dismiss_stale_reviews_on_push).length < parameters.required_approving_review_count)
        return ["an approval is missing"];
      const isPushApproved = approvers(true).some((by) => by !== lastPusher);
      return parameters.require_last_push_approval && !isPushApproved ? ["the latest push is not approved"] : [];
    },
  );
}

/** Returns whether a job on this ref may use an environment. One that does not exist yet admits every ref. */
export function mayDeploy(world: World, environment: string, ref: string): boolean {
  const policy = world.environments.find(({ name }) => name === environment)?.deployment_branch_policy as Made | null;
  if (!policy?.custom_branch_policies) return true;
  const patterns = world.environmentBranches.get(environment) ?? [];
  return patterns.some((pattern) => ref === (pattern.startsWith("refs/") ? pattern : `refs/heads/${pattern}`));
}

/**
 * Returns whether an event starts workflows by itself. A job's token starts only dispatches; the runs of a pull request
 * that it pushes to wait for a person. `message` is that of the pushed commit.
 */
export function startsRuns(event: string, actor: string, message = ""): boolean {
  if (actor === JOB_TOKEN) return event === "workflow_dispatch" || event === "repository_dispatch";
  const isSkipped = /\[(skip ci|ci skip|no ci|skip actions|actions skip)\]/.test(message);
  return !(isSkipped && (event === "push" || event === "pull_request"));
}

// The hook reads a table, because tests also push synchronously, while no server of their process can answer.
const HOOK = `#!/bin/sh
actor=\${REMOTE_USER:-octocat}
while read -r old new ref; do
  if [ -z "$(echo "$old" | tr -d 0)" ]; then kind=create
  elif [ -z "$(echo "$new" | tr -d 0)" ]; then kind=delete
  elif git merge-base --is-ancestor "$old" "$new"; then kind=update
  else kind=force
  fi
  grep -qxF "$actor $kind $ref" refused-pushes || continue
  echo "error: GH013: Repository rule violations found for $ref." >&2
  exit 1
done
`;

/** Makes a bare repository refuse the pushes that the rulesets forbid. The pusher is REMOTE_USER, or else octocat. */
export function enforceRulesets(world: World, repository: string): void {
  mkdirSync(join(repository, "hooks"), { recursive: true });
  writeFileSync(join(repository, "hooks/pre-receive"), HOOK, { mode: 0o755 });
  world.onRulesetChange = () => {
    const refs = new Set(world.rulesets.flatMap(({ conditions }) => refsOf(world, conditions.ref_name.include)));
    const lines = [DEPLOY_KEY, ...world.people.keys()].flatMap((actor) =>
      [...refs].flatMap((ref) =>
        (Object.keys(VIOLATES) as PushKind[])
          .filter((kind) => !mayPush(world, actor, ref.replace("refs/heads/", ""), kind))
          .map((kind) => `${actor} ${kind} ${ref}\n`),
      ),
    );
    writeFileSync(join(repository, "refused-pushes"), lines.join(""));
  };
  world.onRulesetChange();
}
