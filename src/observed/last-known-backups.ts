import { NEVER_OVERDUE } from "../model/aging/backups.ts";
import { RESTORE } from "../model/data/data-status.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { unitOfItem } from "./recorded-items.ts";

type ReportedBackup = NonNullable<NodeReport["backups"]>[number];

const NOTE = "that is the last known backup, and this machine does not have its data yet";

/** A new machine has no record of any backup. Until it has its data, or does without it, the earlier report's backups stay. */
export function withLastKnownBackups(report: NodeReport, previous: NodeReport | undefined): NodeReport {
  const present = report.backups ?? [];
  const kept = (previous?.backups ?? []).flatMap((earlier): readonly ReportedBackup[] => {
    const stated = present.find(({ name }) => name === earlier.name);
    const isForgotten = earlier.backed_up_at !== null && (stated === undefined || stated.state === "not-backed-up");
    if (!isForgotten) return [];

    const unit = stated?.unit ?? earlier.unit;
    const isUncompared = stated !== undefined && report.digests[unit] === undefined && stated.failure === null;
    if (!isUncompared && !lacksData(report, unit, earlier.name)) return [];
    return [{ ...earlier, unit, failure: null, note: NOTE, overdue_at: NEVER_OVERDUE }];
  });
  if (kept.length === 0) return report;

  const others = present.filter(({ name }) => !kept.some((backup) => backup.name === name));
  return { ...report, backups: [...others, ...kept] };
}

function lacksData({ items }: NodeReport, unit: string, name: string): boolean {
  return items.some((item) => {
    const { awaits_data: awaited, reasons } = item.action_to_apply.params ?? {};
    const isRestoring = unitOfItem(item) === unit && Array.isArray(reasons) && reasons.includes(RESTORE);
    return awaited === name || isRestoring;
  });
}
