rc_my_git() {
  rc_my_as_owner env GIT_TERMINAL_PROMPT=0 git --git-dir=.git --work-tree=. -c core.hooksPath=/dev/null \
    -c advice.detachedHead=false -c user.name=rollcall -c user.email=rollcall@localhost -c core.fsync=all -c core.fsyncMethod=batch "$@"
}

# git ends an error with a line such as "Aborting", so its first lines are reported.
rc_my_git_or_fail() {
  rc_my_said=$(rc_my_git "$@" 2>&1) || rc_fail command-failed "$(printf '%s' "$rc_my_said" | head -n 4 | tr -s '\n\t' '  ')"
}

# KEPT COMMIT COMMAND...: runs the command while the tracked files that other resources own are moved aside. git would
# otherwise copy their secrets into the stash, and restore them with other permissions.
rc_my_sparing() {
  rc_my_kept=$1 rc_my_commit=$2
  shift 2
  # The holding directory is private, because a file may have been protected only by its original directory.
  [ -z "$rc_my_kept" ] || rc_my_as_owner install -d -m 700 .git/rollcall-kept || return 1
  rc_my_each_kept rc_my_move_aside && "$@"
  set -- $?
  rc_my_each_kept rc_my_move_back && return "$1"
}

rc_my_each_kept() {
  [ -n "$rc_my_kept" ] || return 0
  printf '%s\n' "$rc_my_kept" | while IFS= read -r rc_my_file; do
    "$1" "$rc_my_file" ".git/rollcall-kept/$rc_my_file" || exit 1
  done
}

rc_my_is_file() {
  [ -f "$1" ] || [ -L "$1" ]
}

rc_my_move() {
  rc_my_as_owner mkdir -p -- "${2%/*}" && rc_my_as_owner mv -fT -- "$1" "$2"
}

# FILE ASIDE: moves a tracked file aside. If an interrupted run already left a copy there, that copy is kept.
rc_my_move_aside() {
  rc_my_is_file "$1" && ! rc_my_is_file "$2" || return 0
  if [ "$(rc_my_git cat-file -t "HEAD:$1" 2>/dev/null)" = blob ]; then
    rc_my_move "$1" "$2" && rc_my_git --literal-pathspecs checkout -q HEAD -- "$1"
  elif [ "$(rc_my_git cat-file -t "$rc_my_commit:$1" 2>/dev/null)" = blob ]; then
    rc_my_move "$1" "$2"
  fi
}

rc_my_move_back() {
  ! rc_my_is_file "$2" || rc_my_move "$2" "$1"
}

# REPO COMMIT: fetches the commit, and falls back to all branches because some servers refuse requests for one commit.
rc_my_fetch_commit() {
  rc_my_git cat-file -e "$2^{commit}" 2>/dev/null && return 0
  rc_my_git fetch -q -- "$1" "$2" 2>/dev/null && return 0
  rc_my_said=$(rc_my_git fetch -q --tags -- "$1" '+refs/heads/*:refs/remotes/origin/*' 2>&1) ||
    rc_fail fetch-failed "$1: $(printf '%s\n' "$rc_my_said" | head -n 1)" || return 1
  rc_my_git cat-file -e "$2^{commit}" 2>/dev/null || rc_fail fetch-failed "$1 has no commit $2"
}

# PATH KEPT edit|unknown: saves the regular files whose names are on its input, except those that other resources own.
rc_my_save_named() {
  # shellcheck disable=SC2016
  grep -zv '[[:cntrl:]]' | sed -z 's|^|./|' | grep -zvxF -- "${2:-/}" |
    xargs -0 -r sh -c 'find "$@" -maxdepth 0 -type f -exec sha256sum {} + 2>/dev/null; :' sh | rc_save_listed "$3" "$1"
}

# PATH KEPT: saves the tracked files that were edited on the node.
rc_my_save_edits() {
  rc_my_git rev-parse -q --verify HEAD >/dev/null || return 0
  rc_my_git update-index -q --refresh
  rc_my_git diff-index --name-only -z HEAD -- | rc_my_save_named "$1" "$2" edit || rc_my_fail_saving "$1"
}

# PATH KEPT COMMIT: saves the untracked files that a forced checkout overwrites.
rc_my_save_untracked() {
  { rc_my_git ls-tree -r -z --name-only "$3" && rc_my_git ls-files -z && rc_my_git ls-files -z; } | sort -z | uniq -zu |
    rc_my_save_named "$1" "$2" unknown || rc_my_fail_saving "$1"
}

rc_my_fail_saving() {
  rc_fail write-failed "no copy of the changed files in $1 could be saved in $rc_state/saved, so none was overwritten"
}

# Removes what stops git after a checkout was cut off: its locks, and a repository that was never completely created. The files
# that it had already written are not in the index, so the next checkout must be forced.
rc_my_clear_interruption() {
  rc_my_force=--force
  [ -d .git ] || return 0
  rc_my_as_owner find .git -name '*.lock' -type f -delete || return 1
  rc_my_git rev-parse --git-dir >/dev/null 2>&1 || [ -n "$(find .git/objects -type f 2>/dev/null | head -n 1)" ] || rm -rf .git
}

