# Removes the copies of the oldest runs, so that this run's fit within the limits.
rc_prune_copies() {
  rc_sv_count=1 rc_sv_total=$rc_copy_run_kb
  # shellcheck disable=SC2045 # Run ids contain no spaces.
  for rc_sv_old in $(ls -1t "$rc_state/saved" 2>/dev/null); do
    rc_sv_size=$(du -sk "$rc_state/saved/$rc_sv_old") || continue
    rc_sv_count=$((rc_sv_count + 1)) rc_sv_total=$((rc_sv_total + ${rc_sv_size%%[!0-9]*}))
    [ "$rc_sv_count" -le "$rc_copy_runs" ] && [ "$rc_sv_total" -le "$rc_copy_total_kb" ] ||
      rm -rf -- "$rc_state/saved/${rc_sv_old:?}"
  done
}

# SIZE: succeeds if this run may save another copy of SIZE bytes.
rc_has_room_for_copy() {
  [ -d "$rc_sv_folder" ] || return 0
  rc_sv_size=$(du -sk "$rc_sv_folder") || return 1
  [ $((${rc_sv_size%%[!0-9]*} + $1 / 1024)) -lt "$rc_copy_run_kb" ] &&
    [ "$(find "$rc_sv_folder" -type f | wc -l)" -lt "$rc_copy_run_files" ]
}

# edit|unknown PATH: copies the file to where only root can read it, and notes the result in the run's outcome.
rc_save_copy() {
  rc_sv_folder=$rc_state/saved/$rc_run rc_sv_number=0
  rc_sv_bytes=$(stat -L -c %s -- "$2") || return 1
  if [ "$rc_sv_bytes" -gt $((rc_copy_file_kb * 1024)) ]; then
    rc_sv_number=too-large
  elif ! rc_has_room_for_copy "$rc_sv_bytes"; then
    rc_sv_number=run-limit
  else
    [ -d "$rc_sv_folder" ] || rc_prune_copies
    rc_sv_copy=$rc_sv_folder$2
    while [ -e "$rc_sv_copy" ]; do
      rc_sv_number=$((rc_sv_number + 1))
      rc_sv_copy=$rc_sv_folder$2.$rc_sv_number
    done
    # The file's owner could replace it with a pipe or let it grow, so reading is limited in time and size.
    (umask 077 && mkdir -p -- "${rc_sv_copy%/*}" &&
      timeout "$rc_timeout" head -c $((rc_copy_file_kb * 1024)) -- "$2" >"$rc_sv_copy" && sync "$rc_sv_copy") || {
      rm -f -- "$rc_sv_copy"
      rc_fail write-failed "no copy of $2 could be saved in $rc_state/saved, so it was not overwritten"
      return 1
    }
  fi
  printf 'saved %s %s %s\n' "$1" "$rc_sv_number" "$2" >>"${rc_outcome:-/dev/null}"
}

# edit|unknown DIRECTORY: saves the files of the sha256sum lines on its input, except content that rollcall wrote.
rc_save_listed() {
  while IFS= read -r rc_sv_line; do
    case $rc_sv_line in \\*) rc_sv_line=$(printf '%s\n' "${rc_sv_line#?}" | sed 's/\\\\/\\/g') ;; esac
    rc_sv_name=${rc_sv_line#*  }
    rc_sv_name=$2/${rc_sv_name#./}
    grep -qsxF -- "${rc_sv_line%% *} - $rc_sv_name" "$rc_state/written" || rc_save_copy "$1" "$rc_sv_name" || return 1
  done
}
