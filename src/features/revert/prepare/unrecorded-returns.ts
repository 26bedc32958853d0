import type { DesiredState } from "../../../desired/desired-state.ts";
import { TODAY } from "../../../engine/deployed/earlier-commits.ts";
import type { FleetHistory } from "../../../engine/releases/fleet-history.ts";
import { describeUnrecordedCode } from "../../../plan/data/unrecorded-code.ts";
import { releaseOn } from "../../../plan/record/release-on.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { assignmentsOf } from "../../../units/index.ts";

interface UnrecordedReturn {
  readonly unit: string;
  readonly nodes: readonly string[];
  readonly reason: string;
}

/** Lists where a revert of `main` takes back running code that may have converted data, and that the judge has no record of. */
export async function listUnrecordedReturns(
  main: DesiredState,
  { state, observedState, commits }: FleetHistory,
): Promise<readonly UnrecordedReturn[]> {
  const found: UnrecordedReturn[] = [];
  for (const node of state.nodes)
    for (const role of assignmentsOf(node, state)) {
      const { unit } = role;
      const describeSince = (later: DesiredState | null): string | undefined => {
        const own = later && assignmentIn(later, unit, node.name);
        return own && own.digest !== role.digest ? describeUnrecordedCode(role, own)[0] : undefined;
      };
      if (describeSince(main) === undefined) continue;

      // The node may have gone back already, or may never have got that code.
      const commit = releaseOn(node.name, unit, observedState).present?.commit;
      const data = commit ? describeSince(await commits.load(commit, unit, TODAY)) : undefined;
      if (data !== undefined) found.push({ unit, nodes: [node.name], reason: `it keeps ${data}` });
    }

  const alike = Map.groupBy(found, ({ unit, reason }) => `${unit} ${reason}`);
  return [...alike.values()].flatMap((those) =>
    those.slice(0, 1).map((first) => ({ ...first, nodes: those.flatMap(({ nodes }) => nodes) })),
  );
}
