# rc_my_check_out selects a checkout: rc_my_checkout is its path, rc_my_journal its name in the state directory, and
# rc_my_secret_files its files with secrets. rc_my_saved is the file for the rollback, and is empty if there is none.

rc_my_git() {
  rc_my_as_owner env GIT_TERMINAL_PROMPT=0 git --git-dir=.git --work-tree=. -c core.hooksPath=/dev/null \
    -c advice.detachedHead=false -c user.name=rollcall -c user.email=rollcall@localhost \
    -c core.fsync=all -c core.fsyncMethod=batch "$@"
}

# git ends an error with a line such as "Aborting", so its first lines are reported.
rc_my_git_or_fail() {
  local said
  said=$(rc_my_git "$@" 2>&1) || rc_fail command-failed "$(printf '%s' "$said" | head -n 4 | tr -s '\n\t' '  ')"
}

# KEPT COMMIT COMMAND...: runs the command while the tracked files that other resources own are moved aside. git would
# otherwise copy their secrets into the stash, and restore them with other permissions.
rc_my_sparing() {
  local kept="$1" commit="$2" status
  shift 2
  # The holding directory is private, because a file may have been protected only by its original directory.
  [ -z "$kept" ] || rc_my_as_owner install -d -m 700 .git/rollcall-kept || return 1
  rc_my_each_kept "$kept" rc_my_move_aside "$commit" && "$@"
  status=$?
  rc_my_each_kept "$kept" rc_my_move_back || return
  return "$status"
}

# KEPT COMMAND...: runs the command with each file and its place in the holding directory.
rc_my_each_kept() {
  local kept="$1" file
  shift
  [ -n "$kept" ] || return 0
  printf '%s\n' "$kept" | while IFS= read -r file; do
    "$@" "$file" ".git/rollcall-kept/$file" || exit 1
  done
}

rc_my_is_file() { [ -f "$1" ] || [ -L "$1" ]; }

rc_my_move() {
  local from="$1" to="$2"
  rc_my_as_owner mkdir -p -- "${to%/*}" || return
  rc_my_as_owner mv -fT -- "$from" "$to"
}

# Moves a tracked file aside. If an interrupted run already left a copy there, that copy is kept.
rc_my_move_aside() {
  local commit="$1" file="$2" aside="$3"
  rc_my_is_file "$file" && ! rc_my_is_file "$aside" || return 0
  if [ "$(rc_my_git cat-file -t "HEAD:$file" 2>/dev/null)" = blob ]; then
    rc_my_move "$file" "$aside" || return
    rc_my_git --literal-pathspecs checkout -q HEAD -- "$file"
  elif [ "$(rc_my_git cat-file -t "$commit:$file" 2>/dev/null)" = blob ]; then
    rc_my_move "$file" "$aside"
  fi
}

rc_my_move_back() {
  local file="$1" aside="$2"
  ! rc_my_is_file "$aside" || rc_my_move "$aside" "$file"
}

# Falls back to all branches, because some servers refuse requests for one commit.
rc_my_fetch_commit() {
  local repo="$1" commit="$2" said
  rc_my_git cat-file -e "$commit^{commit}" 2>/dev/null && return 0
  rc_my_git fetch -q -- "$repo" "$commit" 2>/dev/null && return 0
  said=$(rc_my_git fetch -q --tags -- "$repo" '+refs/heads/*:refs/remotes/origin/*' 2>&1) ||
    rc_fail fetch-failed "$repo: $(printf '%s\n' "$said" | head -n 1)" || return
  rc_my_git cat-file -e "$commit^{commit}" 2>/dev/null || rc_fail fetch-failed "$repo has no commit $commit"
}

# Saves the regular files whose names are on its input, except those that other resources own. Their origin is edit or
# unknown.
rc_my_save_named() {
  local path="$1" kept="$2" origin="$3"
  # shellcheck disable=SC2016
  grep -zv '[[:cntrl:]]' | sed -z 's|^|./|' | grep -zvxF -- "${kept:-/}" |
    xargs -0 -r sh -c 'find "$@" -maxdepth 0 -type f -exec sha256sum {} + 2>/dev/null; :' sh |
    rc_save_listed "$origin" "$path"
}