# PATH JOURNAL REPO COMMIT KEPT SECRET_FILES GUARDED: fetches and checks out the commit, creating the repository if needed.
rc_my_check_out() {
  command -v git >/dev/null || rc_fail command-failed "the node has no git; declare that package above" || return 1
  rc_my_enter "$1" || return 1
  rc_my_saved=${rc_attempt:+$rc_attempt/$2} rc_my_checkout=$1 rc_my_journal=$2 rc_my_secret_files=$6
  rc_my_force=''
  [ ! -e "$rc_state/unfinished/$2" ] || rc_my_clear_interruption || return 1
  rc_note_unfinished "$2" || return 1
  if [ ! -e .git ]; then
    [ -z "$rc_my_saved" ] || find . -xdev -type d -printf '%P\n' >"$rc_my_saved.directories"
    [ -z "$rc_my_saved" ] || { echo new >"$rc_my_saved" && sync "$rc_my_saved.directories" "$rc_my_saved"; } || return 1
    rc_my_as_owner env GIT_DEFAULT_HASH="$([ ${#4} = 64 ] && echo sha256 || echo sha1)" git init -q . && rc_flush_disks . || return 1
  fi
  rc_my_said=$(rc_my_git ls-files 2>&1 >/dev/null) ||
    rc_fail checkout-damaged "git cannot read $1/.git ($(printf '%s\n' "$rc_my_said" | tail -n 1)); move $1 away, and apply again" ||
    return 1
  rc_my_fetch_commit "$3" "$4" || return 1
  rc_my_commit=$(rc_my_git rev-parse "$4^{commit}")
  [ "$rc_my_commit" = "$4" ] || rc_fail fetch-failed "$4 is a tag; declare its commit, $rc_my_commit" || return 1
  [ -z "$7" ] || rc_my_refuse_guarded "$1" "$7" <<RC_TRACKED || return 1
$(rc_my_git ls-files -z | tr '\0\n' '\n?' | sed 's|^|./|')
RC_TRACKED
  rc_my_save_edits "$1" "$5" || return 1
  [ -z "$rc_my_force" ] || rc_my_save_untracked "$1" "$5" "$4" || return 1
  rc_my_sparing "$5" "$4" rc_my_switch "$3" "$4" && rc_my_label_checkout
}

# Labels a new checkout, or the files that the commit added to an existing one.
rc_my_label_checkout() {
  rc_labels_tree || return 0
  if [ -z "$rc_my_head" ]; then
    rc_label -R .
  else
    rc_my_git diff-tree -r -t -z --name-only --diff-filter=A "$rc_my_head" HEAD | sed -z 's|^|./|' | xargs -0 -r restorecon 2>&1 | cat
  fi
}

# COMMIT: prints the modes and groups that git would lose by writing files again, since it knows only 644 and 755.
rc_my_save_attributes() {
  { rc_my_git diff-tree -r -t -z --name-only HEAD "$1" && rc_my_git diff-index -z --name-only HEAD --; } | sed -z 's|^|./|' |
    rc_my_unusual_attributes '! -perm 644 ! -perm 755'
}

# REPO COMMIT: stashes local edits, saves the old state for a rollback, and checks out the commit.
rc_my_switch() {
  if rc_my_head=$(rc_my_git rev-parse -q --verify HEAD); then
    # Local edits go to the stash, so they are never lost.
    rc_my_git update-index -q --refresh
    [ -z "$rc_my_saved" ] || rc_my_save_attributes "$2" >"$rc_my_saved.attributes"
    rc_my_save_secret_edits || return 1
    rc_my_stash=$(rc_my_git stash create) || return 1
    rc_my_branch=$(rc_my_git symbolic-ref -q --short HEAD)
    printf '%s\n' "old ${rc_my_branch:-$rc_my_head} ${rc_my_stash:--} $(rc_my_git config remote.origin.url)" >"${rc_my_saved:-/dev/null}"
    [ -z "$rc_my_stash" ] || rc_my_git stash store -m 'replaced by rollcall' "$rc_my_stash" || return 1
    rc_flush_disks "$rc_state" . || return 1
    [ -z "$rc_my_stash" ] || rc_my_git reset -q --hard || return 1
  fi
  rc_my_git config remote.origin.url "$1" && rc_my_git_or_fail checkout -q $rc_my_force --no-overwrite-ignore --detach "$2" &&
    rc_my_exempt_line_endings
}

rc_my_switch_back() {
  rc_my_git checkout -qf "$rc_my_head" -- && rc_my_exempt_line_endings &&
    { [ "$rc_my_stash" = - ] || rc_my_git stash apply -q "$rc_my_stash"; }
}

# LIST: removes the tracked files, and their directories if these are empty and not in the list.
rc_my_remove_tracked() {
  rc_my_git ls-files -z | rc_my_as_owner xargs -0 -r rm -df -- || return 1
  rc_my_git ls-tree -rdz --name-only HEAD 2>/dev/null | grep -zvxFf "$1" | sort -rz |
    rc_my_as_owner xargs -0 -r rmdir -- 2>/dev/null
  return 0
}

# PATH JOURNAL KEPT: restores the checkout to the state that the journal recorded.
rc_my_restore_checkout() {
  [ -s "$rc_attempt/$2" ] && [ -e "$1/.git" ] || return 0
  read -r rc_my_was rc_my_head rc_my_stash rc_my_origin <"$rc_attempt/$2"
  rc_my_enter "$1" || return 1
  [ ! -e "$rc_state/unfinished/$2" ] || rc_my_clear_interruption || return 1
  [ -e .git ] || return 0
  if [ "$rc_my_was" = new ]; then
    rc_my_sparing "$3" HEAD rc_my_remove_tracked "$rc_attempt/$2.directories" && rm -rf .git
  else
    [ -z "$rc_my_origin" ] || rc_my_git config remote.origin.url "$rc_my_origin"
    rc_my_sparing "$3" "$rc_my_head" rc_my_switch_back && rc_my_restore_secret_edits "$2" &&
      { [ ! -s "$rc_attempt/$2.attributes" ] || rc_my_apply_records <"$rc_attempt/$2.attributes"; }
  fi && cd / || return 1
}
