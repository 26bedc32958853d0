import { cached } from "../../kit/cached.ts";
import { type DataStatus, parseDataStatuses } from "../../model/data/data-status.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { BACKUP_SETTINGS, DATA_STATUSES } from "../../shell/backup/backup-queries.ts";

/** The declared file with the repository's address and its secrets. */
export const BACKUP_ENV_FILE = "/etc/rollcall-backup.env";

export const INSTALLED_BACKUP: ProbeQuery = { probe: BACKUP_SETTINGS, key: BACKUP_ENV_FILE };

export interface InstalledBackup {
  /** The lines of its settings that the role decides. */
  readonly settings: string;
  /** Whether the declared file is the one in force. */
  readonly isCurrent: boolean;
  /** Whether its timer runs another version of the script than a backup would install. */
  readonly hasOldScript: boolean;
  /** When its last scheduled run ended, or else when it was installed, in milliseconds. */
  readonly activeMs: number;
}

export function installedBackup(facts: NodeFacts): InstalledBackup | null {
  const lines = probeAnswerLines(INSTALLED_BACKUP, facts);
  if (lines.length === 0) return null;
  const times = lines.flatMap((line) => /^(?:since|last-run) (\d{1,10})$/.exec(line)?.[1] ?? []);
  return {
    settings: lines.filter((line) => /^(retention|keep|stall) \d+$/.test(line)).join("\n"),
    isCurrent: lines.includes("current"),
    hasOldScript: lines.includes("old-script"),
    activeMs: Math.max(0, ...times.map(Number)) * 1000,
  };
}

const statuses = new WeakMap<NodeFacts, ReadonlyMap<string, DataStatus>>();

export function dataStatuses(facts: NodeFacts): ReadonlyMap<string, DataStatus> {
  return cached(statuses, facts, () => parseDataStatuses(probeAnswerLines(DATA_STATUSES, facts)));
}

export function dataStatusOf(name: string, facts: NodeFacts): DataStatus {
  return dataStatuses(facts).get(name) ?? {};
}

/** Returns the snapshot that an operator has asked for, until it is restored and its services have started. */
export function requestedSnapshot({ request }: DataStatus): string | undefined {
  return request?.flatMap((line) => /^snapshot ([0-9a-f]{64})$/.exec(line)?.[1] ?? [])[0];
}

/** Returns whether this machine has backed the data up, or tried to. That record outlasts the data's role. */
export function hasRecordOf(name: string, facts: NodeFacts): boolean {
  const { saved, failure, uncovered } = dataStatusOf(name, facts);
  return (saved ?? failure ?? uncovered) !== undefined;
}

/** Lists the data that the node's scheduled backups cover, whether or not a role still declares it. */
export function listCoveredData(facts: NodeFacts): readonly string[] {
  return [...dataStatuses(facts)]
    .filter(([name, status]) => {
      const isCovered = name.startsWith("compose:")
        ? facts.stacks?.records.has(name.replace("compose:", "")) !== false
        : status.declared;
      const isGone = status["handed-over"] || status.empty;
      return isCovered && !isGone;
    })
    .map(([name]) => name);
}
