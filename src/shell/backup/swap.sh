# Exchanges the storage's entries for the staged ones. It deletes nothing: what is replaced goes to BASE/ID/old/PATH.
# Once $swap/moving exists, an interrupted swap is repeated from the files in $swap.

# Decides which entries stay, and which are `incoming`. It still changes no data.
prepare_swap() {
  need_no_conflict || return

  values_of stay "$work/choices" >"$swap/stay" &&
    values_of overwrite "$work/choices" >"$swap/overwritten" &&
    list_leaving "$swap/fetched" >"$swap/incoming" &&
    list_changed_modes >"$swap/modes" &&
    cut -f 4 "$work/covered" | sort -u >"$swap/covered" || fail_to_write || return
  [ -s "$work/before" ] || true >"$swap/is-whole" || fail_to_write || return

  for_each_base note_aside || return
  flush "$swap"/* || fail_to_write || return
  store "$swap/moving" "$wanted"
}

need_no_conflict() {
  local conflict
  list_files "$work/roots" "$work/now" || return
  list_pins >"$work/pins" || fail_to_write || return
  choose_staying >"$work/choices" || return
  conflict=$(values_of conflict "$work/choices" | head -n 1)
  [ -z "$conflict" ] || fail "$conflict has to stay, but the snapshot has another type of file at or above it; move it away"
}

# Prints KIND PATH for what must keep its inode, because a mount would follow it. A stopped container finds a new file by its name.
list_pins() {
  {
    sed "s/^/mount$tab/" "$work/mount-points"
    { cat -- "$work/roots" && list_declared directory && cut -f 8 "$work/mounts" | resolve_paths; } | sed "s/^/directory$tab/"
    list_subpaths | cut -f 4 | sed "s/^/directory$tab/"
    awk -F "$tab" '$2 != 0 { print $8 }' "$work/mounts" | resolve_paths | sed "s/^/file$tab/"
    list_bind_sources | sed "h; s/^/directory$tab/p; g; s/^/file$tab/"
  } | select_within "$work/roots"
}

# Prints the paths that the host has mounted elsewhere too, as for an SFTP account. The kernel names each by its disk and its place there.
list_bind_sources() {
  awk '{ disk[NR] = $3; root[NR] = $4 == "/" ? "" : $4; target[NR] = $5 == "/" ? "" : $5 }
    END {
      for (bind in disk) if (root[bind] != "") for (other in disk) {
        if (disk[other] == disk[bind] && index(root[bind], root[other] "/") == 1) print target[other] substr(root[bind], length(root[other]) + 1)
      }
    }' /proc/self/mountinfo | sed 's/\\040/ /g; s/\\134/\\/g'
}

resolve_paths() { tr '\n' '\0' | xargs -0 -r readlink -m --; }

# Prints `stay PATH`, `overwrite PATH` and `conflict PATH`. An entry can stay only together with the directories above it.
choose_staying() {
  list_awk '
    function pin(entry, above) {
      for (above = entry; above in live; above = parent(above)) if ((above in staged) && staged[above] != live[above]) return 0
      if (live[entry] == "f" && (entry in staged) && !(entry in stay)) print "overwrite " entry
      for (above = entry; above in live; above = parent(above)) stay[above]
      return 1
    }
    file == "same" { stay[path]; next }
    file == "fetched" { staged[path] = type; next }
    file == "now" { live[path] = type; if (type == "k") fixed[path]; if (type == "f" && links == 1) single[path]; next }
    !(path in live) { next }
    $1 == "mount" { fixed[path] }
    $1 == "directory" && live[path] == "d" { pin(path) }
    $1 == "file" && (path in single) && (path in staged) { pin(path) }
    END {
      for (path in fixed) if (!pin(path)) print "conflict " path
      for (path in stay) print "stay " path
    }' "$work/same" "$swap/fetched" "$work/now" "$work/pins"
}

# Prints the uppermost paths of a list that do not stay.
list_leaving() {
  local list="$1"
  list_awk 'file == "roots" { roots[path]; next } file == "stay" { stay[path]; next }
    type != "k" && !(path in stay) && ((path in roots) || (parent(path) in stay)) { print path }' "$work/roots" "$swap/stay" "$list"
}

# Prints the saved owner, mode and path of each directory that stays, and has others now. Without the zeros, chmod would keep a setgid bit.
list_changed_modes() {
  local saved="$work/before"
  [ -s "$saved" ] || saved=$swap/fetched
  list_awk 'file == "stay" { stay[path]; next }
    type != "d" || !(path in stay) { next }
    file == "now" { now[path] = owner FS mode; next }
    (path in now) && now[path] != owner FS mode { print owner; print "0000" mode; print path }' "$swap/stay" "$work/now" "$saved"
}

# Succeeds if an interrupted swap of the wanted snapshot can go on: the storage is the same, and each fetched file is still staged or
# already in place. It then loads that swap's plan.
can_resume_swap() {
  grep -qsxF -- "$wanted" "$swap/moving" || return 1
  [ "$(cut -f 4 "$work/covered" | sort -u)" = "$(cat -- "$swap/covered")" ] || return 1
  cp -- "$swap/pairs" "$swap/loads" "$swap/roots" "$swap/parts" "$work" || return

  list_stage "$work/left" && list_files "$work/roots" "$work/now" || return
  list_awk '{ key = type FS inode FS path } file != "fetched" { found[key]; next } !(key in found) { exit 1 }' \
    "$work/left" "$work/now" "$swap/fetched"
}

# Needs the list of what is `left` in the stage, and that of the storage `now`.
run_swap() {
  list_awk 'file == "left" { left[path]; next } path in left' "$work/left" "$swap/incoming" >"$work/arriving" || return
  list_leaving "$work/now" | list_awk 'file == "arriving" { arriving[path]; next } file == "incoming" { incoming[path]; next }
    !(path in incoming) || (path in arriving)' "$work/arriving" "$swap/incoming" - >"$work/leaving" || fail_to_write || return

  for_each_base move_aside || return
  flush_swap || return
  for_each_base move_in || return

  # Another program may have created a name again in between, and mv has given that file a numbered one.
  list_files "$work/roots" "$work/now" || return
  list_leaving "$work/now" |
    list_awk 'file == "incoming" { incoming[path]; next } /\.~[0-9]+~$/ && !(path in incoming)' "$swap/incoming" - >"$work/leaving" ||
    fail_to_write || return
  for_each_base move_aside || return

  overwrite_mounted_files || return
  restore_directory_attributes || fail "the restored directories cannot be given their owners and modes" || return
  for_each_base open_to_storage_owner || return
  flush_swap
}

move_aside() {
  local base="$1" directory="$2"
  select_on_base "$base" <"$work/leaving" | move_entries '' "$directory/old" ||
    fail "the present files cannot be moved to $directory/old; $home/errors on the node says why"
}

move_in() {
  local base="$1" directory="$2"
  select_on_base "$base" <"$work/arriving" | move_entries "$directory/stage" '' ||
    fail "the restored files cannot be moved into place; $home/errors on the node says why"
}

# Renames the paths that it reads from below one root to below another, with one mv for each directory. A numbered backup keeps
# whatever is in the way; coreutils 9.1 misplaces simple ones.
move_entries() {
  local from="$1" to="$2" moves="$work/moves" group
  rm -rf -- "$moves"
  mkdir -- "$moves" || return
  list_awk '{ print parent(path), path }' | sort -T "$work" >"$work/sorted" || return
  from=$from moves=$moves list_awk '
    NR == 1 || $1 != directory { if (NR > 1 && close(group) != 0) exit 1; directory = $1; group = ENVIRON["moves"] "/" NR }
    { print ENVIRON["from"] path >group }' "$work/sorted" || return

  for group in "$moves"/*; do
    [ -f "$group" ] || continue
    # shellcheck disable=SC2016 # The inner shell expands these. A file that another program has removed needs no move.
    decode_paths <"$group" | xargs -0 sh -c '
      set -- "$1${2#"$0"}" "$@"
      umask 022 && mkdir -p -- "${1%/*}/" || exit
      target=${1%/*}/
      shift 2
      mv --backup=numbered -t "$target" -- "$@" && exit
      for entry; do
        [ -e "$entry" ] || [ -L "$entry" ] || continue
        mv --backup=numbered -t "$target" -- "$entry" || exit
      done' "$from" "$to" 2>"$home/errors" || return
  done
  rm -rf -- "$moves"
}

# A running container would not see a new file, so the one that it has mounted is copied aside, and gets the content.
overwrite_mounted_files() {
  local path stage
  while IFS= read -r path; do
    stage=$(stage_of "$path")
    copy_aside "$path" "${stage%/stage}/old$path" || fail "$path cannot be copied aside; is its disk full, or does a program write to it?" || return
    cp --preserve=all --no-preserve=context -- "$stage$path" "$path" || fail "$path cannot be written" || return
  done <"$swap/overwritten"
}

copy_aside() {
  local path="$1" copy="$2" changed_at
  [ -f "$path" ] && [ ! -L "$path" ] && mkdir -p -- "${copy%/*}" || return
  for _ in 1 2 3 4 5; do
    changed_at=$(stat -c %z -- "$path")
    cp -a --backup=numbered -- "$path" "$copy" && sync -f -- "$copy" || return
    [ "$changed_at" != "$(stat -c %z -- "$path")" ] || return 0
  done
  return 1
}

# The directories that have stayed get their owners and modes back, and from a whole stage also their ACLs.
restore_directory_attributes() {
  local path stage
  # shellcheck disable=SC2016 # The inner shell expands these.
  decode_paths <"$swap/modes" | xargs -0 -r -n 3 sh -c 'chown -h -- "$0" "$2" && chmod -- "$1" "$2"' || return
  [ -f "$swap/is-whole" ] || return 0

  while IFS=$tab read -r _ path; do
    stage=$(stage_of "$path")
    [ ! -d "$stage$path" ] || cp -aT --attributes-only --no-preserve=context -- "$stage$path" "$path" || return
  done <"$work/parts"
}

# An entrypoint that walks its storage would fail at a directory that only root can enter.
open_to_storage_owner() {
  local base="$1" directory="$2" top="${1%/*}" path
  is_within_any "$top" "$work/roots" && is_real_path "$directory/old$top" || return 0

  # shellcheck disable=SC2016 # The inner shell expands these.
  find "$directory/old$top" -depth -type d -user root -exec sh -c 'for copy; do
    [ -d "${copy#"$0"}" ] && chmod --reference "${copy#"$0"}" -- "$copy" && chown -h --reference "${copy#"$0"}" -- "$copy"
  done' "$directory/old" {} + 2>/dev/null

  path=$directory/old$top
  while [ "$path" != "$base" ]; do
    path=${path%/*}
    chown -h --reference "$top" -- "$path" 2>/dev/null
  done
  return 0
}

# Moves the content of the paths in $work/vacated aside, and puts nothing in its place.
vacate_storage() {
  local wanted=nothing
  true >"$work/pairs"
  true >"$work/loads"
  plan_swap '' && stage_snapshot && prepare_swap && list_stage "$work/left" && run_swap || return
  close_swap
}
