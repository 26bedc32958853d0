import type { DesiredState } from "../../desired/desired-state.ts";
import type { Writer } from "../../model/node/release-record.ts";
import { isVerifiedWriter } from "../../plan/record/release-on.ts";
import { codeOfRole, convertAlike, partsFor } from "../../plan/record/role-code.ts";
import { attemptsOf } from "../../plan/releases/attempts.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";

const MAX_COMMITS = 100;
/** A rewritten history may count its generations from the start, so these are compared whatever theirs are. */
const MIN_COMMITS = 10;

/** Finds the newest commit of main that has a writer's release, as after a trial that was merged, or a squashed history. */
export async function findCommitOfWriter(node: string, writer: Writer, fleet: FleetHistory): Promise<string | null> {
  const names = [node, ...(nodeIn(fleet.state, node)?.aliases ?? [])];
  // A commit from before a trial is not its merge: main may have had that code, and reverted it.
  const isRewritten = writer.commit !== null || fleet.state.fleet.generation < writer.generation;
  const alwaysCompared = isRewritten ? MIN_COMMITS : 0;

  // Neither is a commit that the node got earlier, as after a force-push that has dropped a second attempt.
  const attempts = attemptsOf(fleet.observedState.rollouts, writer.unit);
  const applied = new Set(attempts.filter((attempt) => names.includes(attempt.node)).map(({ commit }) => commit));

  for await (const { index, commit, state } of readMain(writer.unit, fleet)) {
    const mayBeRewritten = index < alwaysCompared && !applied.has(commit);
    if (!mayBeRewritten && state.fleet.generation < writer.generation) break;

    const roles = names.flatMap((name) => assignmentIn(state, writer.unit, name) ?? []);
    if (roles.some((role) => isReleaseOf(role, node, writer, fleet))) return commit;
  }
  return null;
}

/** Finds the commit that main had when a writer that it lacks reached the data. */
export async function findMainAtVisit(writer: Writer, fleet: FleetHistory): Promise<string | null> {
  for await (const { commit, state } of readMain(writer.unit, fleet))
    if (state.fleet.generation <= writer.generation) return commit;
  return null;
}

interface MainCommit {
  readonly index: number;
  readonly commit: string;
  readonly state: DesiredState;
}

/** Yields the readable commits of main, newest first. */
async function* readMain(unit: string, { commits }: FleetHistory): AsyncGenerator<MainCommit> {
  const listed = (await commits.listFrom?.(TODAY.peers, MAX_COMMITS)) ?? [];
  for (const [index, commit] of listed.entries()) {
    const state = await commits.load(commit, unit);
    if (state !== null) yield { index, commit, state };
  }
}

function isReleaseOf(role: Assignment, node: string, writer: Writer, { observedState }: FleetHistory): boolean {
  const { code } = writer;
  if (code === null) return isVerifiedWriter(node, writer, role.digest, observedState);
  return convertAlike(partsFor(code.data, codeOfRole(role)), code.parts);
}
