/**
 * What rollcall keeps on a node (DESIGN §7), 0700 and root's. Scripts say `$rc_state` for it and never the path, so that
 * tests can run them elsewhere.
 *
 *     format            the version of all these files; absent in format 1 (node-format.ts)
 *     fence             `<epoch> <run_id>` of the newest run that claimed the node, and the fleet that it obeys (fence.ts)
 *     fence-lock        held while the fence is compared and swapped
 *     lock              held by the run that is at work, as long as it is
 *     last              id of the last run that changed the node
 *     runs/<id>/outcome what became of each step, line by line (outcome-file.ts)
 *     runs/<id>/log     output of the step at work
 *     staged            private folders beside files that are being written (functions/folders.ts)
 *     uploads/<sha256>  large files on their way to their place (upload.ts)
 *     owned             what rollcall created here, a resource a line (owned-record.ts)
 *     owned.unreadable  earlier contents of `owned` that had corrupt lines
 *     written           checksums of the files that rollcall wrote (functions/written-files.sh)
 *     saved/<run>/      copies of manual edits that a run overwrote, under their own paths
 *     undo/<unit>/      how the last visit for a unit is taken back (undo/undo-folder.ts)
 *     pending/<unit>    restarts and reloads that are due (pending-record.ts)
 */
export const STATE_DIRECTORY = "/var/lib/rollcall";

/** What parcels ship, by digest. Beside it, since every account may read it: steps may run as any of them. */
export const PAYLOAD_DIRECTORY = `${STATE_DIRECTORY}-payload`;

/** Run ids are names of folders on the node, and words of its fence. */
export const RUN_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/;
