# A file list has one line for each entry, with tabs between TYPE INODE CTIME SIZE KILOBYTES LINKS OWNER MODE PATH. TYPE is the
# letter that find prints, or `k` for an excluded entry, which is kept. The byte 1 escapes a newline, a tab and itself.

# PROGRAM ARGUMENT...: runs awk on file lists and on lists of paths. `file` is the name of the file that it reads.
list_awk() {
  local program="$1"
  shift
  awk -F "$tab" -v OFS="$tab" '
    function parent(child) { sub(/\/[^\/]*$/, "", child); return child }
    function nearest(inner, set) { while (inner != "" && !(inner in set)) inner = parent(inner); return inner }
    FNR == 1 { file = FILENAME; sub(/.*\//, "", file) }
    { type = $1; inode = $2; size = $4; kilobytes = $5; links = $6; owner = $7; mode = $8; path = $NF }
    '"$program" "$@" || fail_to_write
}

# Lists the entries at and below the paths in a file.
list_files() {
  local roots="$1" list="$2" fields='\0%i\0%C@\0%s\0%k\0%n\0%U:%G\0%m\0%p\0' pattern root
  set -- -false
  while IFS= read -r pattern; do set -- "$@" -o -path "$pattern"; done <"$work/excluded"

  true >"$work/found" || fail_to_write || return
  while IFS= read -r root; do
    [ -e "$root" ] || continue
    append_found "$root" -ignore_readdir_race '(' "$@" ')' -prune -printf "k$fields" -o -printf "%y$fields" ||
      fail "the files in $root cannot be listed; check its disk, and the free space in $state" || return
  done <"$roots"

  sed -z 's/\x01/\x01e/g; s/\n/\x01n/g; s/\t/\x01t/g' "$work/found" | tr '\0' '\n' | paste - - - - - - - - - >"$list" ||
    fail_to_write || return
  rm -f -- "$work/found" "$work/finding"
}

# ARGUMENT...: find fails if another program removes a directory while it reads, so it gets three attempts.
append_found() {
  for _ in 1 2 3; do
    find "$@" >"$work/finding" 2>/dev/null || continue
    cat -- "$work/finding" >>"$work/found"
    return
  done
  return 1
}

# Turns the paths of a list into the input of `xargs -0`.
decode_paths() { tr '\n' '\0' | sed -z 's/\x01n/\n/g; s/\x01t/\t/g; s/\x01e/\x01/g'; }

# Passes on the lines whose path is at or below one of those in a file.
select_within() {
  local directories="$1"
  list_awk 'file != "-" { set[path]; next } nearest(path, set) != ""' "$directories" -
}

select_outside() {
  local directories="$1"
  list_awk 'file != "-" { set[path]; next } nearest(path, set) == ""' "$directories" -
}

select_uppermost() { list_awk '{ set[path] } END { for (path in set) if (nearest(parent(path), set) == "") print path }'; }

# Prints the paths of a list that $work/now has unchanged. A directory only has to exist, and all names of a file change together.
list_unchanged() {
  local list="$1"
  list_awk '
    { key = type == "d" ? path : $0 }
    file == "now" { now[key]; next }
    !(key in now) { changed[inode]; next }
    type == "d" { print path; next }
    { unchanged[path] = inode }
    END { for (path in unchanged) if (!(unchanged[path] in changed)) print path }' "$work/now" "$list"
}

# Deletes the files that it reads, except those that were written after another file.
delete_unless_written() {
  local since="$1"
  # shellcheck disable=SC2016 # The inner shell expands these.
  decode_paths | xargs -0 -r sh -c 'find "$@" -maxdepth 0 ! -type d ! "(" -newer "$0" -cnewer "$0" ")" -delete' "$since" 2>/dev/null
}

# Lists the selected data directly before restic reads it. Whatever is still as listed later on is in that snapshot.
list_before_pass() {
  cut -f 4 "$work/storage" >"$work/listed-roots" || fail_to_write || return
  list_files "$work/listed-roots" "$work/pass-list"
}

# Stores the list and the record of the snapshot that has just been taken.
store_file_list() {
  mkdir -p -- "$own/lists" || fail_to_write || return
  store "$own/lists/$snapshot.record" "$(cat -- "$own/record")" || return
  flush "$work/pass-list" && mv -f -- "$work/pass-list" "$own/lists/$snapshot" && flush "$own/lists" || fail_to_write
}

# A list takes 150 bytes for each file, so only those of the last three releases stay.
forget_file_lists() {
  local path name
  for path in "$own"/lists/*; do
    name=${path##*/}
    head -n 3 "$own/releases" 2>/dev/null | grep -qF -- "${name%%.*} " || rm -f -- "$path"
  done
}
