import type { Overwrite } from "../../model/node/saved-copy.ts";
import { COPY_LIMITS } from "../../model/node/saved-copy.ts";
import { quote } from "../text.ts";
import savedCopies from "./saved-copies.sh";
import writtenFiles from "./written-files.sh";

const { fileMiB, runFiles, runMiB, runs, totalMiB } = COPY_LIMITS;

/**
 * The shell functions that save copies of files, for operations that find out only on the node which files they
 * overwrite.
 */
export const COPY_FUNCTIONS = `rc_copy_file_kb=${fileMiB * 1024} rc_copy_run_kb=${runMiB * 1024} rc_copy_total_kb=${totalMiB * 1024}
rc_copy_run_files=${runFiles} rc_copy_runs=${runs}
${savedCopies}`;

/** Defines `rc_save_overwritten`, which the runner calls before the first step. */
export function overwriteFunctions(overwrites: readonly Overwrite[]): string {
  if (overwrites.length === 0) return "rc_save_overwritten() { :; }";
  const lines = overwrites.flatMap(({ saves, sums, path }) =>
    (sums.length === 0 ? ["-"] : sums).map((sum) => `${saves} ${sum} ${path}`),
  );
  return `${COPY_FUNCTIONS}\n${writtenFiles}\nrc_overwrites=${quote(lines.join("\n"))}`;
}
