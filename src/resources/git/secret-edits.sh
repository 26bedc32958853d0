# Every account that can read a checkout can read its stash. Changed files that may hold a secret are therefore saved
# for root alone and reset before anything is stashed.

# Succeeds if a role puts a secret in the file, or if the node's secret history shows that one did. A dot in the list
# stands for every file.
rc_my_may_hold_secret() {
  local file="$1" secret_files="$2"
  case "
$secret_files
" in *"
./$file
"* | *"
.
"*) return 0 ;; esac
  [ -e "$rc_state/secrets-$(printf '%s' "$rc_my_checkout/$file" | sha256sum | cut -c 1-24)" ]
}

rc_my_changed_secret_files() {
  local secret_files="$rc_my_secret_files" file
  ! grep -qs '"command:' "$rc_state"/secrets-* || secret_files=.
  rc_my_git diff-index -z --name-only --diff-filter=MT HEAD | tr '\0\n' '\n?' | while IFS= read -r file; do
    if [ -f "$file" ] && rc_my_may_hold_secret "$file" "$secret_files"; then printf './%s\n' "$file"; fi
  done
}

# Saves and resets changed files that may hold secrets. Keeps the five newest copies per checkout, and notes this copy
# for the rollback.
rc_my_save_secret_edits() {
  local copies="$rc_state/checkout-edits/$rc_my_journal" files file copy
  files=$(rc_my_changed_secret_files)
  [ -n "$files" ] || return 0
  copy=$copies/$(date -u +%Y%m%dT%H%M%S.%N).tar
  (
    umask 077
    mkdir -p "$copies" || exit
    printf '%s\n' "$files" | tr '\n' '\0' | rc_my_as_owner tar -c --null -T - -f - >"$copy" || exit
    sync "$copy"
  ) || {
    rm -f "$copy"
    rc_fail write-failed "the changed files with secrets in $rc_my_checkout could not be saved; can its owner read them?"
    return 1
  }
  [ -z "$rc_my_saved" ] || printf '%s\n' "$copy" >"$rc_my_saved.edits" || return 1
  printf '%s\n' "$copies"/*.tar | head -n -5 | xargs -r -d '\n' rm -f --
  printf '%s\n' "$files" | while IFS= read -r file; do
    rc_my_git --literal-pathspecs checkout -q HEAD -- "$file" || exit 1
  done
}

# Restores the changed files with secrets, if this attempt has noted a copy of them.
rc_my_restore_secret_edits() {
  local note="$1" copy=''
  [ -e "$note" ] || return 0
  read -r copy <"$note"
  rc_my_as_owner tar -xp -f - <"$copy"
}
