# PATH: creates a directory with its ancestors, and gives the new ones their SELinux labels.
rc_my_cert_make_directory() {
  [ -n "$1" ] && [ ! -d "$1" ] || return 0
  rc_my_cert_make_directory "${1%/*}" && mkdir -p -- "$1" || rc_fail write-failed || return 1
  rc_label "$1"
}
