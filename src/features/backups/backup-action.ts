import { compareWithFacts, type ObservedNode } from "../../engine/node/observe-node.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { applySteps } from "../../engine/visit/converge-node.ts";
import { abbreviateList } from "../../kit/text.ts";
import { withCause } from "../../model/node/failure-cause.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { unitId } from "../../model/unit.ts";
import { describeSkippedDrill } from "../../resources/data/backup-facts.ts";
import { type DataSet, storageOf } from "../../resources/data/data-set.ts";
import { dataStatusOf, installedBackup, listCoveredData } from "../../resources/data/node-records.ts";
import { describeUnclassifiedStorage } from "../../resources/data/unclassified-storage.ts";
import { updateEmptiness } from "../../resources/data/update-emptiness.ts";
import { runBackupCommand, TRANSFER_MS } from "../../shell/backup/backup-operations.ts";
import type { Assignment } from "../../units/contract.ts";
import { dataOf, firstStartOf } from "../../units/node-data.ts";
import type { ActionAttempt, ActionOnNode, OperatorAction } from "../restarts/actions/contract.ts";
import { backupStep } from "./node-repository.ts";

/** Returns the action that backs up the data of a role or of whole nodes now, or drills its newest backup. */
export function backupAction(isDrill: boolean): OperatorAction {
  return {
    name: isDrill ? "drill" : "backup",
    interrupts: false,
    needsFinishedChanges: false,
    takesNodesAlone: true,
    prepare: (role, _roles, named) => ({
      // Without the words, the log could not be told from that of a role with the name `nodes`.
      arguments: role === null ? { words: [...named] } : {},
      whyUnfit: (roles) => (dataOf(roles).length > 0 ? null : describeNoData(role, roles)),
      targets: (roles) => ({ services: [], stops: dataOf(roles).map(({ set }) => set.name) }),
      instancesOf: () => ({}),
      perform: (attempt, run) => runScript({ isDrill, isWholeNode: role === null }, attempt, run),
      recheck: ({ work }) => ({ node: work.node.name, outcome: "converged", message: "" }),
    }),
  };
}

function describeNoData(role: string | null, applied: readonly Assignment[]): string {
  if (role === null) return "no role with a stack or data directory is applied there";

  const unit = unitId("role", role);
  if (applied.length === 0) return `no version of ${unit} from main is applied there`;
  return `${unit} has no stack or data directory there; for all of a node's data, name only the node`;
}

/** A stack without storage has nothing to drill, which must not fail the others. */
function selectDrilled(sets: readonly DataSet[], { facts }: ObservedNode): readonly DataSet[] {
  const stored = sets.filter((set) => storageOf(set, "covered").length > 0 || dataStatusOf(set.name, facts).saved);
  return stored.length > 0 ? stored : sets;
}

async function runScript(
  { isDrill, isWholeNode }: { readonly isDrill: boolean; readonly isWholeNode: boolean },
  { isolation, current }: ActionAttempt,
  run: RunContext,
): Promise<ActionOnNode> {
  const { work } = isolation.before;
  const outcome = (code: NodeOutcome["outcome"], message: string): NodeOutcome => {
    return { node: work.node.name, outcome: code, message: run.secrets.redact(message) };
  };
  if (installedBackup(current.facts) === null)
    return { outcome: outcome("failed", "it takes no backups; give it a role with a backup resource"), after: current };

  // A rebuilt machine has nothing of a stopped stack.
  const present = dataOf(work.roles).filter(
    (data) => !data.set.isStopped || !firstStartOf(data, current.facts).isUndecided,
  );
  if (present.length === 0)
    return { outcome: outcome("converged", "its stopped stack has no data on this machine"), after: current };

  const sets = present.map(({ set }) => set);
  const names = (isDrill ? selectDrilled(sets, current) : sets).map(({ name }) => name);
  const step = backupStep([
    ...updateEmptiness(sets, current.facts),
    runBackupCommand({ command: isDrill ? "drill" : "save", names }),
  ]);
  const repeated = isDrill ? [] : repeatFailures(names, isWholeNode, current);
  const patient = { ...current, work: { ...current.work, target: { ...work.target, visitTimeoutMs: TRANSFER_MS } } };
  const done = await applySteps(patient, [step, ...repeated], run);
  if (done.kind === "failure") return { outcome: outcome("unknown", done.message), after: null };

  const after = compareWithFacts(work, done.after.facts, done.after.startedAt, done.after.finishedAt);
  const [result] = done.results;
  if (result?.state !== "done") return { outcome: outcome("failed", result?.detail || "it was interrupted"), after };

  const unsaved = names.filter((name) => dataStatusOf(name, after.facts).saved === undefined);
  const unclassified = (isDrill ? [] : sets).flatMap((set) => {
    const text = describeUnclassifiedStorage(set, dataStatusOf(set.name, after.facts));
    return text === null ? [] : `${set.name}: ${text}`;
  });
  const gaps = isDrill ? describeSkippedDrills(after) : describeUnsaved(unsaved, after);
  const hasFailed = isDrill ? gaps !== "" : unsaved.length === names.length || unclassified.length > 0;
  const rest = unclassified.length > 0 && unsaved.length < names.length ? "the rest is saved" : "";
  const failedAgain = done.results
    .slice(1)
    .flatMap(({ state, detail }) => (state === "failed" ? `an earlier failure remains: ${detail}` : []));
  const message = [gaps, ...unclassified, rest, ...failedAgain].filter(Boolean).join("; ");
  const ended = outcome(hasFailed ? "failed" : "converged", message);
  return { outcome: unclassified.length > 0 ? withCause(ended, { kind: "unclassified-storage" }) : ended, after };
}

/** One outage fails all work of a scheduled run, and the board stays red until each part of it has succeeded. */
function repeatFailures(
  saved: readonly string[],
  isWholeNode: boolean,
  { work, facts }: ObservedNode,
): readonly ReturnType<typeof backupStep>[] {
  const declared = new Set(dataOf(work.everyRole).map(({ set }) => set.name));
  const undeclared = isWholeNode ? listCoveredData(facts).filter((name) => !declared.has(name)) : [];
  const unsaved = undeclared.filter((name) => dataStatusOf(name, facts).failure !== undefined);
  const undrilled = [...saved, ...undeclared].filter(
    (name) => dataStatusOf(name, facts)["drill-failure"] !== undefined,
  );

  const commands = [
    { command: "save", names: unsaved },
    { command: "drill", names: undrilled },
  ] as const;
  return commands.filter(({ names }) => names.length > 0).map((command) => backupStep([runBackupCommand(command)]));
}

function describeUnsaved(names: readonly string[], { facts }: ObservedNode): string {
  const describeCause = (name: string): string => {
    const uncovered = dataStatusOf(name, facts).uncovered?.filter(Boolean) ?? [];
    return uncovered.length === 0 ? "there is no storage" : `data does not include ${abbreviateList(uncovered)}`;
  };
  return [...Map.groupBy(names, describeCause)]
    .map(([cause, alike]) => `${alike.join(", ")} got no snapshot, because ${cause}`)
    .join("; ");
}

function describeSkippedDrills({ work, facts }: ObservedNode): string {
  return dataOf(work.roles)
    .map(({ set }) => ({ name: set.name, why: describeSkippedDrill(dataStatusOf(set.name, facts)) }))
    .filter(({ why }) => why !== null)
    .map(({ name, why }) => `${name}: ${why}`)
    .join("; ");
}
