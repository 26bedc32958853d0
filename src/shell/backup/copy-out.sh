# DIRECTORY [DATA SNAPSHOT PATH]...: extracts snapshots to a new directory, or of each only a PATH that is not empty. The files are
# fetched where only root can reach them, and renamed at the end, because another account may be able to write to the parent.
copy_out() {
  local directory="$1" parent status
  shift
  parent=$(readlink -e -- "${directory%/*}/") || fail "${directory%/*} is no directory; create it first" || return
  need_own_links "${directory%/*}" || return
  need_free_place "${parent%/}/${directory##*/}" || return

  open_copy "$parent" && fill_copy "$@" && publish_copy "$parent" "${directory##*/}"
  status=$?
  remove_unpublished_copy
  return "$status"
}

need_own_links() {
  local path="$1" target
  while [ -n "$path" ]; do
    if [ -L "$path" ]; then
      [ "$(stat -c %u -- "$path")" = 0 ] || fail "$path is a link of another account; name a directory without it" || return
      target=$(readlink -- "$path")
      case $target in /*) ;; *) target=${path%/*}/$target ;; esac
      need_own_links "$target" || return
    fi
    path=${path%/*}
  done
}

need_free_place() {
  local directory="$1" path
  [ ! -e "$directory" ] && [ ! -L "$directory" ] || fail "$directory exists; name a new directory" || return
  stack='' && list_mounts || return
  list_live_paths | tr '\n' '\0' | xargs -0 -r readlink -m -- >"$work/live" || fail_to_write || return
  while IFS= read -r path; do
    [ "$path" = / ] || ! is_within "$directory" "$path" || fail "$directory is in $path, which holds live data; name another place" || return
  done <"$work/live"
}

# The records add the storage of services that have no container now.
list_live_paths() {
  local record
  printf '%s\n' "$state" "$state-replaced"
  if is_local_repository; then printf '%s\n' "${repositories#local:}"; fi
  list_data | sed -n 's/^directory://p'
  awk -F "$tab" '{ type = $5; is_writable = $6; source = $8 } source != "-" && (type == "volume" || is_writable == "true") { print source }' "$work/mounts"
  for record in "$state"/data/*/record; do list_saved "$record" | cut -f 7; done
}

# $home/copy names the directory, so that the next command removes what a killed one has left.
open_copy() {
  local parent="$1" base copy
  list_mount_points || return
  base=$(find_base "$parent")
  (umask 022 && mkdir -p -- "$base") && [ ! -L "$base" ] && [ "$(stat -c %u -- "$base")" = 0 ] && copy=$(mktemp -d "$base/copy.XXXXXX") ||
    fail "$base cannot be created for root; is its disk full or read-only?" || return
  store "$home/copy" "$copy"
}

remove_unpublished_copy() {
  local copy
  copy=$(cat -- "$home/copy" 2>/dev/null) || return 0
  if is_real_path "$copy"; then rm -rf --one-file-system -- "$copy"; fi
  rmdir -- "${copy%/*}" 2>/dev/null
  rm -f -- "$home/copy"
}

# [DATA SNAPSHOT PATH]...
fill_copy() {
  local copy roots=''
  copy=$(cat -- "$home/copy") || fail_to_write || return
  while [ $# != 0 ]; do
    select_data "$1" && read_record "$2" || return
    copy_files "$2" "$3" "$copy" && copy_dumps "$3" "$copy" || return
    roots="$roots $(list_saved "$work/record" | cut -f 7 | paste -sd ' ' -)"
    shift 3
  done
  [ -n "$(ls -A -- "$copy")" ] || fail "the snapshot has nothing at that path; it has$roots"
}

# Reads lines of a record, and passes on those that a path concerns, each with the place in the snapshot that it means. The path
# begins with a key, a mount, a mount's target, or a path of the node.
select_copied() {
  local path="$1"
  path=$path awk -F "$tab" -v OFS="$tab" '
    BEGIN { path = ENVIRON["path"] }
    { root = $7; names[1] = root; names[2] = $1; names[3] = $2; names[4] = substr($2, index($2, ":") + 1) }
    root !~ /^\// || root ~ /\/\.\.(\/|$)/ { next }
    index(root "/", path "/") == 1 { print $0, root; next }
    { for (i = 1; i <= 4; i++) if (index(path "/", names[i] "/") == 1) { print $0, root substr(path, length(names[i]) + 1); next } }'
}

copy_files() {
  local snapshot="$1" path="$2" copy="$3" type kilobytes root place needed=0
  values_of storage "$work/record" | select_copied "$path" >"$work/copied" || fail_to_write || return
  true >"$work/places" && true >"$work/wanted" || fail_to_write || return

  while IFS=$tab read -r _ _ type _ _ kilobytes root place; do
    if [ "$place" != "$root" ]; then
      run_restic 0 ls --json --no-lock --recursive "$snapshot" "$place" || return
      grep -q '"struct_type":"node"' "$work/output" || continue
      kilobytes=$(grep -o '"size":[0-9]*' "$work/output" | awk -F : '{ sum += $2 / 1024 + 4 } END { printf "%.0f", sum }')
    fi
    is_real_path "$copy$root" || fail "another snapshot has a link in place of $root; name one snapshot by its id" || return
    needed=$(awk -v sum="$needed" -v more="$kilobytes" 'BEGIN { printf "%.0f", sum + more }')
    printf '%s\t%s\t%s\n' "$type" "$root" "$copy$root" >>"$work/places" && printf '%s\n' "$place" >>"$work/wanted" || fail_to_write || return
  done <"$work/copied"

  need_room_for_copy "$copy" "$needed" && extract "$snapshot" "$work/wanted"
}

# A dump is not loaded. It gets the path of its storage, with the extension .dump.
copy_dumps() {
  local path="$1" copy="$2" key dump bytes root place
  values_of dump "$work/record" | select_copied "$path" >"$work/copied" || fail_to_write || return
  while IFS=$tab read -r key _ dump _ bytes _ root place; do
    [ "$place" = "$root" ] || fail "$key is saved as one dump, so name all of it" || return
    need_room_for_copy "$copy" "$(awk -v bytes="$bytes" 'BEGIN { printf "%.0f", bytes / 1024 }')" || return
    is_real_path "$copy$root.dump" && [ ! -e "$copy$root.dump" ] && create_place file "$copy$root.dump" ||
      fail "$root.dump cannot be created in the copy" || return
    restic dump --no-lock -- "$dump" /dump >"$copy$root.dump" 2>"$home/errors" </dev/null 8>&- ||
      fail "the dump of $key was not read to its end; $home/errors on the node has restic's messages" || return
  done <"$work/copied"
}

# As in a drill, a fifth more and 200 MB leave room for the live data to grow.
need_room_for_copy() {
  local copy="$1" needed="$2"
  needed=$((needed + needed / 5 + 204800))
  [ "$(free_kilobytes "$copy")" -ge "$needed" ] || fail "the copy needs $((needed / 1024)) MB free; name another disk, or a --path"
}

# The working directory cannot be exchanged for a link.
publish_copy() {
  local parent="$1" name="$2" copy
  copy=$(cat -- "$home/copy") && chown 0:0 -- "$copy" && chmod 00700 -- "$copy" && sync -f -- "$copy" || fail_to_write || return
  (cd -P -- "$parent" && [ "$(pwd -P)" = "$parent" ] && [ ! -e "$name" ] && mv -T -- "$copy" "./$name") ||
    fail "$name cannot be created in $parent, which may have changed during the transfer"
}
