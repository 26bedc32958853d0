import togetherFunctionsScript from "./together-functions.sh";

/** From here on a flush of a whole file system waits for what others wrote. */
const DIRTY_KILOBYTES = 65_536;

/**
 * Many files, folders and records put in place at once: a fixed number of processes for the batch, and a few for each folder, instead of a
 * dozen for each file. Only where root alone can change names, so that what is named now is what is named later; and only if all goes well:
 * after any trouble the steps run one by one (functions/files.ts), which names it, and may find half of the work done.
 *
 * `rc_together EVERY FUNCTION INDEX…` runs a batch and records its steps, telling of each EVERY-th; or returns 1, and they are still to be done.
 * In the batch (together.ts):
 * `rc_all_free FILE…` `rc_all_folders FOLDER…` nothing else stands at these names;
 * `rc_all_alone FOLDER…` those that exist are root's alone, and `rc_disks` gets one for each file system;
 * `rc_all_made FOLDER…` makes those that are missing, `rc_all_staged FOLDER…` a private one in each; `rc_all_kept BUT FOLDER FILE…` what is kept of files there; `rc_all_same SUM FILE …` all bytes arrived;
 * `rc_flush FILE…` one flush for each file system, or of these files alone where much of others waits to be written.
 */
export const TOGETHER_FUNCTIONS = `rc_dirty_kilobytes=${DIRTY_KILOBYTES}
${togetherFunctionsScript}`;
