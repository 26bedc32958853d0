# Decides whether the disks can hold the stage beside the present data, and makes room if they cannot.

# Writes KILOBYTES BYTES_IN_KILOBYTES PATH for what each part will stage to $work/needs. The record has one size for a storage and
# the mounts in it, so each of those is taken to need what it has now.
estimate_needs() {
  local path
  if [ -s "$work/before" ]; then
    select_within "$work/wanted" <"$work/before" | sum_by_part >"$work/needs" || fail_to_write
    return
  fi

  {
    awk -F "$tab" -v OFS="$tab" '{ print $5, sprintf("%.0f", FILENAME ~ /pairs$/ ? $4 / 1024 : $5), $7 }' "$work/pairs" "$work/loads"
    cut -f 2 "$work/parts" | grep -vxFf "$work/roots" | while IFS= read -r path; do
      printf '%s\t%s\n' "$(du -skx --exclude "$swap_name" -- "$path" | cut -f 1)" "$path"
    done | list_awk 'file == "roots" { roots[path]; next } { print $1, $1, path; print "-" $1, "-" $1, nearest(path, roots) }' "$work/roots" -
  } >"$work/needs" || fail_to_write
}

sum_by_part() {
  list_awk 'file == "parts" { parts[path]; next }
    { part = nearest(path, parts); used[part] += kilobytes; bytes[part] += size }
    END { for (part in used) printf "%.0f\t%.0f\t%s\n", used[part], bytes[part] / 1024, part }' "$work/parts" -
}

# Prints the megabytes that the fullest disk lacks, or nothing. With `live`, the services keep the margin of a drill, and the files
# may take more room than where they were compressed. `freed` lists files that are deleted first.
count_lacking() {
  local margin="$1" freed="${2-/dev/null}" kilobytes bytes path
  { cat -- "$work/needs" && sum_by_part <"$freed" | sed 's/^/-/'; } | while IFS=$tab read -r kilobytes bytes path; do
    while [ ! -d "$path" ]; do path=$(dirname -- "$path"); done
    echo "$(stat -c %d -- "$path") $(free_kilobytes "$path") $kilobytes $bytes"
  done | awk -v margin="$margin" '
    { free[$1] = $2; used[$1] += $3; bytes[$1] += $4 }
    END {
      for (disk in free) {
        needed = used[disk]
        if (margin == "live") needed = (bytes[disk] > needed ? bytes[disk] : needed) * 1.2 + 204800
        if (margin == "stopped" && needed > 0) needed = needed * 1.02 + 2048
        if (needed - free[disk] > most) most = needed - free[disk]
      }
      if (most > 0) printf "%.0f\n", int(most / 1024) + 1
    }'
}

# shellcheck disable=SC2046 # The names contain no spaces.
can_stage_live() { [ -z "$(count_lacking live)$(describe_lacking_memory $(cut -f 3 "$work/loads"))" ]; }

# Succeeds if the stage fits beside the present data, if need be once the files of earlier swaps are retired.
has_room_for_both() {
  [ -n "$(count_lacking stopped)" ] || return 0
  # shellcheck disable=SC2046 # The names contain no spaces.
  (open_own_repository && for_each retire_aside $(list_data_with_aside)) </dev/null
  [ -z "$(count_lacking stopped)" ]
}

# Fails unless the stage fits in place of the files of a list.
need_room_without() {
  local freed="$1" lacking
  lacking=$(count_lacking none "$freed")
  [ -z "$lacking" ] || fail "the disk lacks $lacking MB for the snapshot"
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
  { cat -- "$work/same" && list_pins | sed '/^directory/d' && list_open_files "$work/roots"; } >"$work/spared" || fail_to_write || return
  list_unchanged "$own/yielded" |
    list_awk 'file == "spared" { spared[path]; next } file == "-" { saved[path]; next } (path in saved) && !(path in spared)' \
      "$work/spared" - "$work/now" >"$work/deletable" || fail_to_write || return
  need_room_without "$work/deletable"
}

make_room() {
  prove_both_snapshots && choose_deletable || return
  [ -s "$work/deletable" ] || return 0

  note_begun && note_result made-room || return
  cut -f 9 "$work/deletable" | delete_unless_written "$own/yielded"
  flush_storage
  return 0
}

# DATA REPOSITORY SNAPSHOT: prints how a restore would find room, for a dry run.
print_room() {
  open_for_reading "$1" "$2" && read_record "$3" && list_storage || return
  : >"$work/vacated"
  pair_storage && plan_swap '' && estimate_needs || return 0

  if can_stage_live; then
    echo 'room ample'
  elif [ -z "$(count_lacking stopped)" ]; then
    echo 'room for-both'
  elif need_room_for_one; then
    echo 'room for-one'
  else
    echo 'room lacking'
  fi
}
