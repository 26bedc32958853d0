# $own/aside lists the directories with files that swaps have replaced. Each is deleted only after it has been saved and read back.

note_aside() {
  local old="$2/old"
  add_line "$own/aside" "$old" && note_result "aside $old"
}

# Removes such a directory, and the lines that name it, if it has no file.
remove_if_empty() {
  local old="$1"
  is_on_its_disk "$old" || return 1
  [ -z "$(find "$old" ! -type d -print -quit 2>/dev/null)" ] || return 1
  find "$old" -xdev -depth -type d -delete 2>/dev/null
  rmdir -- "${old%/*}" "${old%/*/*}" 2>/dev/null
  [ ! -e "$old" ] && remove_line "$own/aside" "$old" && remove_line "$own/swapped" "aside $old"
}

# Without its disk, a directory looks as if someone had deleted it.
is_on_its_disk() {
  local old="$1" top="${1%/"$swap_name"/*}"
  if [ -e "$old" ] || [ "$top" = "$old" ]; then return 0; fi
  list_mount_points && [ "$(find_top "$top/")" = "${top:-/}" ]
}

# The data may belong to a stack that has been removed since.
list_data_with_aside() {
  local path
  for path in "$state"/data/*/aside; do
    [ ! -f "$path" ] || basename -- "${path%/aside}" | tr % /
  done
}

retire_if_restored() { [ -f "$own/request" ] || { close_swap && retire_aside; }; }

# It has working files of its own, because a restore calls it between two steps.
retire_aside() {
  local work="$work/retiring" old cause=''
  [ -f "$own/aside" ] && [ ! -f "$swap/moving" ] || return 0
  mkdir -p -- "$work" && true >"$work/excluded" && cp -- "$own/aside" "$work/aside" || fail_to_write || return

  while IFS= read -r old; do
    retire "$old" </dev/null || cause=$problem
  done <"$work/aside"
  rm -rf -- "$work"

  if [ -n "$cause" ]; then
    store "$own/aside-failure" "$(date +%s) $cause"
    fail "$cause" || return
  fi
  rm -f -- "$own/aside-failure"
}

retire() {
  local old="$1" busy="a program still writes to them; restart it"
  is_real_path "$old" || fail "their path has become a link" || return
  is_on_its_disk "$old" || fail "their disk is not mounted; if they are gone for good, remove their line from $own/aside" || return
  if remove_if_empty "$old"; then return 0; fi
  printf '%s\n' "$old" >"$work/roots" || fail_to_write || return
  list_files "$work/roots" "$work/saved" || return

  list_snapshots && number_snapshot || return
  run_restic 0 backup --host "$host" --tag "$(sed 's/,unfinished$/,aside/' "$work/tags"),time=$(date +%s)" -- "$old" || return
  note_saved_snapshot "$work/snapshot" || return
  read_back "$(cat -- "$work/snapshot")" / || return

  [ -z "$(list_open_files "$work/roots")" ] || fail "$busy" || return
  list_files "$work/roots" "$work/now" || return
  list_unchanged "$work/saved" | delete_unless_written "$work/saved"
  remove_if_empty "$old" || fail "$busy"
}
