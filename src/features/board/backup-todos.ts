import { abbreviateList } from "../../kit/text.ts";
import { readAgingLists } from "../../model/aging/aging-facts.ts";
import { EMPTY_MARK } from "../../model/aging/backups.ts";
import type { Board, BoardUnit } from "../../model/document/board.ts";
import { type Advice, recommendCommand } from "../../model/next-step.ts";
import { agingLines } from "../../output/text/aging-lines.ts";
import { formatNodeNames } from "../../output/text/node-names.ts";

/** Something that needs attention although its unit is applied, such as data without a backup. */
export interface BoardTodo {
  readonly subject: string;
  readonly what: string;
  readonly why: readonly string[];
  readonly advice: Advice;
}

type BackupFact = NonNullable<BoardUnit["backups"]>[number];
type Data = Pick<BackupFact, "node" | "name">;

const MAX_LINES = 5;

/** Lists the data without a current backup, with one item for each remedy. */
export function listBackupTodos({ units }: Board): readonly BoardTodo[] {
  const undeclared = units.flatMap(({ without_backup = [] }) => without_backup);
  const gaps = Map.groupBy(units.flatMap(withoutLostData), classifyGap);
  const overdue = gaps.get("overdue") ?? [];
  const first = gaps.get("first") ?? [];
  const partial = gaps.get("partial") ?? [];

  return [
    ...todoOf(overdue, "backups are failing or overdue", describeFacts(overdue), adviseBackup(overdue)),
    ...todoOf(undeclared, "no backup is set up", nameData(undeclared), adviseGuide("add a backup role")),
    ...todoOf(first, "not backed up yet", nameData(first), adviseBackup(first)),
    ...todoOf(partial, "some storage is not backed up", describeFacts(partial), adviseGuide("name it under data")),
  ];
}

/** A node that waits for its data needs a restore, which the unit advises, and no backup. */
function withoutLostData({ backups = [], pending }: BoardUnit): readonly BackupFact[] {
  const waiting = new Set(
    pending.filter(({ reason }) => ["data-missing", "other-machine"].includes(reason)).map(({ node }) => node),
  );
  return backups.filter(({ node }) => !waiting.has(node));
}

function classifyGap({
  state,
  overdue,
  uncovered,
  is_unclassified,
}: BackupFact): "overdue" | "partial" | "first" | null {
  if (is_unclassified) return "partial";
  if (overdue) return "overdue";
  if (uncovered.some((key) => !key.endsWith(EMPTY_MARK))) return "partial";
  return state === "not-backed-up" ? "first" : null;
}

function todoOf(data: readonly Data[], what: string, why: readonly string[], advice: Advice): readonly BoardTodo[] {
  const nodes = [...new Set(data.map(({ node }) => node))];
  return nodes.length === 0 ? [] : [{ subject: formatNodeNames(nodes), what, why, advice }];
}

function nameData(data: readonly Data[]): readonly string[] {
  const names = new Set(data.map(({ name }) => name.replace(/^\w+:/, "")));
  return [`The data of ${abbreviateList([...names], 8)} would be lost with its node.`];
}

function describeFacts(backups: readonly BackupFact[]): readonly string[] {
  const lines = agingLines(readAgingLists<Data & { overdue: boolean }>({ backups: [...backups] })).map(
    ({ text }) => text,
  );
  return lines.length > MAX_LINES ? [...lines.slice(0, MAX_LINES), `and ${lines.length - MAX_LINES} more`] : lines;
}

function adviseBackup(data: readonly Data[]): Advice {
  const nodes = [...new Set(data.map(({ node }) => node))];
  return nodes.length === 0 ? [] : [recommendCommand("backup", ...nodes)];
}

function adviseGuide(action: string): Advice {
  return [{ ...recommendCommand("manual", "guides/backups"), before: `${action}; see ` }];
}
