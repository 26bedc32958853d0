import { nodeTarget } from "../../../engine/node/node-work.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { describeUnreadableSnapshot } from "../../../model/data/snapshot.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import { dataOf } from "../../../units/node-data.ts";
import { withLeadingNode } from "../../../workspace/leading-node.ts";
import { loadMainRun, type MainRunPorts } from "../../rollouts/main-run.ts";
import { snapshotsJson } from "../data-json.ts";
import { NodeRepository } from "../node-repository.ts";
import { resolveDataSubject } from "./data-subject.ts";
import { type ListedData, renderSnapshots } from "./render-snapshots.ts";

/** Runs `rollcall backup --list`. The nodes read their repositories, and nothing is locked or recorded. */
export async function runListSnapshots(
  ports: MainRunPorts,
  first: string,
  names: readonly string[],
): Promise<CommandResult> {
  const main = await loadMainRun(ports);
  if ("exitCode" in main) return main;

  const { state } = main.merged;
  const { unit, nodes } = withLeadingNode(state, { unit: first, nodes: names });
  const subject = resolveDataSubject(state, unit, nodes);
  if ("code" in subject) return refused(subject, EXIT.refused);

  const listed: ListedData[] = [];
  for (const node of subject.nodes) {
    const repository = new NodeRepository(nodeTarget(state, node), main.run);
    const roles = comparedAssignmentsOf(node, state).filter((role) => unit === null || role.unit === unit);
    for (const { set } of dataOf(roles)) {
      const place = { node: node.name, name: set.name };
      try {
        const list = await repository.listSnapshots(set.name);
        listed.push({
          ...place,
          snapshots: list.snapshots.filter((snapshot) => snapshot.state !== "unfinished"),
          error: list.hasUnreadable ? describeUnreadableSnapshot(list) : null,
        });
      } catch (error) {
        if (!(error instanceof ExpectedError)) throw error;
        listed.push({ ...place, snapshots: [], error: error.message });
      }
    }
  }

  return {
    exitCode: listed.some(({ error }) => error !== null) ? EXIT.failed : EXIT.ok,
    document: snapshotsJson(listed),
    text: (paint) => renderSnapshots(first, listed, paint),
  };
}
