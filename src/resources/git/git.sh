rc_my_git() {
  rc_my_as_owner env GIT_TERMINAL_PROMPT=0 git --git-dir=.git --work-tree=. -c core.hooksPath=/dev/null \
    -c advice.detachedHead=false -c user.name=rollcall -c user.email=rollcall@localhost "$@"
}

# REPO COMMIT. Not every server lets a client ask for one commit.
rc_my_fetch_commit() {
  rc_my_git cat-file -e "$2^{commit}" 2>/dev/null && return 0
  rc_my_git fetch -q -- "$1" "$2" 2>/dev/null && return 0
  rc_my_said=$(rc_my_git fetch -q --tags -- "$1" '+refs/heads/*:refs/remotes/origin/*' 2>&1) ||
    rc_fail fetch-failed "$1: $(printf '%s\n' "$rc_my_said" | head -n 1)" || return 1
  rc_my_git cat-file -e "$2^{commit}" 2>/dev/null || rc_fail fetch-failed "$1 has no commit $2"
}

# PATH JOURNAL REPO COMMIT
rc_my_check_out() {
  command -v git >/dev/null || rc_fail command-failed "the node has no git; declare that package above" || return 1
  rc_my_enter "$1" || return 1
  rc_my_saved=${rc_attempt:+$rc_attempt/$2}
  if [ ! -e .git ]; then
    echo new >"${rc_my_saved:-/dev/null}"
    rc_my_as_owner env GIT_DEFAULT_HASH="$([ ${#4} = 64 ] && echo sha256 || echo sha1)" git init -q . || return 1
  fi
  rc_my_fetch_commit "$3" "$4" || return 1
  if rc_my_head=$(rc_my_git rev-parse -q --verify HEAD); then
    # Local edits go to the stash, so they are never lost.
    rc_my_git update-index -q --refresh
    rc_my_stash=$(rc_my_git stash create) || return 1
    rc_my_branch=$(rc_my_git symbolic-ref -q --short HEAD)
    printf '%s\n' "old ${rc_my_branch:-$rc_my_head} ${rc_my_stash:--} $(rc_my_git config remote.origin.url)" >"${rc_my_saved:-/dev/null}"
    [ -z "$rc_my_stash" ] || { rc_my_git stash store -m 'replaced by rollcall' "$rc_my_stash" && rc_my_git reset -q --hard; } || return 1
  fi
  rc_my_git config remote.origin.url "$3" && rc_my_git checkout -q --no-overwrite-ignore --detach "$4"
}

# PATH JOURNAL
rc_my_restore_checkout() {
  [ -e "$rc_attempt/$2" ] && [ -e "$1/.git" ] || return 0
  read -r rc_my_was rc_my_head rc_my_stash rc_my_origin <"$rc_attempt/$2"
  rc_my_enter "$1" || return 1
  if [ "$rc_my_was" = new ]; then
    rc_my_git rm -qrf --ignore-unmatch . && rm -rf .git
  else
    [ -z "$rc_my_origin" ] || rc_my_git config remote.origin.url "$rc_my_origin"
    rc_my_git checkout -qf "$rc_my_head" -- && { [ "$rc_my_stash" = - ] || rc_my_git stash apply -q "$rc_my_stash"; }
  fi && cd / || return 1
}
