import {
  declareAlike,
  listReleases,
  type Release,
  releaseBefore,
  runningRelease,
  type StageReleases,
} from "../../../engine/releases/list-releases.ts";
import { changesOf, type MergedFleet } from "../../../engine/releases/release-changes.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { NodeFinding } from "../../../plan/status/excluded-findings.ts";
import { isUnhealthy, type Suspect } from "../../audit/report/suspects.ts";
import { prepareRequest } from "../../rollback/request/prepare-request.ts";

/** Finds the release that each unhealthy role runs on its nodes, newest first. A first version is none to go back from. */
export async function findSuspects(fleet: MergedFleet, findings: readonly NodeFinding[]): Promise<readonly Suspect[]> {
  const unhealthy = findings.filter((finding) => isUnhealthy(finding) && parseUnit(finding.unit)?.kind === "role");
  const suspects = new Map<string, Suspect>();
  for (const [unit, own] of Map.groupBy(unhealthy, (finding) => finding.unit)) {
    const names = new Set(own.map(({ node }) => node));
    const stages = await listReleases(unit, fleet, 2);
    for (const stage of stages)
      for (const release of stage.releases) {
        const nodes = release.nodes.flatMap(({ node }) => (names.has(node.name) ? node.name : []));
        if (nodes.length === 0 || releaseBefore(stage, release) === undefined) continue;

        const change = (await changesOf(unit, stage, release, fleet)).at(-1);
        const commit = change?.commit ?? release.commit;
        const known = suspects.get(`${unit} ${commit}`);
        const isAlone = known === undefined && !(await runsEverywhere(unit, release, stages, fleet));
        suspects.set(`${unit} ${commit}`, {
          unit,
          nodes: [...(known?.nodes ?? []), ...nodes],
          at: known?.at ?? release.at,
          change: { commit, pullRequest: change?.pull_request ?? null },
          stage: (isAlone && stage.name) || undefined,
        });
      }
  }

  const judged: Suspect[] = [];
  for (const suspect of suspects.values())
    judged.push({ ...suspect, isIrreversible: await isIrreversible(suspect, fleet) });
  return judged.sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
}

async function isIrreversible({ unit, stage }: Suspect, fleet: MergedFleet): Promise<boolean> {
  const trial = await prepareRequest(
    {
      units: [unit],
      stage: stage ?? null,
      to: null,
      reason: "",
      without: [],
      allowsIrreversible: false,
      allowsSeveral: false,
      dryRun: true,
      comment: null,
      pullRequest: null,
    },
    fleet,
  );
  return "code" in trial && trial.code === "irreversible-release";
}

async function runsEverywhere(
  unit: string,
  { commit }: Release,
  stages: readonly StageReleases[],
  { commits }: MergedFleet,
): Promise<boolean> {
  for (const stage of stages)
    if (!(await declareAlike(unit, stage.nodes, [commit, runningRelease(stage)?.commit ?? commit], commits)))
      return false;
  return true;
}
