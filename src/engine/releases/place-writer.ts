import type { Writer } from "../../model/node/release-record.ts";
import { isVerifiedWriter } from "../../plan/record/release-on.ts";
import { codeOfRole, convertAlike, partsFor } from "../../plan/record/role-code.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";

const MAX_COMMITS = 100;
/** A rewritten history may count its generations from the start, so these are compared whatever theirs are. */
const MIN_COMMITS = 10;

/** Finds the newest commit of main that has a writer's release, as after a trial that was merged, or a squashed history. */
export async function findCommitOfWriter(node: string, writer: Writer, fleet: FleetHistory): Promise<string | null> {
  const commits = (await fleet.commits.listFrom?.(TODAY.peers, MAX_COMMITS)) ?? [];

  for (const [index, commit] of commits.entries()) {
    const then = await fleet.commits.load(commit, writer.unit);
    if (then === null) continue;
    if (index >= MIN_COMMITS && then.fleet.generation < writer.generation) break;

    const role = assignmentIn(then, writer.unit, node);
    if (role !== undefined && isReleaseOf(role, node, writer, fleet)) return commit;
  }
  return null;
}

function isReleaseOf(role: Assignment, node: string, writer: Writer, { observedState }: FleetHistory): boolean {
  const { code } = writer;
  if (code === null) return isVerifiedWriter(node, writer, role.digest, observedState);
  return convertAlike(partsFor(code.data, codeOfRole(role)), code.parts);
}
