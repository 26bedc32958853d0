import * as z from "zod";
import { REHEARSAL_PHASES, REHEARSAL_RESULTS } from "./report.ts";

/** The name of the file that the rehearsal's job leaves for the job that posts its result. */
export const REHEARSAL_FILE = "rehearsal.json";

export const MAX_SUMMARY_BYTES = 65_536;
export const MAX_SUMMARY_LINES = 16;
export const MAX_SUMMARY_LINE_LENGTH = 500;

const count = z.int().min(0).max(10_000_000);

const summarySchema = z.object({
  phases: z
    .array(z.object({ phase: z.enum(REHEARSAL_PHASES), result: z.enum(REHEARSAL_RESULTS) }))
    .max(REHEARSAL_PHASES.length),
  machines: count,
  left_out: count,
  /** Free text. It is shown only in a code block. */
  lines: z.array(z.string().max(MAX_SUMMARY_LINE_LENGTH)).max(MAX_SUMMARY_LINES),
});

/** What a pull request shows of a rehearsal. The change's own code could have written it, so it is untrusted. */
export type RehearsalSummary = z.output<typeof summarySchema>;

/** Returns null unless the text is a summary within all limits. */
export function parseRehearsalSummary(text: string | null): RehearsalSummary | null {
  if (text === null || text.length > MAX_SUMMARY_BYTES) return null;
  try {
    return summarySchema.safeParse(JSON.parse(text)).data ?? null;
  } catch {
    return null;
  }
}

/** Returns the summary of a rehearsal that had no phase, with the reason. */
export function summaryWithoutPhases(reason: string): RehearsalSummary {
  return { phases: [], machines: 0, left_out: 0, lines: [reason.slice(0, MAX_SUMMARY_LINE_LENGTH)] };
}
