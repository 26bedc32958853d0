import { abbreviateList } from "../../kit/text.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { unitId } from "../../model/unit.ts";
import { describeSkippedDrill } from "../../resources/data/backup-facts.ts";
import { dataStatusOf, installedBackup } from "../../resources/data/node-records.ts";
import { runBackupCommand, TRANSFER_MS } from "../../shell/backup/backup-operations.ts";
import { dataOf } from "../../units/node-data.ts";
import type { ActionAttempt, ActionOnNode, OperatorAction } from "../actions/contract.ts";
import { compareWithFacts, type ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps } from "../visit/converge-node.ts";
import { backupStep } from "./node-repository.ts";

/** Returns the action that backs up the data of a role now, or drills its newest backup. */
export function backupAction(isDrill: boolean): OperatorAction {
  return {
    name: isDrill ? "drill" : "backup",
    interrupts: false,
    needsFinishedChanges: false,
    prepare: (role) => ({
      arguments: {},
      whyUnfit: (roles) => {
        if (roles.length === 0) return `no version of ${unitId("role", role ?? "")} from main is applied there`;
        return dataOf(roles).length === 0 ? `${unitId("role", role ?? "")} has no stack or data directory there` : null;
      },
      targets: (roles) => ({ services: [], stops: dataOf(roles).map(({ set }) => set.name) }),
      instancesOf: () => ({}),
      perform: (attempt, run) => runScript(isDrill, attempt, run),
      recheck: ({ work }) => ({ node: work.node.name, outcome: "converged", message: "" }),
    }),
  };
}

async function runScript(
  isDrill: boolean,
  { isolation, current }: ActionAttempt,
  run: RunContext,
): Promise<ActionOnNode> {
  const { work } = isolation.before;
  const outcome = (code: NodeOutcome["outcome"], message: string): NodeOutcome => {
    return { node: work.node.name, outcome: code, message: run.secrets.redact(message) };
  };
  if (installedBackup(current.facts) === null)
    return { outcome: outcome("failed", "it takes no backups; give it a role with a backup resource"), after: current };

  const names = dataOf(work.roles).map(({ set }) => set.name);
  const step = backupStep([runBackupCommand({ command: isDrill ? "drill" : "save", names })]);
  const patient = { ...current, work: { ...current.work, target: { ...work.target, visitTimeoutMs: TRANSFER_MS } } };
  const done = await applySteps(patient, [step], run);
  if (done.kind === "failure") return { outcome: outcome("unknown", done.message), after: null };

  const after = compareWithFacts(work, done.after.facts, done.after.startedAt, done.after.finishedAt);
  const [result] = done.results;
  if (result?.state !== "done") return { outcome: outcome("failed", result?.detail || "it was interrupted"), after };

  const unsaved = names.filter((name) => dataStatusOf(name, after.facts).saved === undefined);
  const gaps = isDrill ? describeSkippedDrills(after) : describeUnsaved(unsaved, after);
  const hasFailed = isDrill ? gaps !== "" : unsaved.length === names.length;
  return { outcome: outcome(hasFailed ? "failed" : "converged", gaps), after };
}

function describeUnsaved(names: readonly string[], { facts }: ObservedNode): string {
  const describe = (name: string): string => {
    const uncovered = dataStatusOf(name, facts).uncovered?.filter(Boolean) ?? [];
    const why = uncovered.length === 0 ? "it has no storage" : `data does not include ${abbreviateList(uncovered)}`;
    return `${name} got no snapshot, because ${why}`;
  };
  return names.map(describe).join("; ");
}

function describeSkippedDrills({ work, facts }: ObservedNode): string {
  return dataOf(work.roles)
    .map(({ set }) => ({ name: set.name, why: describeSkippedDrill(dataStatusOf(set.name, facts)) }))
    .filter(({ why }) => why !== null)
    .map(({ name, why }) => `${name}: ${why}`)
    .join("; ");
}
