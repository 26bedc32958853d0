# Every account that can read a checkout can read its stash. Changed files that may hold a secret are therefore saved
# for root alone and reset before anything is stashed.

# FILE: succeeds if a role puts a secret there, or if the node's secret history shows that one did.
rc_my_may_hold_secret() {
  case "
$rc_my_secret_files
" in *"
./$1
"* | *"
.
"*) return 0 ;; esac
  [ -e "$rc_state/secrets-$(printf '%s' "$rc_my_checkout/$1" | sha256sum | cut -c 1-24)" ]
}

rc_my_changed_secret_files() {
  ! grep -qs '"command:' "$rc_state"/secrets-* || rc_my_secret_files=.
  rc_my_git diff-index -z --name-only --diff-filter=MT HEAD | tr '\0\n' '\n?' | while IFS= read -r rc_my_file; do
    if [ -f "$rc_my_file" ] && rc_my_may_hold_secret "$rc_my_file"; then printf './%s\n' "$rc_my_file"; fi
  done
}

# Saves and resets changed files that may hold secrets. Keeps the five newest copies per checkout, and notes this copy
# for the rollback.
rc_my_save_secret_edits() {
  rc_my_files=$(rc_my_changed_secret_files)
  [ -n "$rc_my_files" ] || return 0
  rc_my_copies=$rc_state/checkout-edits/$rc_my_journal
  rc_my_copy=$rc_my_copies/$(date -u +%Y%m%dT%H%M%S.%N).tar
  (
    umask 077
    mkdir -p "$rc_my_copies" &&
      printf '%s\n' "$rc_my_files" | tr '\n' '\0' | rc_my_as_owner tar -c --null -T - -f - >"$rc_my_copy" && sync "$rc_my_copy"
  ) || {
    rm -f "$rc_my_copy"
    rc_fail write-failed "the changed files with secrets in $rc_my_checkout could not be saved; can its owner read them?"
    return 1
  }
  [ -z "$rc_my_saved" ] || printf '%s\n' "$rc_my_copy" >"$rc_my_saved.edits" || return 1
  printf '%s\n' "$rc_my_copies"/*.tar | head -n -5 | xargs -r -d '\n' rm -f --
  printf '%s\n' "$rc_my_files" | while IFS= read -r rc_my_file; do
    rc_my_git --literal-pathspecs checkout -q HEAD -- "$rc_my_file" || exit 1
  done
}

# JOURNAL: restores the changed files with secrets that this attempt saved.
rc_my_restore_secret_edits() {
  [ -e "$rc_attempt/$1.edits" ] || return 0
  read -r rc_my_copy <"$rc_attempt/$1.edits"
  rc_my_as_owner tar -xp -f - <"$rc_my_copy"
}
