import type { NextStep } from "../../model/next-step.ts";
/** How terminal output is written. The colours return the text unchanged without a terminal or with `NO_COLOR`. */
export interface Paint {
  /** True with `--verbose`, which adds the reasons and IDs that most readers do not need. */
  readonly isVerbose?: boolean;
  /** True on the command line without `--verbose`. A job's log has the detail, because its reader cannot ask again. */
  readonly isBrief?: boolean;
  /** The terminal's number of columns, if the output goes to one. */
  readonly width?: number | undefined;
  /** Formats a next step for a reader who has no terminal. */
  readonly step?: (step: NextStep) => string;
  /** True if the output is shown by a command that starts a run itself, and so must not advise one. */
  readonly startsRun?: boolean;
  readonly bold: (text: string) => string;
  readonly dim: (text: string) => string;
  readonly red: (text: string) => string;
  readonly green: (text: string) => string;
  readonly yellow: (text: string) => string;
  readonly cyan: (text: string) => string;
}

const same = (text: string): string => text;
export const PLAIN: Paint = { bold: same, dim: same, red: same, green: same, yellow: same, cyan: same };