# Saves the tracked files that were edited on the node.
rc_my_save_edits() {
  local path="$1" kept="$2"
  rc_my_git rev-parse -q --verify HEAD >/dev/null || return 0
  rc_my_git update-index -q --refresh
  rc_my_git diff-index --name-only -z HEAD -- | rc_my_save_named "$path" "$kept" edit || rc_my_fail_saving "$path"
}

# Saves the untracked files that a forced checkout overwrites.
rc_my_save_untracked() {
  local path="$1" kept="$2" commit="$3"
  { rc_my_git ls-tree -r -z --name-only "$commit" && rc_my_git ls-files -z && rc_my_git ls-files -z; } |
    sort -z | uniq -zu | rc_my_save_named "$path" "$kept" unknown || rc_my_fail_saving "$path"
}

rc_my_fail_saving() {
  local path="$1"
  rc_fail write-failed "no copy of the changed files in $path could be saved in $rc_state/saved, so none was overwritten"
}

# Removes what stops git after a checkout was cut off: its locks, and a repository that was never completely created.
rc_my_clear_interruption() {
  [ -d .git ] || return 0
  rc_my_as_owner find .git -name '*.lock' -type f -delete || return 1
  rc_my_git rev-parse --git-dir >/dev/null 2>&1 && return 0
  [ -n "$(find .git/objects -type f 2>/dev/null | head -n 1)" ] || rm -rf .git
}

