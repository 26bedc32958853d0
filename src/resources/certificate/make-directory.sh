# Creates a directory with its ancestors, and gives the new ones their SELinux labels.
rc_my_cert_make_directory() {
  local path="$1"
  [ -n "$path" ] && [ ! -d "$path" ] || return 0
  rc_my_cert_make_directory "${path%/*}" || rc_fail write-failed || return
  mkdir -p -- "$path" || rc_fail write-failed || return
  rc_label "$path"
}
