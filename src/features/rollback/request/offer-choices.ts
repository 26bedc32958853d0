import {
  declareAlike,
  type Release,
  runningRelease,
  type StageReleases,
} from "../../../engine/releases/list-releases.ts";
import type { Advice, NextStep } from "../../../model/next-step.ts";
import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import { resolveRelease, targetsAt } from "./named-target.ts";
import { undoneChanges } from "./prepare-rollback.ts";
import { inStage, type RoleReleases, returnedTo } from "./role-releases.ts";
import { commandOf, type RollbackAsked, type RollbackRefusal } from "./rollback-request.ts";

/** How many earlier releases of each stage are offered if no pull request selects one. */
const MAX_STEPS = 2;

/** Returns why a request would be refused, or null if it would be recorded. */
export type Trial = (asked: RollbackAsked) => Promise<RollbackRefusal | null>;

/**
 * Returns one command for each reading of a request, with the changes that it undoes. Each has passed the trial. Those that
 * leave a pull request in the last stage come last.
 */
export async function offerChoices(
  roles: readonly RoleReleases[],
  asked: RollbackAsked,
  trial: Trial,
): Promise<Advice> {
  const choices = await findChoices(roles, asked, trial);
  const last = roles[0]?.fleet.state.fleet.stages.at(-1)?.name;
  const isForAllStages = asked.pullRequest !== null && asked.to === null && asked.stage === null;
  const leavesLastStage = (step: NextStep): boolean => stageOf(step) !== undefined && stageOf(step) !== last;
  if (last === undefined || !isForAllStages || !choices.some(leavesLastStage)) return choices;

  const lastAlone = await findChoices(roles, { ...asked, stage: last }, trial);
  return [...lastAlone, ...choices.filter((step) => stageOf(step) === undefined), ...choices.filter(leavesLastStage)];
}

function stageOf(step: NextStep): string | undefined {
  return step.do === "roll-back-role" ? step.stage : undefined;
}

async function findChoices(roles: readonly RoleReleases[], asked: RollbackAsked, trial: Trial): Promise<Advice> {
  const pull = asked.to === null ? asked.pullRequest : null;
  const own = { ...asked, units: roles.map(({ unit }) => unit) };
  const scope = roles.map((role) => inStage(role, asked.stage));
  const commits = await candidateCommits(scope, pull, pull === null ? MAX_STEPS : 1);

  const { steps, tooFar } = await tryChoices(roles, commits, { asked: own, trial, pull: pull?.number });
  if (steps.length > 0 && (pull === null || roles.length > 1)) return steps;
  if (roles.length > 1) return (await Promise.all(roles.map((role) => findChoices([role], asked, trial)))).flat();
  if (tooFar.length === 0) return steps;

  // Only a stage that needs several steps is offered the first, so that no other goes back for nothing.
  const stage = tooFar.length === 1 ? (tooFar[0] ?? null) : asked.stage;
  const inThatStage = roles.map((role) => inStage(role, stage));
  const nearest = await candidateCommits(inThatStage, null, 1);
  const first = await tryChoices(roles, nearest, { asked: { ...own, stage }, trial });
  return [...steps, ...first.steps.map((step) => ({ ...step, effect: `${step.effect}; then repeat your comment` }))];
}

interface Question {
  readonly asked: RollbackAsked;
  readonly trial: Trial;
  /** The pull request that every choice has to undo. */
  readonly pull?: number | undefined;
}

interface Choices {
  readonly steps: Advice;
  /** The stages that have no choice, because a comment may not take them back so far at once. */
  readonly tooFar: readonly (string | null)[];
}

