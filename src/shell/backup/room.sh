# Decides whether the disks can hold the stage beside the present data, and makes room if they cannot.

# Writes FILES BYTES KILOBYTES PATH for what each part will stage to $work/needs.
estimate_needs() {
  if [ -s "$work/before" ]; then
    select_within "$work/wanted" <"$work/before" | sum_by_part >"$work/needs" || fail_to_write
    return
  fi

  {
    cut -f 3-5,7 "$work/pairs"
    cut -f 5,7 "$work/loads" | sed "s/^/0${tab}0$tab/"
    measure_inner_mounts |
      list_awk 'file == "parts" { parts[path]; next } { print; print "-" $1, "-" $2, "-" $3, nearest(parent(path), parts) }' "$work/parts" -
  } >"$work/needs" || fail_to_write
}

# A mount that the snapshot does not know is taken to need what it has now.
measure_inner_mounts() {
  local path
  cut -f 2 "$work/parts" | grep -vxFf "$work/roots" | while IFS= read -r path; do
    values_of size "$work/record" | path=$path awk -F "$tab" '$4 == ENVIRON["path"] { print; found = 1; exit } END { exit !found }' ||
      printf '%s\t%s\n' "$(measure "$path")" "$path"
  done
}

# Sums a file list. With `freed`, it sums what deleting those files gives back, which is nothing while a file has another name.
sum_by_part() {
  local purpose="${1-}"
  list_awk 'file == "parts" { files[path] = 0; next }
    purpose == "freed" && type != "f" { next }
    { part = nearest(path, files) }
    type == "f" && links > 1 && ++names[part, inode] != (purpose == "freed" ? links : 1) { next }
    { files[part]++; bytes[part] += size; used[part] += kilobytes }
    END { for (part in files) printf "%.0f\t%.0f\t%.0f\t%s\n", files[part], bytes[part], used[part], part }' purpose="$purpose" "$work/parts" -
}

# Prints what each part needs, and what the files of a list give back.
list_demands() {
  local freed="$1"
  sed "s/^/needed$tab/" "$work/needs" && sum_by_part freed <"$freed" | sed "s/^/freed$tab/"
}

# Data that is restored later in the same run has only the room that this leaves.
note_demands() {
  list_files "$work/roots" "$work/now" || return
  list_demands "$work/now" >>"$work/earlier-demands" || fail_to_write
}

# Prints what a disk lacks, or nothing. With the margin `live`, the services keep as much room as in a drill. `freed` lists files
# that are deleted first. Compressed and sparse files may grow when they are restored, which must harm neither of the two.
describe_lacking() {
  local margin="$1" freed="${2-/dev/null}" kind files bytes kilobytes path
  { cat -- "$work/earlier-demands" 2>/dev/null; list_demands "$freed"; } |
    while IFS=$tab read -r kind files bytes kilobytes path; do
      while [ ! -d "$path" ]; do path=$(dirname -- "$path"); done
      echo "$kind $files $bytes $kilobytes $(stat -c %d -- "$path") $(stat -f -c '%a %S %c %d' -- "$path")"
    done | awk -v margin="$margin" '
    { disk = $5; free[disk] = $6 * $7 / 1024; if ($8 > 0) free_inodes[disk] = $9 }
    $1 == "needed" { inodes[disk] += $2; apparent[disk] += $3 / 1024; used[disk] += $4 }
    $1 == "freed" { inodes[disk] -= $2; freed[disk] += $4 }
    END {
      for (disk in free) {
        needed = used[disk]
        if ((margin == "live" || freed[disk] > 0) && apparent[disk] > needed) needed = apparent[disk]
        if (margin == "live") needed = needed * 1.2 + 204800
        if (margin == "stopped") needed = needed * 1.02 + 2048
        if (margin != "none") inodes[disk] = inodes[disk] * 1.2 + 100

        lacking = needed - freed[disk] - free[disk]
        if (lacking > 0) { printf "%.0f MB\n", int(lacking / 1024) + 1; exit }
        if ((disk in free_inodes) && inodes[disk] > free_inodes[disk]) { printf "%.0f inodes\n", inodes[disk] - free_inodes[disk]; exit }
      }
    }'
}

# shellcheck disable=SC2046 # The names contain no spaces.
can_stage_live() { [ -z "$(describe_lacking live)$(describe_lacking_memory $(cut -f 3 "$work/loads"))" ]; }

