import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { FINDING_LEVELS, type FindingLevel, type RepoFinding } from "./repo-finding.ts";

/** Renders the findings of `doctor --repo`, with problems first and passed checks last. */
export function renderDoctorRepo(repository: string, findings: readonly RepoFinding[], paint: Paint): string {
  const sorted = FINDING_LEVELS.flatMap((level) => findings.filter((finding) => finding.level === level));
  const lines = sorted.flatMap(({ level, code, about, found, change }) => [
    `${PAINTED[level](paint)(level.padEnd(7))} ${escapeUnprintable(about)} ${paint.dim(`(${code})`)}`,
    ...(level === "fine" && found === FINE ? [] : [`        ${escapeUnprintable(found)}`]),
    ...(change === "" ? [] : [`        ${paint.dim("→")} ${escapeUnprintable(change)}`]),
  ]);

  const counts = FINDING_LEVELS.map(
    (level) => `${findings.filter((finding) => finding.level === level).length} ${level}`,
  );
  return [
    `${paint.bold(escapeUnprintable(repository))}`,
    ...lines,
    "",
    `${counts.join(", ")}${endingOf(findings)}`,
    "",
  ].join("\n");
}

const FINE = "ok";

function endingOf(findings: readonly RepoFinding[]): string {
  if (findings.some(({ level }) => level === "problem")) return ": change what is marked problem";
  if (findings.some(({ level }) => level === "unknown")) return ": use a token that can read the rest";
  return "";
}

const PAINTED: Readonly<Record<FindingLevel, (paint: Paint) => Paint["bold"]>> = {
  problem: ({ red }) => red,
  unknown: ({ yellow }) => yellow,
  advice: ({ cyan }) => cyan,
  fine: ({ green }) => green,
};
