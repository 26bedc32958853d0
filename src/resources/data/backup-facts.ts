import { abbreviateList } from "../../kit/text.ts";
import type { StatedFact } from "../../model/aging/aging-facts.ts";
import { type BackupDetails, EMPTY_MARK, NEVER_OVERDUE } from "../../model/aging/backups.ts";
import { type DataStatus, parseTimedLine } from "../../model/data/data-status.ts";
import { formatCommand } from "../../model/next-step.ts";
import { isAnonymousVolume } from "../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type BackupSettings, type DataSet, type DeclaredStorage, storageOf } from "./data-set.ts";
import { dataStatusOf, installedBackup } from "./node-records.ts";
import { describeUnclassifiedStorage } from "./unclassified-storage.ts";

/** The second of two missed backups starts up to half an hour late, and takes some time. */
const GRACE_MS = 3_600_000;

const FIRST_BACKUP = `its first backup is still due; ${formatCommand("backup", "NODE")} takes it now`;

const OLD_SCRIPT = `its timer runs an outdated script, until ${formatCommand("backup", "role:NAME")} runs for one of the node's roles`;

const NO_BACKUP = { backed_up_at: null, drilled_at: null, failure: null, note: null, uncovered: [] } as const;

/** States how well one stack or directory is backed up. It states nothing for a stack without storage. */
export function backupFacts(
  set: Pick<DataSet, "name" | "storage" | "holders">,
  backup: BackupSettings,
  facts: NodeFacts,
): readonly StatedFact[] {
  const status = dataStatusOf(set.name, facts);
  const has = (...uses: readonly DeclaredStorage["use"][]): boolean => storageOf(set, ...uses).length > 0;
  const fact = (details: BackupDetails, overdue_at = NEVER_OVERDUE): readonly StatedFact[] => [
    { kind: "backups", name: set.name.slice(0, 200), details, overdue_at },
  ];
  const claim = (note: string): readonly StatedFact[] => fact({ ...NO_BACKUP, state: "claimed", note });
  if ("external" in backup) return has("covered", "presumed", "uncovered", "external") ? claim(backup.external) : [];

  const keys = status.uncovered?.filter(Boolean) ?? storageOf(set, "uncovered").map(({ key }) => key);
  const uncovered = [...new Set(keys)].map(limited);
  const wasTried = status.saved !== undefined || status.failure !== undefined;
  const unclassified = describeUnclassifiedStorage(set, status);
  const isAwaited = has("presumed") && status.uncovered === undefined;
  if (has("covered") || isAwaited || unclassified !== null || wasTried || hasUnseenVolume(set.name, status, facts)) {
    const recorded = recordedDetails(status);
    const failure = recorded.failure ?? describeEmptyHolder(set.holders, keys);
    const details = {
      ...recorded,
      failure: failure ?? (unclassified && limited(unclassified)),
      ...(failure === null && unclassified !== null && { is_unclassified: true as const }),
      note: describeRemarks(status, status.declared !== undefined || hasStackRecord(set.name, facts), facts),
      uncovered,
    };
    return fact(details, overdueAt(details, backup.intervalMs, facts));
  }

  if (uncovered.length > 0) return fact({ ...NO_BACKUP, state: "not-backed-up", uncovered });
  return has("external") ? claim("another tool") : [];
}

function hasStackRecord(name: string, { stacks }: NodeFacts): boolean {
  return stacks?.records.has(name.replace("compose:", "")) === true;
}

/** An image's own volume shows only on the node. Once a backup has looked at the stack, its result counts instead. */
function hasUnseenVolume(name: string, { uncovered }: DataStatus, { stacks }: NodeFacts): boolean {
  const containers = stacks?.containers.filter(({ stack }) => `compose:${stack}` === name) ?? [];
  const mounts = containers.flatMap(({ writableMounts }) => writableMounts);
  return uncovered === undefined && mounts.some(({ source }) => isAnonymousVolume(source));
}

function describeEmptyHolder(holders: readonly string[], listed: readonly string[]): string | null {
  const holder = holders.find((name) =>
    listed.some((line) => line.startsWith(`${name}:`) && line.endsWith(EMPTY_MARK)),
  );
  return holder === undefined
    ? null
    : `its backup has no file of ${holder}; check where that service writes its data, or mark its storage disposable`;
}

function recordedDetails(status: DataStatus): Omit<BackupDetails, "note" | "uncovered"> {
  const failed = parseTimedLine(status.failure);
  const failedDrill = parseTimedLine(status["drill-failure"]);
  const drillFailure = failedDrill ? `its drill failed: ${failedDrill.text}` : null;
  const failure = failed ? `the last backup failed: ${failed.text}` : drillFailure;

  const saved = parseTimedLine(status.saved);
  const drilled = parseTimedLine(status.drilled);
  const proof = drilled?.text.split(" ")[1] === "checked" ? "checked" : "drilled";
  const isProven = saved && drilled && !failedDrill;
  const unproven = saved ? "backed-up" : "not-backed-up";

  return {
    state: isProven ? proof : unproven,
    backed_up_at: saved?.at ?? null,
    drilled_at: isProven ? drilled.at : null,
    failure: failure && limited(failure),
  };
}

export function describeSkippedDrill(status: DataStatus): string | null {
  const skipped = parseTimedLine(status["drill-skipped"]);
  return skipped && limited(`the last drill did not run, because ${skipped.text}`);
}

/** Describes what needs attention, but fails no audit. */
function describeRemarks(status: DataStatus, isDeployed: boolean, facts: NodeFacts): string | null {
  const unretired = parseTimedLine(status["aside-failure"]);
  const isUntried = status.saved === undefined && status.failure === undefined && status.request === undefined;
  const remarks = [
    isUntried && isDeployed && installedBackup(facts) !== null && FIRST_BACKUP,
    describeSkippedDrill(status),
    unretired && status.aside && `replaced files stay in ${abbreviateList(status.aside)}: ${unretired.text}`,
    installedBackup(facts)?.hasOldScript && OLD_SCRIPT,
  ];
  return remarks.filter(Boolean).join("; ").slice(0, 1000) || null;
}

/** A failure is overdue whatever the node's clock said. */
function overdueAt({ failure, backed_up_at }: BackupDetails, intervalMs: number, facts: NodeFacts): string {
  if (failure !== null) return new Date(0).toISOString();
  const sinceMs = backed_up_at === null ? installedBackup(facts)?.activeMs : Date.parse(backed_up_at);
  return sinceMs === undefined ? NEVER_OVERDUE : new Date(sinceMs + 2 * intervalMs + GRACE_MS).toISOString();
}

function limited(text: string): string {
  return text.slice(0, 500);
}
