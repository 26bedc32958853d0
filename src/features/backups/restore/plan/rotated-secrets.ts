import { abbreviateList } from "../../../../kit/text.ts";
import { managedSecret, secretFile, withoutRevision } from "../../../../model/secret/managed-secret.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../../../model/secret/rekeyed-secrets.ts";
import { attemptsOf } from "../../../../plan/releases/attempts.ts";
import type { History } from "../../../../ports/history.ts";
import { BACKUP_ENV_FILE } from "../../../../resources/data/node-records.ts";
import { asEnv } from "../../../../resources/env/env-spec.ts";
import { secretRefsOf } from "../../../../resources/marked-secrets.ts";
import { declaredPath } from "../../../../resources/paths/declared-path.ts";
import { assignmentIn } from "../../../../units/assignment-in.ts";
import type { Assignment } from "../../../../units/contract.ts";
import { comparedAssignmentsOf } from "../../../../units/index.ts";
import { dataOf } from "../../../../units/node-data.ts";
import type { PlannedRestore } from "../planned-restore.ts";
import type { RestoreFleet } from "../restore-run.ts";

// Git tells which secrets have changed, so a snapshot needs no hash from which one could be guessed.

export interface FleetWithHistory extends RestoreFleet {
  readonly history: Pick<History, "before" | "commit" | "newestChange">;
}

/** Names the role's secrets that have changed since a snapshot, in which a database still has its earlier password. */
export async function describeRotatedSecrets(
  planned: PlannedRestore,
  fleet: FleetWithHistory,
): Promise<readonly string[]> {
  const { data, snapshot } = planned;
  const present = [...new Set(data.role.resources.flatMap(secretRefsOf))];
  if (snapshot === null || present.length === 0) return [];

  const managed = present.filter((reference) => managedSecret(reference) !== null);
  const earlier = managed.length === 0 ? [] : await listEarlierSecrets(planned, new Date(snapshot.at), fleet);
  const changed = managed.filter((reference) => earlier?.includes(reference) === false);
  const unknown = present.filter((reference) => earlier === null || !managed.includes(reference));

  const since = `since the snapshot of ${data.set.name}`;
  const notes: string[] = [];
  if (changed.length > 0)
    notes.push(`changed ${since}, whose data may need the earlier value: ${changed.map(withoutRevision).join(", ")}`);
  if (unknown.length > 0)
    notes.push(
      `git cannot tell whether ${abbreviateList(unknown.map(withoutRevision))} changed ${since}; if so, its data may need the earlier value`,
    );
  return notes;
}

/** Returns the secrets that the data's role had at a time, or null. Without a log of the node, it is taken to have followed main. */
async function listEarlierSecrets(
  { data, repository }: PlannedRestore,
  time: Date,
  { state, commit: main, recorder, commits, history }: FleetWithHistory,
): Promise<readonly string[] | null> {
  const allNames = state.nodes.map(({ name, aliases }) => [name, ...aliases]);
  const names = allNames.find((own) => own.includes(repository)) ?? [repository];
  const verified = attemptsOf(recorder.observedState.rollouts, data.role.unit)
    .filter(({ node, result, at }) => names.includes(node) && result === "verified" && new Date(at) <= time)
    .toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
  const commit = verified.at(-1)?.commit ?? (await history.before(main, time));

  const then = commit === null ? null : await commits.load(commit, data.role.unit);
  const node = then?.nodes.find(({ name }) => names.includes(name));
  if (then === null || node === undefined) return null;

  const holder = dataOf(comparedAssignmentsOf(node, then)).find(({ set }) => set.name === data.set.name);
  const rekeyed = readRekeyedSecrets(state.secretFiles);
  return holder?.role.resources.flatMap(secretRefsOf).map((reference) => rekeyedReference(reference, rekeyed)) ?? null;
}

/** Only a machine with the earlier password can add a new one. Names the commit of its last rotation, if git has one. */
export async function describeRotatedPassword(
  unit: string,
  node: string,
  { state, commit: main, commits, history }: FleetWithHistory,
): Promise<readonly string[]> {
  const reference = findPassword(assignmentIn(state, unit, node));
  const secret = managedSecret(reference ?? "");
  const rotation = secret && (await history.newestChange([secretFile(secret.name)], main));
  if (rotation === null) return [];

  const parent = (await history.commit(rotation))?.firstParent;
  const before = parent ? await commits.load(parent, unit) : null;
  const earlier = before && findPassword(assignmentIn(before, unit, node));
  if (!earlier || earlier === reference) return [];

  const way = "revert that change, restore with the earlier password, and then rotate again";
  return [`commit ${rotation.slice(0, 12)} changed the backup's password; if the lost machine never got it, ${way}`];
}

function findPassword(role: Assignment | undefined): string | undefined {
  const file = role?.resources.find((resource) => declaredPath(resource) === BACKUP_ENV_FILE);
  if (file === undefined) return undefined;

  const password = JSON.stringify(asEnv(file.spec)?.vars.RESTIC_PASSWORD ?? "");
  return secretRefsOf(file).find((reference) => password.includes(reference));
}
