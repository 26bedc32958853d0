# Fails if a path on stdin is among the guarded ones and exists in the working directory.
rc_my_refuse_guarded() {
  local directory="$1" guarded="$2" entry edited
  [ -n "$guarded" ] || return 0
  edited=$(grep -xF -- "$guarded" | while IFS= read -r entry; do
    [ ! -f "$entry" ] || printf '%s\n' "$entry"
  done | head -n 1)
  [ -z "$edited" ] || rc_fail write-failed \
    "another role edits $directory${edited#.}, and this would undo that; move its resources for that file below this one"
}
