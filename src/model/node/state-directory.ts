/**
 * The directory for rollcall's state on a node, owned by root with mode 0700. Scripts refer to it as `$rc_state`, so that
 * tests can run them elsewhere.
 *
 *     format            the format of all these files (node-format.ts)
 *     fence             `<epoch> <run_id>` of the newest run that claimed the node, and the managing fleet (fence.ts)
 *     fence-lock        held while the fence is compared and swapped
 *     lock              held by the active run
 *     last              id of the last run that changed the node
 *     runs/<id>/outcome the result of each step, one per line (outcome-file.ts)
 *     runs/<id>/log     output of the current step
 *     staged            private directories next to files that are being written (functions/directories.ts)
 *     uploads/<sha256>  large files that are being uploaded (upload.ts)
 *     owned             the managed resources, one per line (owned-record.ts)
 *     owned.unreadable  earlier contents of `owned` that had corrupt lines
 *     release-<role>    the release that the role has, and the code that wrote its data (release-record.ts)
 *     written           checksums of the files that rollcall wrote (functions/written-files.sh)
 *     saved/<run>/      copies of manual edits that a run overwrote, under their own paths
 *     undo/<unit>/      the rollback of a unit's last visit (undo/undo-directory.ts)
 *     ansible/<role>/   the last version of an Ansible role, and what its last run left (resources/ansible-role/runner.py)
 *     pending/<unit>    restarts and reloads that are due (pending-record.ts)
 */
export const STATE_DIRECTORY = "/var/lib/rollcall";

/**
 * The directory for files shipped with parcels, stored by digest. It is outside the state directory because steps may
 * run as any user.
 */
export const PAYLOAD_DIRECTORY = `${STATE_DIRECTORY}-payload`;

/** The allowed form of a run id, which is used in directory names and in the fence file on nodes. */
export const RUN_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/;
