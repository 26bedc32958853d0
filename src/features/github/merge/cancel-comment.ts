import { abbreviateList, plural } from "../../../kit/text.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";

/** A unit that a canceled run has left unfinished. */
export interface CanceledUnit {
  readonly unit: string;
  readonly applied: number;
  readonly targets: number;
  /** The nodes whose change had begun, and whose result is not known. */
  readonly changing: readonly string[];
  /** The nodes of the wave that the next run starts with. */
  readonly next: readonly string[];
  /** False for a new unit that has no rollout yet. */
  readonly canPause: boolean;
}

const MAX_UNITS = 30;

/** Says where a canceled run stopped, and that the next one continues. `scheduleMs` is null if the interval is not known. */
export function renderCancelComment(
  units: readonly CanceledUnit[],
  scheduleMs: number | null,
  run: string | null,
): string {
  const names = (nodes: readonly string[]): string => markdownCode(abbreviateList([...new Set(nodes)]));
  const changing = units.flatMap((unit) => unit.changing);
  const place =
    changing.length > 0 ? `while it changed ${names(changing)}` : `before it changed ${names(units[0]?.next ?? [])}`;
  const wait = scheduleMs === null ? "on its schedule" : `within ${plural(Math.ceil(scheduleMs / 3_600_000), "hour")}`;
  const stop = units.every(({ canPause }) => canPause) ? "/rollcall pause" : '/rollcall freeze --reason "…"';

  return [
    "<!-- rollcall:action -->",
    `**The run was canceled ${place}.** That does not stop the rollout: the next run continues it, ${wait} or after any merge.`,
    "",
    ...units
      .slice(0, MAX_UNITS)
      .map((unit) => `- ${markdownCode(unit.unit)} is applied on ${unit.applied} of ${plural(unit.targets, "node")}.`),
    "",
    `**next:** comment ${markdownCode(stop)} to stop it, or ${markdownCode("/rollcall reconcile")} to continue now.`,
    ...(run === null ? [] : ["", `<sub>[Run](${run})</sub>`]),
    "",
  ].join("\n");
}
