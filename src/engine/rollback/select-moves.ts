import { stageOf } from "../../desired/stage-of.ts";
import { groupBy } from "../../kit/group-by.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { PastVersion } from "../../plan/rollback/version-history.ts";
import { type NodeRelease, NodeReleases } from "./node-releases.ts";
import type { RollbackAsked, RollbackFleet, RollbackRefusal } from "./rollback-request.ts";

/** A node with the version to which it returns, or null if it stays at its own. */
export interface Move {
  readonly release: NodeRelease;
  readonly to: PastVersion | null;
  /** The commit that brought it the release. Its current one may be that of a later rotation. */
  readonly releasedBy: string;
}

export interface SelectedMoves {
  readonly moves: readonly Move[];
  /** One sentence for each stage that is left at a later version. */
  readonly left: readonly string[];
}

/** The last release of a stage, as the node that got it last has seen it. */
interface Step {
  readonly release: NodeRelease;
  readonly version: PastVersion;
  readonly first: PastVersion;
}

interface Stage {
  readonly name: string;
  readonly releases: readonly NodeRelease[];
  readonly step: Step | undefined;
}

/** Selects the nodes that go back, and their versions. The stages of the nodes in `returned` go no further. */
export async function selectMoves(
  asked: RollbackAsked,
  returned: ReadonlySet<string>,
  fleet: RollbackFleet,
): Promise<SelectedMoves | RollbackRefusal> {
  const reader = new NodeReleases(asked.unit, fleet);
  const { stages: declared } = fleet.state.fleet;
  const nameOf = ({ node }: NodeRelease): string =>
    declared[stageOf(node, declared, fleet.state.roles)]?.name ?? "the fleet";
  const stages: Stage[] = [];
  for (const [name, releases] of groupBy(reader.all, nameOf)) {
    if ((asked.stage ?? name) !== name || releases.some(({ node }) => returned.has(node.name))) continue;
    stages.push({ name, releases, step: await lastStep(releases, reader) });
  }
  if (asked.pullRequest !== null) return movesOfMerge(asked.pullRequest, stages, reader, fleet);
  if (!(await haveSameRelease(stages, reader))) return ambiguousStage(asked, stages);
  const moves = await Promise.all(stages.map((stage) => movesOfStage(stage, reader)));
  return { moves: moves.flat(), left: [] };
}

async function lastStep(releases: readonly NodeRelease[], reader: NodeReleases): Promise<Step | undefined> {
  const steps: Step[] = [];
  for (const release of releases) {
    const predecessor = await reader.predecessorOf(release);
    if (predecessor !== null) steps.push({ release, ...predecessor });
  }
  return latest(steps);
}

function latest(steps: readonly Step[]): Step | undefined {
  return steps.toSorted((a, b) => Date.parse(b.first.at) - Date.parse(a.first.at))[0];
}

/** Returns whether a node runs what the step brought, and would run something else without it. */
async function hasTaken(
  { release: lead, version }: Step,
  release: NodeRelease,
  reader: NodeReleases,
): Promise<boolean> {
  const running = await reader.running(release);
  const after = await reader.declaredAt(lead.current.commit, release);
  const runsIt = after === undefined ? release.current.unitDigest === lead.current.unitDigest : after === running;
  return runsIt && (await reader.declaredAt(version.commit, release)) !== running;
}

async function haveSameRelease(stages: readonly Stage[], reader: NodeReleases): Promise<boolean> {
  const steps = stages.flatMap(({ step }) => step ?? []);
  for (const step of steps)
    for (const other of steps) if (other !== step && !(await hasTaken(step, other.release, reader))) return false;
  return true;
}

/** A node that joined with the release has no version of its own to return to, and follows its stage. */
async function movesOfStage({ releases, step }: Stage, reader: NodeReleases): Promise<readonly Move[]> {
  const moves: Move[] = [];
  for (const release of releases) {
    const goesBack = step !== undefined && (release === step.release || (await hasTaken(step, release, reader)));
    moves.push(
      await moveOf(release, goesBack ? ((await reader.predecessorOf(release)) ?? step).version : null, reader),
    );
  }
  return moves;
}

async function movesOfMerge(
  { before, after }: NonNullable<RollbackAsked["pullRequest"]>,
  stages: readonly Stage[],
  reader: NodeReleases,
  { commits }: RollbackFleet,
): Promise<SelectedMoves> {
  const hasMerge = async ({ commit }: PastVersion): Promise<boolean> =>
    commit === after || commits.isAncestor(after, commit);
  const isChanged = async (release: NodeRelease): Promise<boolean> => {
    const declared = await reader.declaredAt(after, release);
    return declared === undefined || before === null || declared !== (await reader.declaredAt(before, release));
  };
  const targetOf = async (release: NodeRelease, step: Step | undefined): Promise<PastVersion | null> => {
    const own = await reader.predecessorOf(release);
    return (own !== null && !(await hasMerge(own.version)) ? own : step)?.version ?? null;
  };
  const moves: Move[] = [];
  const left: string[] = [];
  for (const { name, releases } of stages) {
    const having: NodeRelease[] = [];
    for (const release of releases)
      if ((await hasMerge(release.current)) && (await isChanged(release))) having.push(release);
    const step = await lastStep(having, reader);
    if (step !== undefined && (await hasMerge(step.version))) {
      left.push(`${name} already runs a later version, from commit ${shortCommit(step)}`);
      continue;
    }
    for (const release of releases)
      moves.push(await moveOf(release, having.includes(release) ? await targetOf(release, step) : null, reader));
  }
  return { moves, left };
}

async function moveOf(release: NodeRelease, to: PastVersion | null, reader: NodeReleases): Promise<Move> {
  const first = to === null ? undefined : (await reader.predecessorOf(release))?.first;
  return { release, to, releasedBy: (first ?? release.current).commit };
}

function shortCommit({ first }: Step): string {
  return first.commit.slice(0, 12);
}

function ambiguousStage({ unit }: RollbackAsked, stages: readonly Stage[]): RollbackRefusal {
  const released = stages.flatMap(({ name, step }) => (step === undefined ? [] : { name, step }));
  const versions = released.map(
    ({ name, step }) => `${name} version ${step.release.marker.proved?.version} (commit ${shortCommit(step)})`,
  );
  return {
    code: "ambiguous-stage",
    message: `the stages run different releases of ${unit}: ${abbreviateList(versions, 10)}`,
    hint: released.map(({ name }) => ({ do: "roll-back-role", unit, stage: name })),
  };
}
