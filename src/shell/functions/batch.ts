import togetherFunctionsScript from "./together-functions.sh";

/**
 * Shell functions that write many files and directories in one batch, using a few processes per directory instead of a
 * dozen per file. Batching applies only where root alone can rename entries. After any failure, the steps run one by
 * one, which reports the cause.
 *
 * `rc_list_staging DIRECTORY…` sets `rc_new` to a random name, and lists a staging directory of that name in each
 * directory. The list must be flushed before the batch runs. Each batch needs its own name: another user who has seen
 * one could create it elsewhere, and have root remove it recursively.
 *
 * `rc_together EVERY FUNCTION INDEX…` runs a batch and records its steps, with a progress mark for every EVERY-th step.
 * It returns 1 if the steps must still be run. A batch uses:
 * - `rc_all_free FILE…` and `rc_all_folders DIRECTORY…` to check that nothing of another type is in the way.
 * - `rc_all_alone DIRECTORY…` to check that only root can write there, and to collect `rc_disks`.
 * - `rc_all_made DIRECTORY…` and `rc_all_staged DIRECTORY…` to create missing and staging directories.
 * - `rc_all_kept BUT DIRECTORY FILE…` to copy attributes, and `rc_all_same SUM FILE…` to verify checksums.
 * - `rc_flush_batch FILE…` and `rc_flush_pending` to flush the files and the pending restarts to disk.
 */
export const BATCH_FUNCTIONS: string = togetherFunctionsScript;
