# PATH...: flushes this run's rollbacks before its first step, with their copies of these files and the list of staging directories.
rc_flush_backups() {
  if ! rc_is_disk_busy; then
    rc_flush_disks "$rc_state"
    return
  fi
  for rc_one; do
    shift
    for rc_copy in "$rc_state"/undo/*/[0-9]*-"$rc_run"/before; do
      [ ! -f "$rc_copy$rc_one" ] || [ -L "$rc_copy$rc_one" ] || set -- "$@" "$rc_copy$rc_one" "$rc_copy${rc_one%/*}"
    done
  done
  for rc_one in "$rc_state"/undo/*/[0-9]*-"$rc_run"; do set -- "$@" "$rc_one" "$rc_one/do" "$rc_one/notes"; done
  rc_flush_files "$rc_state" "$rc_state"/last "$rc_state"/staged "$rc_state"/baseline-* "$rc_home" "$rc_state"/undo "$rc_state"/undo/* "$@"
}

# FUNCTION [NOTE]: runs an operation, and flushes whatever it wrote before the next one can rely on it. Its own error comes first.
rc_run_and_flush() {
  rc_unfinished=${2-}
  sync "$rc_outcome"
  "$1"
  set -- "$?" "$rc_code" "$rc_detail"
  if rc_flush_disks; then
    [ -z "$rc_unfinished" ] || rm -f -- "$rc_unfinished"
  elif [ "$1" = 0 ]; then
    return 1
  fi
  rc_code=$2 rc_detail=$3
  return "$1"
}

# ALL: flushes what the steps have left unflushed. That can be on any disk if ALL is true, a step failed or an earlier flush is due.
rc_flush_changes() {
  if "$1" || [ -n "$rc_failed" ] || [ -e "$rc_flush_due" ]; then
    rc_flush_disks || return 1
    [ ! -e "$rc_flush_due" ] || rm -f -- "$rc_flush_due"
  elif [ -n "$rc_folders" ]; then
    rc_flush_batch $rc_folders
  fi
}

# Flushes the result, the list of owned resources and the removal of pending restarts.
rc_flush_records() {
  set -- "$rc_outcome" "$rc_state"
  [ ! -d "$rc_state/pending" ] || set -- "$@" "$rc_state/pending"
  sync "$@" || rc_fail flush-failed "$rc_state could not be written to disk"
}

# Withholds the result, and leaves the flush to the next run. That run may find nothing else to do.
rc_report_unflushed() {
  printf 'unflushed %s\n' "$rc_detail"
  mkdir -p -- "${rc_flush_due%/*}" && printf '' >>"$rc_flush_due"
}