async function tryChoices(
  roles: readonly RoleReleases[],
  commits: readonly string[],
  { asked, trial, pull }: Question,
): Promise<Choices> {
  const stages = roles.flatMap((role) => inStage(role, asked.stage).stages);
  const names = [...new Set(stages.map(({ name }) => name).filter((name) => name !== null))];
  const single = names.length > 1 ? names : [asked.stage];

  const steps = new Map<string, NextStep>();
  const served = new Set<string | null>();
  const refused = new Set<string | null>();
  for (const commit of commits)
    for (const stage of new Set([asked.stage, ...single])) {
      const changes = await changesOfChoice(roles, commit, stage);
      const key = [...new Set(changes.map((change) => change.commit))].sort().join();
      // A single stage is another reading only if it undoes less.
      const isOffered = [asked.stage, stage].some((name) => steps.has(`${name} ${key}`));
      const undoesPull = !pull || changes.some((change) => change.pull_request === pull);
      if (changes.length === 0 || isOffered || !undoesPull) continue;

      const choice = { ...asked, to: await nameRelease(roles, commit), stage };
      const refusal = await trial(choice);
      if (refusal?.code === "comment-not-allowed") refused.add(stage);

      const step = stepOf(choice, changes, refusal);
      if (step === null) continue;

      steps.set(`${stage} ${key}`, step);
      served.add(stage);
    }

  const tooFar = served.has(asked.stage) ? [] : single.filter((name) => refused.has(name) && !served.has(name));
  return { steps: [...steps.values()], tooFar };
}

/** Returns null if no option would overcome the refusal. */
function stepOf(
  choice: RollbackAsked,
  changes: readonly RoleChange[],
  refusal: RollbackRefusal | null,
): NextStep | null {
  const effect = `undoes ${nameChanges(changes)}`;
  if (refusal === null) return { ...commandOf(choice), effect };
  if (refusal.code !== "irreversible-release") return null;
  return { ...commandOf({ ...choice, allowsIrreversible: true }), effect: `${effect}, although ${refusal.message}` };
}

async function candidateCommits(
  roles: readonly RoleReleases[],
  pull: RollbackAsked["pullRequest"],
  count: number,
): Promise<readonly string[]> {
  const found: Release[] = [];
  for (const role of roles)
    for (const stage of role.stages) found.push(...(await earlierReleases(role, stage, pull)).slice(0, count));
  found.sort((a, b) => b.generation - a.generation);

  // Only the commit before the merge has the earlier releases of all its roles.
  const beforeMerge = roles.length > 1 && pull?.before ? [pull.before] : [];
  return [...new Set([...beforeMerge, ...found.map(({ commit }) => commit)])];
}

/** Returns the verified releases, newest first, to which a stage can still go back to lose the pull request. */
async function earlierReleases(
  { last, fleet }: RoleReleases,
  stage: StageReleases,
  pull: RollbackAsked["pullRequest"],
): Promise<readonly Release[]> {
  const hasPull = async ({ commit }: Release): Promise<boolean> =>
    pull !== null && (await fleet.commits.isAncestor(pull.after, commit));

  // The choices continue from the last rollback, even if an unreachable node still runs a later release.
  const returned = returnedTo(stage, last);
  const hasLostPull = pull !== null && returned !== undefined && !(await hasPull(returned));
  if (hasLostPull) return [];

  const current = returned ?? runningRelease(stage);
  const older = stage.releases.slice(current ? stage.releases.indexOf(current) + 1 : 0);
  const fitting: Release[] = [];
  for (const release of older) if (release.state === "verified" && !(await hasPull(release))) fitting.push(release);
  return fitting;
}

/** Returns none if a stage has not verified the commit, or if the last rollback has already chosen it for all of them. */
async function changesOfChoice(
  roles: readonly RoleReleases[],
  commit: string,
  stage: string | null,
): Promise<readonly RoleChange[]> {
  const changes: RoleChange[] = [];
  let isRepetition = true;
  for (const role of roles) {
    const targets = await targetsAt(inStage(role, stage), commit, commit);
    if ("code" in targets) return [];
    changes.push(...(await undoneChanges(role.unit, targets, role.fleet)));
    isRepetition &&= [...targets].every(([one, target]) => target === returnedTo(one, role.last));
  }
  return isRepetition ? [] : changes;
}

/** Returns a name such as `v3` if `--to` reads that as this commit. */
async function nameRelease([role, ...others]: readonly RoleReleases[], commit: string): Promise<string> {
  const shortCommit = commit.slice(0, 12);
  if (role === undefined || others.length > 0) return shortCommit;

  const releases = role.stages.flatMap((stage) => stage.releases);
  const name = `v${releases.find((release) => release.commit === commit)?.version}`;
  const named = await resolveRelease(name, [role], role.fleet);
  if (typeof named !== "string") return shortCommit;

  const isSame = await declareAlike(role.unit, role.fleet.state.nodes, [named, commit], role.fleet.commits);
  return isSame ? name : shortCommit;
}
