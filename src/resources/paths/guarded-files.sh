# DIRECTORY GUARDED: fails if a path on stdin is among the lines of GUARDED and exists in the working directory.
rc_my_refuse_guarded() {
  [ -n "$2" ] || return 0
  rc_my_bad=$(grep -xF -- "$2" | while IFS= read -r rc_my_entry; do [ ! -f "$rc_my_entry" ] || printf '%s\n' "$rc_my_entry"; done | head -n 1)
  [ -z "$rc_my_bad" ] ||
    rc_fail write-failed "another role edits $1${rc_my_bad#.}, and this would undo that; move its resources for that file below this one"
}
