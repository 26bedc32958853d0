import { parse } from "yaml";
import { FLEET_FILE } from "../../../desired/layout.ts";
import { type Merge, MergeHistory, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { UnreviewedHold } from "../../../model/observed/node-record.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import type { Repository } from "../../../ports/repository.ts";
import { unitsOf } from "../../../units/index.ts";
import type { CheckedMerge } from "../../rollouts/reconcile/reconcile-options.ts";
import { findHeldUnits } from "../plan/held-units.ts";
import type { ReviewPorts, Reviews } from "./reviews.ts";

interface Excess extends Pick<Reviews, "commits"> {
  /** The commit from which reviews were compared. */
  readonly since: string;
  readonly escalations: readonly Escalation[];
}

/**
 * Returns the hold that keeps an excess from the nodes while other rollouts continue. Returns null if the whole run has
 * to stop, because trust and the settings of fleet.yaml take effect without any unit being applied.
 */
export async function findUnreviewedHold(
  ports: ReviewPorts,
  main: CheckedMerge,
  { since, commits, escalations }: Excess,
): Promise<UnreviewedHold | null> {
  if (commits === null || !main.lineage.descends || escalations.some(({ code }) => code === "trust")) return null;

  const history = new MergeHistory({ ...ports, forge: WITHOUT_GITHUB }, main);
  const changes = [];
  for (const own of Map.groupBy(commits, ({ commit, pullRequest }) => pullRequest ?? commit).values()) {
    const newest = own[0];
    const oldest = own.at(-1);
    if (newest === undefined || oldest === undefined) continue;
    const merge = { before: (await history.fleetCommitAt(oldest.commit))?.firstParent ?? null, after: newest.commit };
    changes.push({ merge, pullRequest: newest.pullRequest, units: await history.unitsOf(merge) });
  }

  const causes = [...new Set(escalations.map(({ unit }) => unit))].sort();
  const held = findHeldUnits(causes, changes, unitsOf(main.state, main.observedState));
  const concerned = changes.filter(({ units }) => units.some((unit) => held.has(unit)));
  for (const { merge } of concerned) if (await changesSettings(ports.repository, merge)) return null;

  return {
    since,
    causes,
    units: [...held].sort(),
    pull_requests: concerned.flatMap((review) => review.pullRequest ?? []),
  };
}

/** Returns whether a merge changed anything in fleet.yaml besides the generation. A file that cannot be read counts. */
async function changesSettings(repository: Pick<Repository, "at">, { before, after }: Merge): Promise<boolean> {
  const settingsAt = async (commit: string | null): Promise<string | null> => {
    const content = commit === null ? undefined : (await repository.at(commit))?.read(FLEET_FILE);
    if (content === undefined) return null;

    try {
      return stableJson({
        ...parse(new TextDecoder().decode(content.bytes()), { schema: "failsafe" }),
        generation: "",
      });
    } catch {
      return null;
    }
  };
  const old = await settingsAt(before);
  return old === null || old !== (await settingsAt(after));
}
