# Before a swap, the present data is saved as a whole, so that a restore can bring it back. What another program writes after
# that is kept by the swap.

# Stops the writers between two passes. Sets snapshot.
save_replaced() {
  list_snapshots && number_snapshot || return
  take_first_pass || [ $? = 3 ] || return 1
  stop_writers && save_still replaced
}

# Takes the numbered snapshot in one pass, with this label, and stores its file list. Sets snapshot.
save_still() {
  local label="$1"
  [ ! -f "$own/mark" ] || renew_changed_files
  write_record && list_before_pass || return
  store "$work/tags" "$(sed "s/,unfinished\$/,$label/" "$work/tags")" || return

  # A file that has vanished, or that a failing disk cannot read, must not prevent the restore.
  run_pass "$work/snapshot" --json --quiet || { [ $? = 3 ] && note_saved_snapshot "$work/snapshot"; } || return 1
  rm -f -- "$own/mark"

  # restic 0.14 prints only the beginning of the id.
  if ! snapshot=$(grep -xE '[0-9a-f]{64}' "$work/snapshot"); then
    list_snapshots || return
    snapshot=$(grep -m 1 -o "^$(cat -- "$work/snapshot")[0-9a-f]*" "$work/snapshots") ||
      fail "the repository does not list the new snapshot" || return
  fi
  store_file_list
}
