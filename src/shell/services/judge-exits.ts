import { EXIT_VERDICTS, type ExitVerdict, LEAST_RUN_SECONDS, MOST_CRASHES } from "../../model/node/crash-watch.ts";
import judgeExits from "./judge-exits.sh";

/** The functions that tell a crash from an intended exit. */
export const EXIT_FUNCTIONS: string = `rc_most_crashes=${MOST_CRASHES} rc_least_run_seconds=${LEAST_RUN_SECONDS} rc_seen_exits=''
${judgeExits}`;

/** Parses the lines `exit KEY VERDICT` of an answer, by their keys. */
export function parseExitVerdicts(lines: readonly string[]): ReadonlyMap<string, ExitVerdict> {
  return new Map(
    lines.flatMap((line) => {
      const [, key = "", word] = /^exit (\S+) (\w+)$/.exec(line) ?? [];
      const verdict = EXIT_VERDICTS.find((candidate) => candidate === word);
      return verdict === undefined ? [] : [[key, verdict] as const];
    }),
  );
}
