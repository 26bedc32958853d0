import type { BoardStack, BoardUnit } from "../../model/document/board.ts";
import { formatImageTag } from "../../model/node/container-state.ts";

/** One stack, on the nodes where it has the same images and the same kind of backup. Times are the oldest among them. */
export interface StackRow {
  readonly name: string;
  readonly nodes: readonly string[];
  /** Such as `gitea 1.25.5, db 17.2`. */
  readonly images: string;
  readonly backedUpAt: string | null;
  /** What qualifies or replaces that time, such as `failed` or `none`. */
  readonly backupNote: string;
  readonly readAt: string | null;
}

export function stackRows({ stacks = [], backups = [], without_backup = [] }: BoardUnit): readonly StackRow[] {
  const facts = new Map(backups.map((fact) => [`${fact.node} ${fact.name}`, fact]));
  const unsaved = new Set(without_backup.map(({ node, name }) => `${node} ${name}`));
  const rows = stacks.map((stack): StackRow => {
    const key = `${stack.node} compose:${stack.name}`;
    const fact = facts.get(key);
    return {
      name: stack.name,
      nodes: [stack.node],
      images: describeImages(stack),
      backedUpAt: fact?.backed_up_at ?? null,
      backupNote: fact === undefined ? (unsaved.has(key) ? "none" : "") : qualifyBackup(fact),
      readAt: stack.read_at,
    };
  });

  const groups = Map.groupBy(rows, ({ name, images, backupNote, backedUpAt }) =>
    JSON.stringify([name, images, backupNote, backedUpAt === null]),
  );
  return [...groups.values()].map((alike) => ({
    ...(alike[0] as StackRow),
    nodes: alike.flatMap(({ nodes }) => nodes),
    backedUpAt: alike.map(({ backedUpAt }) => backedUpAt).sort()[0] ?? null,
    readAt: alike.map(({ readAt }) => readAt).sort()[0] ?? null,
  }));
}

function describeImages({ read_at, services, declared_down }: BoardStack): string {
  if (read_at === null) return "unknown until the next audit";
  if (services.length === 0) return declared_down ? "none, as declared" : "no containers";

  const down = declared_down ? " (stopped, as declared)" : " (not running)";
  const described = services.map(
    ({ service, image, running }) => `${service} ${formatImageTag(image)}${running ? "" : down}`,
  );
  return [...new Set(described)].join(", ");
}

function qualifyBackup({ state, failure, overdue, backed_up_at }: NonNullable<BoardUnit["backups"]>[number]): string {
  if (state === "claimed") return "external";
  if (failure !== null) return "failing";
  if (backed_up_at === null) return "none";
  return overdue ? "overdue" : "";
}
