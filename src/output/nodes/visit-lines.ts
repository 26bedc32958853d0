import { offerFailedLogs } from "../../model/node/failure-logs.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { LINE_SEPARATOR, LOG_INTRODUCTION } from "../../model/node/quoted-output.ts";
import { describeCopies, directoryOfCopy } from "../../model/node/saved-copy.ts";
import type { Paint } from "../text/colour.ts";
import { QUOTATION_BAR } from "../text/fit-lines.ts";
import { formatNodeNames } from "../text/node-names.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { shortUnitName } from "../text/sentences.ts";
import { describeOutcome } from "./describe-outcome.ts";

export type UnitOutcome = NodeOutcome & { readonly unit: string };

/** The rest of the distinct failures are in the JSON document. */
const MAX_FAILURES = 10;

/** Renders each distinct failure: its cause, the lines of its log, and then what has become of the node. */
export function failureLines(failures: readonly UnitOutcome[], paint: Paint): readonly string[] {
  const alike = [...Map.groupBy(failures, ({ outcome, message }) => `${outcome} ${message}`).values()];
  const more = alike.length > MAX_FAILURES ? [`${alike.length - MAX_FAILURES} more failures; --json lists all`] : [];
  return [...alike.slice(0, MAX_FAILURES).flatMap((those) => describeFailure(those, paint)), ...more];
}

function describeFailure(failures: readonly UnitOutcome[], paint: Paint): readonly string[] {
  const [first] = failures;
  if (first === undefined) return [];

  const units = [...new Set(failures.map(({ unit }) => shortUnitName(unit)))].join(", ");
  const nodes = formatNodeNames([...new Set(failures.map(({ node }) => node))]);
  const mark = OUTCOMES[first.outcome].open ? paint.yellow("?") : paint.red("✗");
  const { cause, log, rest } = splitMessage(first);
  const logs = offerFailedLogs(first.unit, failures);

  // A rollback has put the files back, so only the copies of manual edits matter.
  const saved = first.saved?.filter(({ isEdit }) => isEdit || first.outcome !== "rolled-back") ?? [];
  return [
    `${mark} ${paint.bold(units)} on ${nodes}${cause === "" ? "" : `: ${escapeUnprintable(cause)}`}`,
    ...log.map((line) => `  ${paint.dim(QUOTATION_BAR)} ${escapeUnprintable(line)}`),
    `  ${escapeUnprintable(describeEnd(nodes, first.outcome, rest))}`,
    ...describeSaved(saved).map((text) => `  ${escapeUnprintable(text)}`),
    ...(logs === null ? [] : [`  ${paint.dim(`Its logs: ${escapeUnprintable(logs)}`)}`]),
  ];
}

/** The heading has said that the change failed. Below a cause such as a crash, the reader asks whether that lasts. */
function describeEnd(nodes: string, outcome: NodeOutcome["outcome"], message: string): string {
  if (outcome !== "rolled-back" || message !== "") return describeOutcome(nodes, outcome, message);
  return `The change was rolled back, which left ${nodes} as healthy as before [${outcome}]`;
}

const CODE_WORDS: Readonly<Record<string, string>> = {
  "config-refused": ": its configuration was refused",
  "unit-failed": " failed",
};

/** Takes every word from the message, which has passed all masks. `quoted` only says where its parts are. */
function splitMessage(outcome: NodeOutcome): { cause: string; log: readonly string[]; rest: string } {
  const { step = "", code = "", output = "" } = outcome.quoted ?? {};
  const whole = withoutCopies(outcome);
  const message = whole.startsWith(step) ? whole.slice(step.length) : whole;

  const start = output === "" ? -1 : message.lastIndexOf(output);
  if (start === -1) return { cause: message, log: [], rest: "" };

  const cause = message.slice(0, start).replace(new RegExp(`(; ${LOG_INTRODUCTION}|: )$`), "");
  return {
    cause: cause.replace(`: ${code}`, (written) => CODE_WORDS[code] ?? written),
    log: output.split(LINE_SEPARATOR),
    rest: message.slice(start + output.length).replace(/^; /, ""),
  };
}

/** Returns what a successful visit had to say. */
export function remarksOf(outcome: NodeOutcome): readonly string[] {
  return [withoutCopies(outcome), ...describeSaved(outcome.saved ?? [])].filter(Boolean).map(escapeUnprintable);
}

function withoutCopies({ message, saved = [] }: NodeOutcome): string {
  const copies = describeCopies(saved);
  return copies === "" ? message : message.replace(`; ${copies}`, "").replace(copies, "");
}

/** The first change of an imported file replaces content that git has too, so its copy gets few words. */
function describeSaved(saved: NonNullable<NodeOutcome["saved"]>): readonly string[] {
  const notable = saved.filter(({ isEdit, copy }) => isEdit || copy === null);
  const directories = new Set(saved.filter((copy) => !notable.includes(copy)).map(directoryOfCopy));
  return [
    ...(notable.length === 0 ? [] : [describeCopies(notable)]),
    ...[...directories].map((directory) => `the replaced files are in ${directory}`),
  ];
}
