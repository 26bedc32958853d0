import { changedPaths } from "../../../desired/generation-fence.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { Board, BoardUnit } from "../../../model/document/board.ts";
import { formatAdvice, formatCommand } from "../../../model/next-step.ts";
import type { CommandResult } from "../../../output/result.ts";
import { isSettledStatus } from "../../../plan/fleet/unit-status.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { Repository } from "../../../ports/repository.ts";
import { type BoardPorts, type RecordedFleet, readBoard } from "../../board/read-board.ts";
import { listRecipients } from "../../secrets/secret.ts";
import type { BootstrapPorts, CiKey } from "./bootstrap-ports.ts";
import { type BootstrapTarget, refuseBootstrap } from "./preconditions.ts";

/** The commits that are searched for the newest change of the fleet's files. */
const RECENT_COMMITS = 50;

/** Reads the board as it is once the clone is pushed. */
export function readCloneBoard(
  ports: BootstrapPorts,
  { branch, head }: BootstrapTarget,
  store: BoardPorts["store"],
): Promise<RecordedFleet | CommandResult> {
  const repository = { ...ports.repository, main: async () => ({ branch, commit: head }) };
  return readBoard({ ...ports, repository, store });
}

/** Lists the units that a run would continue, or that wait for a person. A node that cannot be reached does not count. */
export function listPendingUnits({ units }: Board, answering: ReadonlySet<string>): readonly BoardUnit[] {
  return units.filter((unit) => {
    if (unit.standing === "silent") return unit.pending.some(({ node }) => answering.has(node));
    if (unit.standing === "scheduled") return unit.next.advice.some((step) => step.do === "reconcile");
    return !isSettledStatus(unit) && unit.standing !== "unsupported";
  });
}

export function describePendingUnits(units: readonly BoardUnit[]): string {
  return abbreviateList(units.map(({ unit, standing }) => `${unit} (${standing === "silent" ? "due" : standing})`));
}

/** The first scheduled run would continue these rollouts while nobody watches, and without a reviewed plan. */
export function refusePendingRollouts(pending: readonly BoardUnit[], { branch, head, pushed }: BootstrapTarget): never {
  const push = pushed === head ? "" : `git push -u origin ${branch}, then `;
  const next = formatAdvice(pending[0]?.next.advice ?? []) || formatCommand("reconcile");
  refuseBootstrap({
    code: "rollouts-pending",
    message: `not everything is rolled out: ${describePendingUnits(pending)}`,
    hint: `finish that from this clone first: ${push}${next}; ${formatCommand("board")} has the details`,
  });
}

/**
 * Returns whether the newest change of the fleet's files is the one that lets CI read the secrets. It gives each role with a secret a
 * rollout that changes nothing, which must not stop a repetition.
 */
export async function isNewestChangeRekey(
  repository: Repository,
  head: string,
  files: DesiredFiles,
  key: CiKey,
): Promise<boolean> {
  if (!listRecipients(files).includes(key.public)) return false;

  for (const commit of (await repository.firstParents?.(head, RECENT_COMMITS)) ?? []) {
    const earlier = await repository.at(commit);
    if (earlier !== undefined && changedPaths(earlier, files).length > 0)
      return !listRecipients(earlier).includes(key.public);
  }
  return false;
}
