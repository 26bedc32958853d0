# PATH...: flushes this run's rollbacks before its first step, with their copies of these files and the list of staging directories.
rc_flush_backups() {
  local path before attempt
  if ! rc_is_disk_busy; then
    rc_flush_disks "$rc_state"
    return
  fi
  for path; do
    shift
    for before in "$rc_state"/undo/*/[0-9]*-"$rc_run"/before; do
      [ ! -f "$before$path" ] || [ -L "$before$path" ] || set -- "$@" "$before$path" "$before${path%/*}"
    done
  done
  for attempt in "$rc_state"/undo/*/[0-9]*-"$rc_run"; do set -- "$@" "$attempt" "$attempt/do" "$attempt/notes"; done
  rc_flush_files "$rc_state" "$rc_state"/last "$rc_state"/staged "$rc_state"/baseline-* "$rc_home" \
    "$rc_state"/release-* "$rc_state"/undo "$rc_state"/undo/* "$@"
}

# FUNCTION [NOTE]: runs an operation, and flushes whatever it wrote before the next one can rely on it. Its own error comes first.
rc_run_and_flush() {
  local operation="$1" status code detail
  rc_unfinished=${2-}
  sync "$rc_outcome"
  "$operation"
  status=$? code=$rc_code detail=$rc_detail
  if rc_flush_disks; then
    [ -z "$rc_unfinished" ] || rm -f -- "$rc_unfinished"
  elif [ "$status" = 0 ]; then
    return 1
  fi
  rc_code=$code rc_detail=$detail
  return "$status"
}

# Flushes what the steps have left unflushed. That can be on any disk if the caller says so, a step failed or an earlier
# flush is due.
rc_flush_changes() {
  local flushes_all="$1"
  if "$flushes_all" || [ -n "$rc_failed" ] || [ -e "$rc_flush_due" ]; then
    rc_flush_disks || return 1
    [ ! -e "$rc_flush_due" ] || rm -f -- "$rc_flush_due"
  elif [ -n "$rc_folders" ]; then
    rc_flush_batch $rc_folders
  fi
}

# Flushes the result, the list of owned resources, the releases and the removal of pending restarts.
rc_flush_records() {
  set -- "$rc_state"/release-*
  [ -e "$1" ] || shift
  set -- "$rc_outcome" "$rc_state" "$@"
  [ ! -d "$rc_state/pending" ] || set -- "$@" "$rc_state/pending"
  sync "$@" || rc_fail flush-failed "$rc_state could not be written to disk"
}

# Withholds the result, and leaves the flush to the next run. That run may find nothing else to do.
rc_report_unflushed() {
  printf 'unflushed %s\n' "$rc_detail"
  mkdir -p -- "${rc_flush_due%/*}" && printf '' >>"$rc_flush_due"
}
