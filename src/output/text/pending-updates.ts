import { compareText } from "../../kit/compare-text.ts";
import { plural } from "../../kit/text.ts";
import { MAX_LIST_AGE_DAYS, type PendingUpdates } from "../../model/observed/pending-updates.ts";

export type NodePendingUpdates = PendingUpdates & { readonly node: string };

/** Nodes that wait for the same security updates or a reboot. */
export interface UpdateGroup {
  readonly nodes: readonly string[];
  readonly what: string;
  /** The age of the group's oldest package lists, in words. */
  readonly lists: string;
  /** When the group's least recently read node was read. */
  readonly readAt: string;
}

const HOUR_MS = 3_600_000;

const STALE_MS = MAX_LIST_AGE_DAYS * 24 * HOUR_MS;

/** Groups the nodes that have security updates, need a reboot, run replaced code, or whose lists are too old to tell. */
export function groupPendingUpdates(nodes: readonly NodePendingUpdates[]): readonly UpdateGroup[] {
  const ageOf = ({ lists_at, read_at }: PendingUpdates): number | null => listAgeMs(lists_at, read_at);
  const notable = nodes.filter(
    (node) => node.security > 0 || node.reboot || node.old_code !== undefined || (ageOf(node) ?? Infinity) > STALE_MS,
  );

  return [...Map.groupBy(notable, describePending)]
    .map(([what, alike]) => ({
      nodes: alike.map(({ node }) => node),
      what,
      lists: describeListAge(alike.map(ageOf)),
      readAt: alike.map(({ read_at }) => read_at).sort()[0] ?? "",
    }))
    .sort((a, b) => b.nodes.length - a.nodes.length || compareText(a.what, b.what));
}

function describePending({ lists_at, security, security_names: names, reboot, old_code }: PendingUpdates): string {
  const more = security > names.length ? ` and ${security - names.length} more` : "";
  const updates =
    security === 0 ? "no security update" : `${plural(security, "security update")} (${names.join(", ")}${more})`;
  const pending = `${lists_at === null ? "updates unknown" : updates}${reboot ? ", reboot required" : ""}`;
  return old_code === undefined ? pending : `${pending}; ${old_code}`;
}

export function listAgeMs(listsAt: string | null, readAt: string): number | null {
  return listsAt === null ? null : Math.max(0, Date.parse(readAt) - Date.parse(listsAt));
}

/** Describes the oldest of these ages. Null stands for a node without lists. */
export function describeListAge(agesMs: readonly (number | null)[]): string {
  const hours = agesMs.flatMap((age) => (age === null ? [] : Math.floor(age / HOUR_MS)));
  if (hours.length === 0) return "no readable package lists";
  const oldest = hours.reduce((most, hour) => Math.max(most, hour));
  if (oldest === 0) return "lists under an hour old";
  const age = oldest < 48 ? plural(oldest, "hour") : plural(Math.floor(oldest / 24), "day");
  return `lists ${hours.every((hour) => hour === oldest) ? "" : "up to "}${age} old`;
}
