# Data is replaced by a swap: the snapshot is staged beside the storage, the present entries are renamed aside, and the staged
# ones are renamed in. This file decides what takes part, and changes nothing. It writes these files to $work:
#   roots   the paths whose content is replaced: the pairs, the loads, and `vacated`, which get no content
#   keep    the paths in them that are left alone
#   parts   BASE PATH for each root and each mount in one. A file can be renamed between the two.
#   before  the list that was stored with the snapshot. If it is empty, everything is replaced.
#   same    the paths that are still as in that list
#   wanted  the paths that are fetched
plan_swap() {
  local list="$1"
  { cut -f 7 "$work/pairs" "$work/loads" && cat -- "$work/vacated"; } | select_uppermost | sort >"$work/roots" || fail_to_write || return
  sed -n '/^\//{s/\\\(.\)/\1/g;p}' "$work/excluded" | select_within "$work/roots" | sort -u >"$work/keep" || fail_to_write || return
  list_parts >"$work/parts" || fail_to_write || return

  if can_use_list "$list"; then
    choose_changes "$list" || fail_to_write
  else
    true >"$work/before" && true >"$work/same" && cut -f 7 "$work/pairs" >"$work/wanted" || fail_to_write
  fi
}

# Not even root can rename an immutable or append-only entry, or any in such a directory. lsattr comes with chattr.
need_movable_files() {
  [ -s "$work/before" ] || list_files "$work/roots" "$work/now" || return
  list_awk 'file == "same" { same[path]; next }
    type == "d" { directories[path] }
    type == "k" || (path in same) { next }
    type == "f" || type == "d" { print path }
    (parent(path) in directories) && (parent(path) in same) && !seen[parent(path)]++ { print parent(path) }' "$work/same" "$work/now" |
    decode_paths | xargs -0 -r lsattr -d -- 2>/dev/null | grep -a '^[-A-Za-z]*[ia][-A-Za-z]* /' >"$home/immutable" || return 0
  fail "some of its files are immutable or append-only; run chattr -ia on those that $home/immutable on the node lists"
}

list_mount_points() { cut -d ' ' -f 2 /proc/self/mounts | sed 's/\\040/ /g; s/\\134/\\/g' >"$work/mount-points" || fail_to_write; }

list_parts() {
  local path
  list_mount_points || return
  select_within "$work/roots" <"$work/mount-points" | select_outside "$work/keep" | sort -u - "$work/roots" |
    while IFS= read -r path; do printf '%s\t%s\n' "$(find_base "$path")" "$path" || exit; done
}

# Prints the directory for the swaps of a path. It is outside the state directory, which goes when a node leaves its fleet.
# The top of a share may be closed to root.
find_base() {
  local path="$1" top
  top=$(find_top "$path")
  if [ "$top" = "$(find_top "$state-replaced")" ]; then
    readlink -m -- "$state-replaced"
  elif [ -w "$top" ]; then
    printf '%s\n' "${top%/}/$swap_name"
  else
    printf '%s\n' "$path/$swap_name"
  fi
}

# Prints the top of the mount or subvolume that holds a path. Beyond it, even on the same disk, mv would copy and delete.
find_top() {
  local path
  path=$(readlink -m -- "$1")
  while [ ! -d "$path" ]; do path=$(dirname -- "$path"); done
  until [ "$path" = / ] || grep -qxF -- "$path" "$work/mount-points"; do
    [ "$(stat -c %d -- "$path")" = "$(stat -c %d -- "$path/..")" ] || break
    path=$(dirname -- "$path")
  done
  printf '%s\n' "$path"
}

# A list describes files at the paths where they were saved.
can_use_list() {
  local list="$1"
  [ -s "$list" ] && [ ! -s "$work/loads" ] && awk -F "$tab" '$6 != $7 { exit 1 }' "$work/pairs"
}

choose_changes() {
  local list="$1"
  cut -f 7 "$work/pairs" >"$work/paired" || return
  sed '/^k/d' "$list" | select_within "$work/paired" | select_outside "$work/keep" >"$work/before" || return
  list_files "$work/roots" "$work/now" || return
  list_unchanged "$work/before" >"$work/same" || return

  # restic saves no socket.
  list_awk 'file == "same" { same[path]; next } type != "s" && !(path in same) { print path }' "$work/same" "$work/before" |
    select_uppermost | sort >"$work/wanted" || return

  # restic tries each pattern on each file.
  while [ "$(grep -cvxFf "$work/roots" "$work/wanted")" -gt 1000 ]; do
    join_crowded_directories | select_uppermost | sort >"$work/fewer" || return
    mv -f -- "$work/fewer" "$work/wanted" || return
  done
}

# Prints the wanted paths, with a directory in place of its entries if it is among those with the most.
join_crowded_directories() {
  list_awk '
    file == "roots" { roots[path]; next }
    path in roots { print path; next }
    { wanted[path]; if (++count[parent(path)] > most) most++ }
    END { for (path in wanted) print (count[parent(path)] * 2 > most ? parent(path) : path) }' "$work/roots" "$work/wanted"
}

# Passes on the lines whose path is swapped through a base.
select_on_base() {
  local base="$1"
  base=$base list_awk 'file == "parts" { bases[path] = $1; next }
    { part = nearest(path, bases) } part != "" && bases[part] == ENVIRON["base"]' "$work/parts" -
}

# TASK: runs it with each base, and with the present swap's directory there.
for_each_base() {
  local task="$1" base
  cut -f 1 "$work/parts" | sort -u >"$work/bases" || fail_to_write || return
  while IFS= read -r base; do
    "$task" "$base" "$base/$(cat -- "$swap/id")" </dev/null || return
  done <"$work/bases"
}
