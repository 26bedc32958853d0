# Succeeds if the file system of a directory has fewer KiB free than needed, or no free inode.
rc_disk_full() {
  local directory="$1" needed="$2" free_blocks block_size inodes free_inodes
  [ -d "$directory" ] || directory=${directory%/*}/
  # shellcheck disable=SC2046
  set -- $(stat -f -c '%a %S %c %d' -- "$directory" 2>/dev/null)
  [ $# = 4 ] || return 1
  free_blocks=$1 block_size=$2 inodes=$3 free_inodes=$4
  [ $((free_blocks * block_size / 1024)) -lt "$needed" ] || { [ "$inodes" != 0 ] && [ "$free_inodes" = 0 ]; }
}
