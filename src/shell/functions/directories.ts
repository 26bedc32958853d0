import folderFunctionsScript from "./directory-functions.sh";

/**
 * Defines `rc_bare PATH…`, which removes ACLs inherited from the parent directory. A default ACL would override the
 * umask.
 */
const BARE = `rc_bare() { ! command -v setfacl >/dev/null || setfacl -b -- "$@"; }`;

/**
 * Shell functions for writing safely in a directory. The owner of any path component could redirect it at any time, so
 * the shell enters the directory first and then verifies its ancestors with one `stat`. Below a component that root
 * does not own, none may be a link or belong to a third user.
 *
 * `rc_my_enter DIRECTORY` does this. It sets `rc_my_shared` if users other than root can rename entries, and
 * `rc_my_here` to the directory's device and inode. `rc_my_stage` creates and enters a private subdirectory in which
 * new files are prepared, and `rc_my_unstage` removes it. /tmp is not used, because a rename cannot cross file systems
 * and would keep the wrong SELinux label.
 */
export const DIRECTORY_FUNCTIONS = `${BARE}
${folderFunctionsScript}`;

/**
 * Defines `rc_sweep`, which removes the staging directories of a killed run, as listed in `staged`. A path that another
 * user could have redirected is not removed recursively. Each entry is flushed before its directory is created, so that
 * a power cut cannot keep the directory without it. `rc_remove_staged` leaves the list, for batches that have yet to run.
 */
export const SWEEP_STAGING_FUNCTION = `rc_remove_staged() {
[ -s "$rc_state/staged" ] || return 0
while IFS= read -r rc_old; do
case $rc_old in "alone "*) [ ! -d "\${rc_old#alone }" ] || rm -rf -- "\${rc_old#alone }" ;; *)
[ ! -d "$rc_old" ] || { rm -f -- "$rc_old/.rollcall.new"; rmdir -- "$rc_old"; }
esac
done <"$rc_state/staged"
}
rc_sweep() { [ ! -s "$rc_state/staged" ] || { rc_remove_staged; printf '' >"$rc_state/staged"; }; }`;