# Succeeds if the stage fits beside the present data, if need be once the files of earlier swaps are retired.
has_room_for_both() {
  [ -n "$(describe_lacking stopped)" ] || return 0
  # shellcheck disable=SC2046 # The names contain no spaces.
  (open_own_repository && for_each retire_aside $(list_data_with_aside)) </dev/null
  [ -z "$(describe_lacking stopped)" ]
}

# Fails unless the stage fits in place of the files of a list.
need_room_without() {
  local freed="$1" lacking
  lacking=$(describe_lacking none "$freed")
  [ -z "$lacking" ] || fail "the disk lacks $lacking for the snapshot"
}

need_room_for_one() { list_files "$work/roots" "$work/now" && need_room_without "$work/now"; }

# Reads the wanted snapshot and one of the present data to their ends. $own/yielded then has the files that the second has given back.
prove_both_snapshots() {
  local saved
  need_room_for_one || return
  [ ! -f "$own/yielded" ] || return 0
  read_back_with_dumps "$wanted" || return

  open_own_repository
  saved=$(cat -- "$own/replaced" 2>/dev/null)
  if [ ! -f "$own/lists/$saved" ]; then
    # The storage may hold half of an earlier restore, which must not be offered as data.
    list_snapshots && number_snapshot && save_still aside || return
    saved=$snapshot
  fi
  read_back "$saved" / || fail "the present data cannot be read back, so no room is made: $problem" || return

  list_awk 'file == "output" { yielded["/" $0]; next } type == "f" && (path in yielded)' "$work/output" "$own/lists/$saved" >"$work/yielded" || return
  touch -r "$own/lists/$saved" -- "$work/yielded" && mv -f -- "$work/yielded" "$own/yielded" || fail_to_write || return
  open_source
}

# Lists the yielded files that are still the same, and would be replaced, in $work/deletable. It fails unless they make enough room.
choose_deletable() {
  list_files "$work/roots" "$work/now" || return
  { cat -- "$work/same" && list_pins | sed '/^directory/d' && list_open_files "$work/roots" && list_held_files; } >"$work/spared" ||
    fail_to_write || return
  list_unchanged "$own/yielded" |
    list_awk 'file == "spared" { spared[path]; next } file == "-" { saved[path]; next } (path in saved) && !(path in spared)' \
      "$work/spared" - "$work/now" >"$work/deletable" || fail_to_write || return
  need_room_without "$work/deletable" || fail "$problem, because files that are open, mounted or changing free no room"
}

# Prints the files in $work/now that a process has open or mapped. In a container, they have other paths.
list_held_files() {
  timeout -k 5 60 find -L /proc/[0-9]*/fd /proc/[0-9]*/map_files -maxdepth 1 -type f -printf 'f\t%i\t-\t%s\n' 2>/dev/null |
    list_awk 'file == "-" { held[inode, size]; next } (inode, size) in held { print path }' - "$work/now"
}

make_room() {
  prove_both_snapshots && choose_deletable || return
  [ -s "$work/deletable" ] || return 0

  note_begun && note_result made-room || return
  cut -f 9 "$work/deletable" | delete_unless_written "$own/yielded"
  flush_storage
  return 0
}

# The replaced files may be what has filled the disk, and the services could not wait for the timer then.
retire_if_disk_is_full() {
  [ -f "$own/aside" ] || return 0
  xargs -d '\n' stat -f -c '%a %S %b' -- <"$own/aside" 2>/dev/null |
    awk '$1 * $2 < 200 * 1024 * 1024 && $1 * 5 < $3 { is_full = 1 } END { exit !is_full }' || return 0
  (open_own_repository && retire_aside) </dev/null
  return 0
}

# DATA REPOSITORY SNAPSHOT: prints how a restore would find room, for a dry run.
print_room() {
  open_for_reading "$1" "$2" && read_record "$3" && list_storage || return
  : >"$work/vacated"
  pair_storage && plan_swap '' && estimate_needs || return 0

  if can_stage_live; then
    echo 'room ample'
  elif [ -z "$(describe_lacking stopped)" ]; then
    echo 'room for-both'
  elif need_room_for_one; then
    echo 'room for-one'
  else
    echo 'room lacking'
  fi
}
