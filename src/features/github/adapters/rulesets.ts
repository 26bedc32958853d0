import type { OwnRuleset } from "../../../model/github/forge.ts";
import type { RepositoryAdmin, RequiredCheck, RulesetChange } from "../../../ports/repository-admin.ts";
import { callGitHub } from "./call-github.ts";
import type { GitHubResponseData } from "./client.ts";
import { type GitHubRepo, PAGE_SIZE } from "./repo.ts";

type Ruleset = GitHubResponseData<"repos", "getRepoRuleset">;
type Rule = NonNullable<Ruleset["rules"]>[number];
type BypassActor = NonNullable<Ruleset["bypass_actors"]>[number];

const PREFIX = "rollcall: ";
const RULE_TYPES = { update: "update", deletion: "deletion", "force-push": "non_fast_forward" } as const;
const DEPLOY_KEYS: BypassActor = { actor_type: "DeployKey", actor_id: null, bypass_mode: "always" };
/** The role of repository administrators has this id in every repository. */
const ADMINS: BypassActor = { actor_type: "RepositoryRole", actor_id: 5, bypass_mode: "always" };

export function gitHubRulesetsApi({ client, place }: GitHubRepo): Pick<RepositoryAdmin, "ownRulesets" | "saveRuleset"> {
  const { repos } = client.rest;
  // The list has neither rules nor bypass actors.
  async function read(isWanted: (name: string) => boolean): Promise<readonly Ruleset[]> {
    const listed = await client.paginate(repos.getRepoRulesets, { ...place, ...PAGE_SIZE, includes_parents: false });
    const found: Ruleset[] = [];
    for (const { id } of listed.filter(({ name }) => isWanted(name)))
      found.push((await repos.getRepoRuleset({ ...place, ruleset_id: id })).data);
    return found;
  }

  return {
    ownRulesets: () => callGitHub(async () => (await read((name) => name.startsWith(PREFIX))).map(ownRuleset)),
    saveRuleset: (change) =>
      callGitHub(async () => {
        const name = PREFIX + change.name;
        const [before] = await read((other) => other === name);
        const ruleset = {
          ...place,
          name,
          target: "branch",
          enforcement: "active",
          conditions: { ref_name: amendedRefs(before, change) },
          bypass_actors: amendedActors(before?.bypass_actors ?? [], change),
          rules: amendedRules(before?.rules ?? [], change),
        } as const;

        return before === undefined
          ? repos.createRepoRuleset(ruleset)
          : repos.updateRepoRuleset({ ...ruleset, ruleset_id: before.id });
      }),
  };
}

function ownRuleset({ id, name, enforcement, rules = [], bypass_actors: actors = [] }: Ruleset): OwnRuleset {
  return {
    id,
    name: name.slice(PREFIX.length),
    isActive: enforcement === "active",
    approvals: ruleOf(rules, "pull_request")?.parameters?.required_approving_review_count ?? null,
    apps: actors.filter(({ actor_type }) => actor_type === "Integration").map(({ actor_id }) => Number(actor_id)),
    adminsBypass: actors.some((actor) => isSameActor(actor, ADMINS) && actor.bypass_mode !== "pull_request"),
  };
}

function ruleOf<Type extends Rule["type"]>(
  rules: readonly Rule[],
  type: Type,
): Extract<Rule, { type: Type }> | undefined {
  return rules.find((rule): rule is Extract<Rule, { type: Type }> => rule.type === type);
}

function isSameActor(one: BypassActor, other: BypassActor): boolean {
  return one.actor_type === other.actor_type && (one.actor_id ?? null) === other.actor_id;
}

function amendedRefs(
  before: Ruleset | undefined,
  { branches }: RulesetChange,
): { include: string[]; exclude: string[] } {
  const { include = [], exclude = [] } = before?.conditions?.ref_name ?? {};
  const wanted = branches === "default" ? ["~DEFAULT_BRANCH"] : branches.map((branch) => `refs/heads/${branch}`);
  return { include: [...new Set([...include, ...wanted])], exclude };
}

function amendedActors(
  before: readonly BypassActor[],
  { deployKeysBypass, adminsBypass, app }: RulesetChange,
): BypassActor[] {
  const amend = (actors: readonly BypassActor[], actor: BypassActor, isListed: boolean | undefined): BypassActor[] =>
    isListed === undefined
      ? [...actors]
      : [...actors.filter((other) => !isSameActor(other, actor)), ...(isListed ? [actor] : [])];
  const actors = amend(amend(before, DEPLOY_KEYS, deployKeysBypass), ADMINS, adminsBypass);
  return app === undefined
    ? actors
    : amend(actors, { actor_type: "Integration", actor_id: app, bypass_mode: "pull_request" }, true);
}

function amendedRules(before: readonly Rule[], { restricts = [], check, approvals }: RulesetChange): Rule[] {
  const wanted: Rule[] = [
    ...restricts.map((restriction): Rule => ({ type: RULE_TYPES[restriction] })),
    ...(check === undefined ? [] : [checkRule(before, check)]),
    ...(approvals === undefined ? [] : [pullRequestRule(before, approvals)]),
  ];
  return [...before.filter(({ type }) => ruleOf(wanted, type) === undefined), ...wanted];
}

function checkRule(before: readonly Rule[], { name, app }: RequiredCheck): Rule {
  const parameters = ruleOf(before, "required_status_checks")?.parameters;
  const others = parameters?.required_status_checks.filter(({ context }) => context !== name) ?? [];
  return {
    type: "required_status_checks",
    parameters: {
      strict_required_status_checks_policy: false,
      ...parameters,
      required_status_checks: [...others, { context: name, ...(app !== null && { integration_id: app }) }],
    },
  };
}

function pullRequestRule(before: readonly Rule[], approvals: number): Rule {
  // Both settings need a second person, so they would lock out someone who works alone.
  const isReviewed = approvals > 0;
  return {
    type: "pull_request",
    parameters: {
      required_review_thread_resolution: false,
      ...ruleOf(before, "pull_request")?.parameters,
      required_approving_review_count: approvals,
      dismiss_stale_reviews_on_push: true,
      require_code_owner_review: isReviewed,
      require_last_push_approval: isReviewed,
    },
  };
}
