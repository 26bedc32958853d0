import type { Advice, NextStep } from "../../model/next-step.ts";
import type { RoleChange } from "../../model/observed/rollback-events.ts";
import { nameChanges } from "../../plan/rollback/role-rollback.ts";
import { declareAlike, type Release, runningRelease } from "../releases/list-releases.ts";
import { resolveRelease, targetsAt } from "./named-target.ts";
import { undoneChanges } from "./prepare-rollback.ts";
import { inStage, type RoleReleases } from "./role-releases.ts";
import { commandOf, type RollbackAsked, type RollbackRefusal } from "./rollback-request.ts";

/** How many earlier releases of each stage are offered if no pull request selects one. */
const MAX_STEPS = 2;

/** Returns why a request would be refused, or null if it would be recorded. */
export type Trial = (asked: RollbackAsked) => Promise<RollbackRefusal | null>;

/** Returns one command for each reading of a request, with the changes that it undoes. Each has passed the trial. */
export async function offerChoices(
  roles: readonly RoleReleases[],
  asked: RollbackAsked,
  trial: Trial,
): Promise<Advice> {
  const pull = asked.to === null ? asked.pullRequest : null;
  const own = { ...asked, units: roles.map(({ unit }) => unit) };
  const scope = roles.map((role) => inStage(role, asked.stage));
  const commits = await candidateCommits(scope, pull, pull === null ? MAX_STEPS : 1);
  const { steps, refusals } = await tryChoices(roles, commits, { asked: own, trial, pull: pull?.number });
  if (steps.length > 0) return steps;
  if (roles.length > 1) return (await Promise.all(roles.map((role) => offerChoices([role], asked, trial)))).flat();
  if (!refusals.includes("comment-not-allowed")) return [];
  const first = await tryChoices(roles, await candidateCommits(scope, null, 1), { asked: own, trial });
  return first.steps.map((step) => ({ ...step, effect: `${step.effect}; then repeat your comment` }));
}

interface Question {
  readonly asked: RollbackAsked;
  readonly trial: Trial;
  /** The pull request that every choice has to undo. */
  readonly pull?: number | undefined;
}

async function tryChoices(
  roles: readonly RoleReleases[],
  commits: readonly string[],
  { asked, trial, pull }: Question,
): Promise<{ readonly steps: Advice; readonly refusals: readonly string[] }> {
  const names = [
    ...new Set(roles.flatMap((role) => inStage(role, asked.stage).stages.flatMap(({ name }) => name ?? []))),
  ];
  const steps = new Map<string, NextStep>();
  const refusals: string[] = [];
  for (const commit of commits)
    for (const stage of [asked.stage, ...(names.length > 1 ? names : [])]) {
      const changes = await changesOfChoice(roles, commit, stage);
      const key = [...new Set(changes.map((one) => one.commit))].sort().join();
      // A single stage is another reading only if it undoes less.
      if (key === "" || steps.has(key) || (pull && !changes.some((one) => one.pull_request === pull))) continue;
      const choice = { ...asked, to: await nameRelease(roles, commit), stage };
      const refusal = await trial(choice);
      const effect = `undoes ${nameChanges(changes)}`;
      if (refusal === null) steps.set(key, { ...commandOf(choice), effect });
      else if (refusal.code === "irreversible-release")
        steps.set(key, {
          ...commandOf({ ...choice, allowsIrreversible: true }),
          effect: `${effect}, although ${refusal.message}`,
        });
      else refusals.push(refusal.code);
    }
  return { steps: [...steps.values()], refusals };
}

async function candidateCommits(
  roles: readonly RoleReleases[],
  pull: RollbackAsked["pullRequest"],
  count: number,
): Promise<readonly string[]> {
  const found: Release[] = [];
  for (const { stages, fleet } of roles)
    for (const stage of stages) {
      const running = runningRelease(stage);
      const older = stage.releases.slice(running ? stage.releases.indexOf(running) + 1 : 0);
      const fitting: Release[] = [];
      for (const release of older.filter(({ state }) => state === "verified"))
        if (pull === null || !(await fleet.commits.isAncestor(pull.after, release.commit))) fitting.push(release);
      found.push(...fitting.slice(0, count));
    }
  found.sort((a, b) => b.generation - a.generation);
  // Only the commit before the merge has the earlier releases of all its roles.
  const beforeMerge = roles.length > 1 && pull?.before ? [pull.before] : [];
  return [...new Set([...beforeMerge, ...found.map(({ commit }) => commit)])];
}

/** Returns none if a stage has not verified the commit. */
async function changesOfChoice(
  roles: readonly RoleReleases[],
  commit: string,
  stage: string | null,
): Promise<readonly RoleChange[]> {
  const changes: RoleChange[] = [];
  for (const role of roles) {
    const targets = await targetsAt(inStage(role, stage), commit, commit);
    if ("code" in targets) return [];
    changes.push(...(await undoneChanges(role.unit, targets, role.fleet)));
  }
  return changes;
}

/** Returns a name such as `v3` if `--to` reads that as this commit. */
async function nameRelease([role, ...others]: readonly RoleReleases[], commit: string): Promise<string> {
  const releases = role?.stages.flatMap((stage) => stage.releases) ?? [];
  const name = `v${releases.find((one) => one.commit === commit)?.version}`;
  const named = role && others.length === 0 ? await resolveRelease(name, [role], role.fleet) : null;
  const isSame =
    role &&
    typeof named === "string" &&
    (await declareAlike(role.unit, role.fleet.state.nodes, [named, commit], role.fleet.commits));
  return isSame ? name : commit.slice(0, 12);
}
