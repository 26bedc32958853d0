# Reads a snapshot's own record into $work/record.
read_record() {
  local wanted="$1"
  run_restic 300 dump --no-lock "$wanted" "$own/record" || return
  head -c 1000000 "$work/output" >"$work/record"
  grep -qE '^(storage|dump) ' "$work/record" || fail "the snapshot lists no storage"
}

# A snapshot never changes, so the record that a restore's plan has read also serves the restore. It never fails.
keep_record() {
  local wanted="$1" prefix="$RESTIC_CACHE_DIR/record-${own##*/}."
  rm -f -- "$prefix"????????????????????????????????????????????????????????????????
  (store "$prefix$wanted" "$(cat -- "$work/record")") 2>/dev/null || :
}

take_kept_record() {
  local wanted="$1"
  mv -f -- "$RESTIC_CACHE_DIR/record-${own##*/}.$wanted" "$work/record" 2>/dev/null
}

# Pairs the record's storage with the present one, by its key or else by its mount. Writes $work/pairs, with tabs between
# KEY TYPE FILES BYTES KILOBYTES FORMER_PATH PATH, and the former paths without a partner to $work/unused. It also pairs the dumps.
pair_storage() {
  local lost
  pair_dumps || return
  if undoes_release; then spare_carried_storage; fi
  : >"$work/unused"
  lost=$(values_of storage "$work/record" | awk -F "$tab" -v OFS="$tab" -v pairs="$work/pairs" -v unused="$work/unused" '
    FILENAME != "-" { by_key[$1] = $4; by_mount[$2] = $4; present++; next }
    $7 !~ /^\// || $7 ~ /\/\.\.(\/|$)/ { next }
    { line[++count] = $0; if ($1 in by_key) reserved[by_key[$1]] }
    END {
      printf "" >pairs
      for (i = 1; i <= count; i++) {
        $0 = line[i]
        path = $1 in by_key ? by_key[$1] : (by_mount[$2] in reserved ? "" : by_mount[$2])
        if (path != "" && !(path in taken)) { taken[path]; paired++; print $1, $3, $4 + 0, $5, $6 + 0, $7, path >pairs }
        else { print $7 >unused; if ($4 > 0) lost = $1 }
      }
      if (paired < present) print lost
    }' "$work/storage" -)
  [ -z "$lost" ] || fail "the snapshot has $lost, and the stack has other storage in its place; mount it under that name or at that target" || return
  [ -s "$work/pairs" ] || grep -q '^dump ' "$work/record" || fail "the snapshot has none of the present storage"
}

# Restores a snapshot to new places, or only the paths that a file lists. $work/places has TYPE FORMER_PATH PLACE, with tabs between them.
extract() {
  local wanted="$1" only="${2-}" type place
  [ -s "$work/places" ] || return 0
  [ -z "$only" ] || [ -s "$only" ] || return 0
  while IFS=$tab read -r type _ place; do
    create_place "$type" "$place" || fail "$place cannot be created; is its disk full?" || return
  done <"$work/places"

  need_confinement || return
  rm -f -- "$work/problem"
  unshare --mount /bin/sh "$home/backup" extract "$data" "$RESTIC_CACHE_DIR" "$wanted" "$only" 8>&- </dev/null && return 0
  fail_like_child "the transfer was interrupted, or a disk is full"
}

create_place() {
  local type="$1" place="$2"
  (umask 022 && mkdir -p -- "${place%/*}") || return
  if [ "$type" = file ]; then touch -- "$place"; else mkdir -p -- "$place"; fi
}

need_confinement() {
  mkdir -p -- "$home/stage" || fail_to_write || return
  unshare --mount mount --bind -- "$home/stage" "$home/stage" 2>/dev/null ||
    fail "a restore needs mounts in a namespace, which this machine refuses; in an LXC container, enable nesting"
}

# Runs in its own mount namespace, where only the places and the cache can be written. The places appear at their former paths, so
# that restic 0.14 can restore to other ones.
extract_confined() {
  local cache="$1" wanted="$2" only="$3" target="$home/stage/target" type former place option
  mount -t tmpfs -o size=16m,mode=700 stage "$home/stage" || fail "the restore cannot be confined" || return
  while IFS=$tab read -r type former place; do
    create_place "$type" "$target$former" && mount --bind -- "$place" "$target$former" || fail "the restore cannot be confined" || return
  done <"$work/places"

  # Without a cache, restic makes two requests for each directory.
  mkdir -p -- "$cache" "$home/stage/cache" && mount --bind -- "$cache" "$home/stage/cache" || fail "$cache cannot be created" || return
  set -- --no-lock --cache-dir "$home/stage/cache" --target "$target"
  [ "$restic_minor" -lt 15 ] || set -- "$@" --sparse
  # restic removes the attributes that a snapshot lacks, and the kernel refuses that for a label.
  if [ "$restic_minor" -ge 18 ] && has_selinux; then set -- "$@" --exclude-xattr security.selinux; fi

  if [ -n "$only" ]; then
    escape_patterns <"$only" | sed 's/\x01./?/g; s/^/--include=/'
  else
    { echo "$own/record" && list_former_exclusions; } | sed 's/^/--exclude=/'
  fi >"$work/filters" || fail_to_write || return
  while IFS= read -r option; do set -- "$@" "$option"; done <"$work/filters"

  TMPDIR=$home/stage restic_frame="unshare --mount /bin/sh $home/backup read-only" run_restic 0 restore "$wanted" "$@"
}

# COMMAND...: runs it in a mount namespace in which everything but the stage is read-only.
run_read_only() {
  local mounts place
  # The file of a container's network namespace holds no data.
  mounts=$(awk '$3 != "nsfs" { print $2 }' /proc/self/mounts | sed 's/\\/\\0/g')
  set -f
  for place in $mounts; do
    case $place in *\\*) place=$(printf %b "$place") ;; esac
    is_within "$place" "$home/stage" || mount -o remount,bind,ro -- "$place" 2>/dev/null
  done
  [ ! -w "$home" ] || fail "the restore cannot be confined" || return
  exec "$@"
}

list_former_exclusions() {
  local former path
  escape_patterns <"$work/unused"
  cut -f 6,7 "$work/pairs" | escape_patterns | while IFS=$tab read -r former path; do
    former=$former path=$path awk 'index($0, ENVIRON["path"] "/") == 1 { print ENVIRON["former"] substr($0, length(ENVIRON["path"]) + 1) }' "$work/excluded"
  done
}
