# Prints and flushes each named file system, or else each local one that is writable, and stops at the first failure. Network
# file systems are left out: they write when a file is closed, and may hang. macOS and the BSDs can only flush everything.
# shellcheck disable=SC2016
rc_disk_flusher='
flush() {
  printf "%s\n" "$1"
  sync -f -- "$1" >/dev/null 2>&1 || { [ -n "$portable" ] && sync >/dev/null 2>&1; } || exit 1
}
portable=$1
shift
for path; do flush "$path"; done
[ $# = 0 ] || exit 0
flush /
[ -r /proc/self/mounts ] || exit 0
seen=" "
while read -r device path type options rest; do
  case $type:$device in fuse:* | fuse.*) continue ;; *:/dev/* | zfs:* | ubifs:* | bcachefs:*) ;; *) continue ;; esac
  case ,$options, in *,ro,*) continue ;; esac
  case $path in *\\*) path=$(printf "%b" "$(printf "%s\n" "$path" | sed "s/\\\\/&0/g")") ;; esac
  case $seen in *" $device "*) continue ;; esac
  [ -d "$path" ] && [ -r "$path" ] || continue
  seen="$seen$device "
  [ "$path" = / ] || flush "$path"
done </proc/self/mounts
exit 0'

# The same for files and directories, of which missing ones are left out.
# shellcheck disable=SC2016
rc_file_flusher='
printf "%s\n" "$2"
portable=$1
shift
for path; do
  shift
  [ ! -e "$path" ] || set -- "$@" "$path"
done
sync -d -- "$@" >/dev/null 2>&1 || { [ -n "$portable" ] && sync >/dev/null 2>&1; }
exit'

# SCRIPT PATH...: runs one of the scripts above within the time limit. No signal ends a flush that waits for a disk, so the limit
# applies to a shell around it, and the flush holds none of the node's locks or channels. Sets rc_flushed to the
# paths that the script has reached.
rc_run_flusher() {
  local script="$1" limit="$rc_timeout" error
  shift
  [ "$limit" -ge "$rc_min_flush_seconds" ] || limit=$rc_min_flush_seconds
  rc_flushed=$(timeout "$limit" /bin/sh -c "$script" sh "$rc_portable" "$@" 2>/dev/null 3>&- 4>&- 5>&- 7>&- 8>&- 9>&-)
  case $? in
    0) return 0 ;;
    124 | 143) error="was still being written to disk after $limit seconds" ;;
    *) error='could not be written to disk' ;;
  esac
  rc_fail flush-failed "$(printf '%s\n' "$rc_flushed" | tail -n 1) $error"
}

# [PATH...]: flushes the file systems of these paths, or all local ones.
rc_flush_disks() { rc_run_flusher "$rc_disk_flusher" "$@"; }

rc_flush_files() { rc_run_flusher "$rc_file_flusher" "$@"; }

# Succeeds if so much waits to be written that files are better flushed one by one than with their file system.
rc_is_disk_busy() {
  local word kilobytes=0
  { while read -r word kilobytes _ && [ "$word" != Dirty: ]; do :; done </proc/meminfo; } 2>/dev/null
  [ "${kilobytes:-0}" -gt "$rc_busy_kilobytes" ]
}

# Notes on disk that the current operation has begun, and sets rc_unfinished to that note. It stays until the
# operation's writes are on disk too.
rc_note_unfinished() {
  local name="$1"
  rc_unfinished=$rc_state/unfinished/$name
  rc_store "unfinished/$name" '' || rc_fail write-failed
}
