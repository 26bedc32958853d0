# Reads a snapshot's own record into $work/record.
read_record() {
  local wanted="$1"
  run_restic 300 dump --no-lock "$wanted" "$own/record" || return
  head -c 1000000 "$work/output" >"$work/record"
  grep -qE '^(storage|dump) ' "$work/record" || fail "the snapshot lists no storage"
}

# Pairs the record's storage with the present one, by its key or else by its mount. Writes $work/pairs, with tabs between
# KEY TYPE FILES BYTES KILOBYTES FORMER_PATH PATH, and the former paths without a partner to $work/unused. It also pairs the dumps.
pair_storage() {
  local lost
  pair_dumps || return
  if grep -qsx 'jobs no' "$own/request"; then spare_carried_storage; fi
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

# Restores the pairs below a root, which is empty for the real paths. They must hold nothing but what is excluded.
extract() {
  local wanted="$1" root="$2" type path
  [ -s "$work/pairs" ] || return 0
  while IFS=$tab read -r _ type _ _ _ _ path; do
    (umask 022 && mkdir -p -- "$(dirname -- "$root$path")") || fail "$path cannot be created" || return
    if [ "$type" = file ]; then
      rmdir -- "$root$path" 2>/dev/null
      : >"$root$path"
    else
      mkdir -p -- "$root$path"
    fi || fail "$path cannot be created as a $type" || return
  done <"$work/pairs"
  mkdir -p -- "$home/stage"
  rm -f -- "$work/problem"
  unshare --mount /bin/sh "$home/backup" extract "$data" "$RESTIC_REPOSITORY" "$wanted" "$root" 8>&- </dev/null && return 0
  fail "$(cat -- "$work/problem" 2>/dev/null || echo 'the restore was interrupted')"
}

# Runs in its own mount namespace, where only the pairs can be written. They appear at their former paths, so that
# restic 0.14 can restore to other ones.
extract_confined() {
  local wanted="$1" root="$2" target="$home/stage" type former path pattern
  set -- --no-lock --no-cache --target "$target" --exclude "$own/record"
  [ "$restic_minor" -lt 15 ] || set -- "$@" --sparse
  mount -t tmpfs -o size=16m,mode=700 stage "$target" || fail "the restore cannot be confined" || return
  while IFS=$tab read -r _ type _ _ _ former path; do
    mkdir -p -- "$(dirname -- "$target$former")"
    if [ "$type" = file ]; then : >"$target$former"; else mkdir -p -- "$target$former"; fi
    mount --rbind -- "$root$path" "$target$former" || fail "the restore cannot be confined" || return
  done <"$work/pairs"
  list_former_exclusions >"$work/skipped"
  while IFS= read -r pattern; do set -- "$@" --exclude "$pattern"; done <"$work/skipped"
  TMPDIR=$target restic_frame="unshare --mount /bin/sh $home/backup read-only" run_restic 0 restore "$wanted" "$@"
}

# COMMAND...: runs it in a mount namespace in which everything but the stage is read-only.
run_read_only() {
  local mounts place
  mounts=$(cut -d ' ' -f 2 /proc/self/mounts | sed 's/\\/\\0/g')
  set -f
  for place in $mounts; do
    place=$(printf %b "$place")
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