# Notes for the rollback that the repository is new, and creates it with the kind of hash that the commit has.
rc_my_create_repository() {
  local commit="$1" hash=sha1
  if [ -n "$rc_my_saved" ]; then
    find . -xdev -type d -printf '%P\n' >"$rc_my_saved.directories"
    echo new >"$rc_my_saved" || return
    sync "$rc_my_saved.directories" "$rc_my_saved" || return
  fi
  [ ${#commit} != 64 ] || hash=sha256
  rc_my_as_owner env GIT_DEFAULT_HASH="$hash" git init -q . || return
  rc_flush_disks .
}

# Fetches and checks out the commit, creating the repository if needed.
rc_my_check_out() {
  local path="$1" journal="$2" repo="$3" commit="$4" kept="$5" secret_files="$6" guarded="$7" force='' said found
  command -v git >/dev/null || rc_fail command-failed "the node has no git; declare that package above" || return
  rc_my_enter "$path" || return 1
  rc_my_checkout=$path rc_my_journal=$journal rc_my_secret_files=$secret_files
  rc_my_saved=${rc_attempt:+$rc_attempt/$journal}
  if [ -e "$rc_state/unfinished/$journal" ]; then
    # The files that an interrupted checkout had already written are not in the index.
    force=--force
    rc_my_clear_interruption || return 1
  fi
  rc_note_unfinished "$journal" || return 1
  [ -e .git ] || rc_my_create_repository "$commit" || return 1
  if ! said=$(rc_my_git ls-files 2>&1 >/dev/null); then
    said=$(printf '%s\n' "$said" | tail -n 1)
    rc_fail checkout-damaged "git cannot read $path/.git ($said); move $path away, and apply again"
    return 1
  fi
  rc_my_fetch_commit "$repo" "$commit" || return 1
  found=$(rc_my_git rev-parse "$commit^{commit}")
  [ "$found" = "$commit" ] || rc_fail fetch-failed "$commit is a tag; declare its commit, $found" || return
  [ -z "$guarded" ] || rc_my_refuse_guarded "$path" "$guarded" <<RC_TRACKED || return 1
$(rc_my_git ls-files -z | tr '\0\n' '\n?' | sed 's|^|./|')
RC_TRACKED
  rc_my_save_edits "$path" "$kept" || return 1
  [ -z "$force" ] || rc_my_save_untracked "$path" "$kept" "$commit" || return 1
  rc_my_sparing "$kept" "$commit" rc_my_switch "$repo" "$commit" "$force" || return
  rc_my_label_checkout "$rc_my_head"
}

# Labels a new checkout, or the files that the commit added to an existing one.
rc_my_label_checkout() {
  local previous="$1"
  rc_labels_tree || return 0
  if [ -z "$previous" ]; then
    rc_label -R .
  else
    rc_my_git diff-tree -r -t -z --name-only --diff-filter=A "$previous" HEAD | sed -z 's|^|./|' |
      xargs -0 -r restorecon 2>&1 | cat
  fi
}

# Prints the modes and groups that git would lose by writing files again, since it knows only 644 and 755.
rc_my_save_attributes() {
  local commit="$1"
  { rc_my_git diff-tree -r -t -z --name-only HEAD "$commit" && rc_my_git diff-index -z --name-only HEAD --; } |
    sed -z 's|^|./|' | rc_my_unusual_attributes '! -perm 644 ! -perm 755'
}

# Stashes local edits, saves the old state for a rollback, and checks out the commit. Sets rc_my_head to the previous
# commit, if there was one.
rc_my_switch() {
  local repo="$1" commit="$2" force="$3" stash branch origin
  if rc_my_head=$(rc_my_git rev-parse -q --verify HEAD); then
    # Local edits go to the stash, so they are never lost.
    rc_my_git update-index -q --refresh
    [ -z "$rc_my_saved" ] || rc_my_save_attributes "$commit" >"$rc_my_saved.attributes"
    rc_my_save_secret_edits || return 1
    stash=$(rc_my_git stash create) || return 1
    branch=$(rc_my_git symbolic-ref -q --short HEAD)
    origin=$(rc_my_git config remote.origin.url)
    printf '%s\n' "old ${branch:-$rc_my_head} ${stash:--} $origin" >"${rc_my_saved:-/dev/null}"
    [ -z "$stash" ] || rc_my_git stash store -m 'replaced by rollcall' "$stash" || return 1
    rc_flush_disks "$rc_state" . || return 1
    [ -z "$stash" ] || rc_my_git reset -q --hard || return 1
  fi
  rc_my_git config remote.origin.url "$repo" || return
  rc_my_git_or_fail checkout -q ${force:+"$force"} --no-overwrite-ignore --detach "$commit" || return
  rc_my_exempt_line_endings
}

rc_my_switch_back() {
  local head="$1" stash="$2"
  rc_my_git checkout -qf "$head" -- || return
  rc_my_exempt_line_endings || return
  [ "$stash" = - ] || rc_my_git stash apply -q "$stash"
}

# Removes the tracked files, and their directories if these are empty and not in the list.
rc_my_remove_tracked() {
  local list="$1"
  rc_my_git ls-files -z | rc_my_as_owner xargs -0 -r rm -df -- || return 1
  rc_my_git ls-tree -rdz --name-only HEAD 2>/dev/null | grep -zvxFf "$list" | sort -rz |
    rc_my_as_owner xargs -0 -r rmdir -- 2>/dev/null
  return 0
}

# Restores the checkout to the state that the journal recorded.
rc_my_restore_checkout() {
  local path="$1" journal="$2" kept="$3" saved="$rc_attempt/$2" was head stash origin
  [ -s "$saved" ] && [ -e "$path/.git" ] || return 0
  read -r was head stash origin <"$saved"
  rc_my_enter "$path" || return 1
  [ ! -e "$rc_state/unfinished/$journal" ] || rc_my_clear_interruption || return 1
  [ -e .git ] || return 0
  if [ "$was" = new ]; then
    rc_my_sparing "$kept" HEAD rc_my_remove_tracked "$saved.directories" || return 1
    rm -rf .git || return 1
  else
    [ -z "$origin" ] || rc_my_git config remote.origin.url "$origin"
    rc_my_sparing "$kept" "$head" rc_my_switch_back "$head" "$stash" || return 1
    rc_my_restore_secret_edits "$saved.edits" || return 1
    [ ! -s "$saved.attributes" ] || rc_my_apply_records <"$saved.attributes" || return 1
  fi
  cd / || return 1
}
