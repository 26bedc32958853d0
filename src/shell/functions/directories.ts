import folderFunctionsScript from "./directory-functions.sh";

/** `rc_bare PATH…` takes away the ACL that a folder gives to all that is made in it. No umask counts there, only an explicit mode does. */
const BARE = `rc_bare() { ! command -v setfacl >/dev/null || setfacl -b -- "$@"; }`;

/**
 * How a folder is entered in which something is written (DESIGN §3.2). A path is only a name: whoever owns one of its parts can make it
 * lead elsewhere, at any moment. So the shell goes there first, and a working directory stays what it is, whatever becomes of its name;
 * then one `stat` tells who owns each part, and that the way up from here is the way that the path names. Once a part belongs to somebody
 * other than root, no later one may be a link, or belong to a third party.
 *
 * `rc_my_enter FOLDER` goes there. It sets `rc_my_shared` where others than root can change names, and `rc_my_here`, by which the folder
 * is known again. `rc_my_stage` makes a private folder in it and goes into that, `rc_my_unstage` removes it: what is new has content,
 * owner and mode before anybody else can reach it. In the folder itself, never in /tmp: a rename cannot leave a file system, and keeps the
 * SELinux label of where the file was made (pitfalls 32, 37).
 */
export const DIRECTORY_FUNCTIONS = `${BARE}
${folderFunctionsScript}`;

/**
 * `rc_sweep`: removes the private folders of a run that was killed. `staged` names them, and is emptied when a run ends. Nothing but what
 * is ours by its own name is removed, since the way there may lead elsewhere by now; unless root was alone there.
 */
export const SWEEP = `rc_sweep() {
[ -s "$rc_state/staged" ] || return 0
while IFS= read -r rc_old; do
case $rc_old in "alone "*) [ ! -d "\${rc_old#alone }" ] || rm -rf -- "\${rc_old#alone }" ;; *)
[ ! -d "$rc_old" ] || { rm -f -- "$rc_old/.rollcall.new"; rmdir -- "$rc_old"; }
esac
done <"$rc_state/staged"
printf '' >"$rc_state/staged"
}`;
