# Succeeds if the file system of the directory $1 has less than $2 KiB free, or no free inode.
rc_disk_full() {
  [ -d "$1" ] || set -- "${1%/*}/" "$2"
  # shellcheck disable=SC2046
  set -- "$2" $(stat -f -c '%a %S %c %d' -- "$1" 2>/dev/null)
  [ $# = 5 ] || return 1
  [ $(($2 * $3 / 1024)) -lt "$1" ] || { [ "$4" != 0 ] && [ "$5" = 0 ]; }
}
