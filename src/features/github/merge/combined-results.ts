import type { DesiredState } from "../../../desired/desired-state.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import type { Repository } from "../../../ports/repository.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import type { UnreadMerge } from "./unread-merges.ts";

/** A commit whose results someone has reviewed. */
interface ShownCommit {
  readonly commit: string;
  /** Returns whether the review covers a unit. By default it covers all. */
  readonly covers?: (unit: string) => boolean;
}

interface Judged {
  /** The commits whose plans people have read, and those that earlier runs have admitted. */
  readonly shown: readonly ShownCommit[];
  /** Oldest first. */
  readonly unread: readonly UnreadMerge[];
}

/** Finds nodes on which a unit would end up as no reviewed plan had it, because two pull requests altered the same result. */
export async function findUnreviewedCombinations(
  repository: Pick<Repository, "at">,
  state: DesiredState,
  fresh: PlanDocument,
  { shown, unread }: Judged,
): Promise<readonly Escalation[]> {
  const changing = new Set(fresh.units.flatMap(({ waves }) => waves.flatMap(({ nodes }) => nodes)));
  const unseen = resultsOf(state, changing);
  const seen = new Set<string>();

  const readResults = async ({ commit, covers = () => true }: ShownCommit): Promise<ReadonlyMap<string, string>> => {
    const files = unseen.size === 0 ? undefined : await repository.at(commit);
    const loaded = files === undefined ? null : loadDesired(files).state;
    const results = loaded === null ? [] : [...resultsOf(loaded, changing)];
    return new Map(results.filter(([key]) => covers(key.slice(0, key.lastIndexOf(" ")))));
  };
  const markSeen = (key: string, digest: string): void => {
    seen.add(`${key} ${digest}`);
    if (unseen.get(key) === digest) unseen.delete(key);
  };

  for (const commit of shown) for (const [key, digest] of await readResults(commit)) markSeen(key, digest);

  // The run judges an unread merge against its real parent, so its result is as reviewed as that parent.
  for (const { parent, commit, units } of unread) {
    const before = await readResults({ commit: parent });
    for (const [key, digest] of await readResults({ commit, covers: (unit) => units.includes(unit) }))
      if (seen.has(`${key} ${before.get(key)}`)) markSeen(key, digest);
  }

  return fresh.units.flatMap(({ unit, waves }): Escalation[] => {
    const nodes = waves.flatMap((wave) => wave.nodes).filter((node) => unseen.has(`${unit} ${node}`));
    const text = `several pull requests changed ${unit}, and no plan showed the combined result`;
    return nodes.length === 0 ? [] : [{ code: "unit", unit, nodes: nodes.sort(), subject: "", text }];
  });
}

function resultsOf(state: DesiredState, names: ReadonlySet<string>): Map<string, string> {
  const nodes = state.nodes.filter(({ name }) => names.has(name));
  return new Map(
    nodes.flatMap((node) =>
      comparedAssignmentsOf(node, state).map(({ unit, digest }) => [`${unit} ${node.name}`, digest]),
    ),
  );
}
