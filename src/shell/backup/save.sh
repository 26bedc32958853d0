# Backs up the selected data, and records the result. With `stop`, its writers are stopped for the second pass, and stay so.
# All storage is then saved as files, except what a file of `carried` dumps lists.
back_up() {
  local how="${1-stall}" carried="${2-/dev/null}" status
  save_newest "$how" "$carried"
  status=$?
  forget_dumps
  if [ "$status" = 0 ]; then
    rm -f -- "$own/failure" "$own/accepted"
    return 0
  fi
  store "$own/failure" "$(date +%s) $problem" 2>/dev/null
  return 1
}

save_newest() {
  local how="$1" carried="$2" loss
  list_storage && list_dumpable || return
  if [ -n "$stack" ]; then list_empty_services && list_unsaved_writes; else list_leaving_links; fi >>"$work/uncovered"
  store "$own/uncovered" "$(sort -u "$work/uncovered")" || return
  if ! has_data; then
    rm -f -- "$own/saved" "$own/saved-record" "$own/drilled" "$own/drill-failure" "$own/drill-skipped"
    return 0
  fi
  need_restored || return
  rm -f -- "$own/empty"
  # A server may have its data only in memory.
  [ -s "$work/dumpable" ] || need_files || return
  need_writers && need_repository_disk && list_snapshots_in_turn || return

  # This guard needs no controller: data of unknown origin must not become the newest.
  [ -s "$own/id" ] || ! grep -q ' complete ' "$work/snapshots" ||
    fail "the repository has backups of it from another machine; restore one, or keep the present data with restore --as-is" || return
  [ -s "$own/id" ] || start_id || return
  number_snapshot || return

  # A service may remove its temporary files when it stops.
  if [ "$how" = stop ]; then write_record && loss=$(describe_loss) || return; fi
  if [ "$how" = stop ]; then choose_dumps "$carried"; else choose_dumps "$work/dumpable" && take_dumps stall; fi || return
  take_snapshot "$how" || return
  [ "$how" = stop ] || loss=$(describe_loss)
  if [ -n "$loss" ]; then
    label_snapshot emptied || return
    fail "$loss" || return
  fi
  [ -s "$work/dumps" ] || [ ! -s "$work/dumpable" ] || need_files || return

  # The node notes the number first, because the label may reach the repository although its answer is lost.
  store "$own/numbered" "$id $number" || return
  label_snapshot complete || return
  [ "$(latest_place)" -le "${id%-*}" ] || fail "another machine has restored this data since, so these backups do not count" || return
  store "$own/saved-record" "$(cat -- "$own/record")" || return
  store "$own/saved" "$(date +%s) $snapshot$(had_files || echo ' empty')" || return
  note_expired
}

# restic saves a link, and not what is behind it. Programs and settings come from packages and git.
list_leaving_links() {
  local target
  list_data | sed -n 's/^directory://p' | xargs -r readlink -m -- >"$work/directories"
  walk_storage -type l -print0 2>/dev/null | xargs -0 -r readlink -m -- | while IFS= read -r target; do
    case $target/ in /usr/local/*) ;; /usr/* | /etc/* | /run/* | /dev/* | /proc/* | /sys/*) continue ;; esac
    is_within_any "$target" "$work/directories" || printf '%s\n' "$target"
  done | head -n 20
}

# Prints the mounts of each service that has no file in any of them, as when it writes somewhere else.
list_empty_services() {
  local key mount path
  select_telling "$work/covered" >"$work/telling"
  while IFS=$tab read -r key mount _ path; do
    if has_files "$path" || is_dumpable "$key"; then
      printf 'filled\t%s\n' "$mount"
    elif ! has_shipped_files "$path"; then
      printf 'empty\t%s\n' "$mount"
    fi
  done <"$work/telling" | awk -F "$tab" '
    { service = $2; sub(/:.*/, "", service) }
    $1 == "filled" { filled[service]; next }
    { empty[$2] = service }
    END { for (mount in empty) if (!(empty[mount] in filled)) print mount " (empty)" }'
}

# Without an append-only file, Redis and Valkey write a change to their storage up to an hour later.
list_unsaved_writes() {
  local key path
  while IFS=$tab read -r key _ _ path; do
    [ -f "$path/dump.rdb" ] && ! is_dumpable "$key" || continue
    [ -n "$(find "$path" -maxdepth 2 -name '*.aof' -print -quit)" ] || echo "the latest writes to $key (Redis needs appendonly, or a dump)"
  done <"$work/covered"
}

# A directory with nothing but shipped files holds settings. An image's own volume that nobody has named may stay empty.
has_data() {
  local key mount path
  [ -n "$stack" ] || return 0
  [ -s "$work/storage" ] || return 1
  [ ! -f "$own/saved-record" ] || return 0
  while IFS=$tab read -r key mount _ path; do
    if has_files "$path"; then return 0; fi
    [ "$key" != "$mount" ] || values_of include "$own/declared" | grep -qxF -- "$key" || continue
    has_shipped_files "$path" || return 0
  done <"$work/storage"
  return 1
}

has_shipped_files() {
  local path="$1"
  grep -qF -- "$path/" "$work/shipped"
}

storage_has_files() { [ -n "$(walk_storage ! -type d ! -type s -print -quit)" ]; }

# Passes on the storage that is more than only read.
select_written() {
  awk -F "$tab" 'FILENAME != "-" { if ($6 == "true") written[$8]; else mounted[$8]; next }
    ($3 in written) || !($3 in mounted)' "$work/mounts" -
}

# FILE: prints the storage whose files show that the data is there. A password file beside an empty volume does not. An image's
# own volume may stay empty.
select_telling() {
  local list="$1"
  if select_written <"$list" | awk -F "$tab" '$1 != $2 { found = 1 } END { exit !found }'; then
    select_written <"$list"
  else
    cat -- "$list"
  fi
}

has_telling_files() {
  local path
  select_telling "$work/storage" >"$work/telling"
  while IFS=$tab read -r _ _ _ path; do
    if has_files "$path"; then return 0; fi
  done <"$work/telling"
  return 1
}

need_files() {
  if has_telling_files || { [ -f "$own/may-be-empty" ] && storage_has_files; }; then return 0; fi
  if may_be_empty; then
    need_repository_disk && list_snapshots || return
    # After a restore or on a new machine, only the repository knows of earlier files.
    if awk '{ bytes = $7 } bytes > 0 { exit 1 }' "$work/snapshots"; then return 0; fi
  fi
  store "$own/empty" yes
  fail "$(describe_no_files)"
}

# Succeeds if the last backup or restore had a file or a dump.
had_files() {
  [ -n "$(list_filled_keys)" ] || values_of storage "$own/saved-record" | cut -f 4 | grep -qvx 0
}

# Only the controller knows that no database uses the storage. What is on a missing disk is unknown.
may_be_empty() {
  local path
  [ -f "$own/may-be-empty" ] && ! had_files || return 1
  while IFS=$tab read -r _ _ _ path; do
    [ -d "$path" ] && [ -z "$(find_missing_disk "$path")" ] || return 1
  done <"$work/storage"
}

describe_no_files() {
  local keys
  keys=$(select_telling "$work/storage" | cut -f 1 | paste -sd ' ' -)
  if had_files || [ -f "$own/may-be-empty" ]; then
    echo "$keys is missing or has become empty, so nothing was saved"
  else
    echo "there is no file in $keys; check where the service writes, or declare that it is no data${stack:+; Redis needs appendonly, or a dump}"
  fi
}

need_writers() {
  local unit
  for unit in $(values_of writer "$own/declared"); do
    [ "$(systemctl show -p LoadState --value -- "$unit")" != not-found ] || fail "there is no $unit; correct written_by" || return
  done
}

# Sets id and number, which order the next snapshot after the listed ones without a clock. Data without an ID comes before all.
number_snapshot() {
  id=$(grep -s . "$own/id" || echo 0-00000000)
  number=$(awk -v id="$id" '$3 == id && $4 > last { last = $4 } END { print last + 1 }' "$work/snapshots")
  store "$work/tags" "rollcall,data=$data,id=$id,number=$number,unfinished"
}

# Leaves a snapshot in $work/snapshot that was taken while nothing wrote.
take_snapshot() {
  local how="$1" status
  take_first_pass
  status=$?
  [ "$status" = 0 ] || [ "$status" = 3 ] || return 1
  if [ "$status $how" != '0 stall' ] || [ -n "$(find_changed "$own/mark")" ]; then
    take_second_pass "$how"
    status=$?
    # Pages that were dirty at the thaw can still change unseen, so the next backup has to read these files too.
    flush_storage
    [ "$how $status" = 'stop 0' ] || renew_changed_files
  fi
  rm -f -- "$own/mark"
  return "$status"
}

# Returns 3 if some files could not be read.
take_first_pass() {
  local restic_frame='env GODEBUG=netdns=2' status
  [ ! -f "$own/mark" ] || renew_changed_files
  set_mark
  flush_storage
  write_record || return

  run_pass
  status=$?
  [ "$status" = 0 ] || [ "$status" = 3 ] || return 1
  remember_hosts || return
  return "$status"
}

# After a flush, the next write through a mapping changes the file's ctime. One that has begun may be older than now, but not
# older than the last swap, during which the writers were stopped. Otherwise all restored files would be read in a stall.
set_mark() {
  touch -d '-60 seconds' "$own/mark"
  [ -z "$(find "$own/swap-ended" -newer "$own/mark" ! -newermt now 2>/dev/null)" ] || touch -r "$own/swap-ended" "$own/mark"
}

take_second_pass() {
  local how="$1" status
  lock_node || return
  if [ "$how" = stop ]; then stop_writers && take_dumps stop && pass_while_still; else stall_writers; fi
  status=$?
  exec 8>&-
  return "$status"
}

# A health check may write too, as MongoDB's shell does, so a second attempt lets nothing start in the containers.
stall_writers() {
  rm -f -- "$home/changed"
  stall_once processes && return 0
  [ -f "$home/changed" ] && stall_once groups
}

# A run may have replaced the containers during the live pass.
stall_once() {
  local extent="$1"
  list_storage && leave_out_dumps && list_groups || return
  if [ -s "$work/groups" ]; then pass_while_stalled "$extent"; else pass_while_still; fi
}

# The second guard, besides the list of writers: nothing may change while restic reads.
pass_while_still() {
  local changed
  renew_changed_files
  touch -- "$work/still"
  write_record || return
  [ -z "${is_before_release-}" ] || list_before_pass || return
  run_pass "$work/unconfirmed" || return
  changed=$(find_changed "$work/still")
  if [ -n "$changed" ]; then
    walk_storage -cnewer "$work/still" -print 2>&1 | head -n 100 >"$home/changed"
    fail "$changed changed while its known writers stood still; a container has started meanwhile, or another program writes to it; $home/changed on the node lists the files" || return
  fi
  mv -f -- "$work/unconfirmed" "$work/snapshot"
}

# A write through a mapping, or within one tick of the clock, changes no timestamp. A new ctime makes restic read the file.
renew_changed_files() { walk_storage -type f -cnewer "$own/mark" -exec touch -ac -- {} + 2>/dev/null; }

flush_storage() { cut -f 4 "$work/storage" | tr '\n' '\0' | xargs -0 -r sync -f -- 2>/dev/null; }

# Prints the key of the first storage in which something has changed since a file was written.
find_changed() {
  local since="$1" key path
  while IFS=$tab read -r key _ _ path; do
    [ -e "$path" ] && [ -n "$(walk "$path" -cnewer "$since" -print -quit 2>&1)" ] || continue
    printf '%s\n' "$key"
    return
  done <"$work/storage"
}

# Each snapshot contains this record of itself: storage KEY MOUNT TYPE FILES BYTES KILOBYTES PATH, the keys that are
# filled with data, identities, parents, dumps, disks and their sizes, exclusions, releases, images and owners. A dump has its snapshot and its load in the place of TYPE and FILES.
write_record() {
  local key mount path type
  {
    while IFS=$tab read -r key mount _ path; do
      type=directory
      [ ! -f "$path" ] || type="file"
      [ ! -e "$path" ] || printf 'storage %s\t%s\t%s\t%s\t%s\n' "$key" "$mount" "$type" "$(measure "$path")" "$path"
    done <"$work/storage"
    list_filled
    list_identities
    list_parents
    [ ! -f "$work/dumped" ] || cat -- "$work/dumped"
    list_disks | while IFS= read -r path; do
      printf 'disk %s\n' "$path"
      grep -qxF -- "$path" "$work/disk-roots" || printf 'size %s\t%s\n' "$(measure "$path")" "$path"
    done
    sed 's/^/exclude /' "$work/excluded"
    list_release_records
    if is_closed; then
      grep '^image ' "$own/request"
    elif [ -n "$stack" ]; then
      list_images
    else
      walk_storage -printf 'user %U %u\ngroup %G %g\n' 2>/dev/null | awk '!seen[$0]++'
    fi
  } >"$own/record" || fail "$state cannot be written; is its disk full?"
}

# Prints `parent MODE OWNER PATH` for the directories above mounted paths, each before those in it.
list_parents() {
  [ -n "$stack" ] || return 0
  awk -F "$tab" '$1 ~ /^\// { path = $1; while (sub(/\/[^\/]*$/, "", path) && path != "") print path }' "$work/storage" | sort -u |
    tr '\n' '\0' | xargs -0 -r stat -L -c "parent %a$tab%u:%g$tab%n" -- 2>/dev/null
}

list_filled() {
  local key path
  while IFS=$tab read -r key _ _ path; do
    if is_filled "$path"; then printf 'filled %s\n' "$key"; fi
  done <"$work/storage"
}

is_filled() {
  local path="$1"
  walk "$path" -type f -print 2>/dev/null | rc_has_data_file "$state/written"
}

# Prints the lines of a record about its storage and its dumps, without their first word.
list_saved() {
  local record="$1"
  values_of storage "$record"
  values_of dump "$record"
}

# [RESULT [OPTION...]]: writes the id of the snapshot to the file RESULT.
run_pass() {
  local result="${1-$work/snapshot}" pattern bytes
  [ $# = 0 ] || shift
  while IFS= read -r pattern; do set -- "$@" --exclude "$pattern"; done <"$work/excluded"
  { values_of storage "$own/record" | cut -f 7; echo "$own/record"; } >"$work/paths"
  bytes=$(list_saved "$own/record" | awk -F "$tab" '{ sum += $5 } END { printf "%.0f", sum }')
  run_restic 0 backup --host "$host" --tag "$(cat -- "$work/tags"),time=$(date +%s),bytes=$bytes" \
    --files-from-verbatim "$work/paths" "$@" || return
  note_saved_snapshot "$result"
}

note_saved_snapshot() {
  local result="$1"
  sed -n 's/^snapshot \([0-9a-f]*\) saved$/\1/p; s/.*"snapshot_id":"\([0-9a-f]*\)".*/\1/p' "$work/output" >"$result"
  [ -s "$result" ] || fail "restic has saved no snapshot"
}

# Only this label makes a snapshot count. Sets snapshot, since its id changes, and adds it to the listed ones. restic prints that id
# since 0.18. Otherwise the repository's list decides, because restic fails if it cannot delete the snapshot without the label.
label_snapshot() {
  local label="$1" refusal="the repository does not list the new snapshot"
  run_restic 300 tag --json --remove unfinished --add "$label" "$(cat -- "$work/snapshot")" || refusal=$problem
  snapshot=$(sed -n 's/.*"new_snapshot_id":"\([0-9a-f]\{64\}\)".*/\1/p' "$work/output")
  if [ -n "$snapshot" ]; then
    store "$work/snapshots" "$({ echo "$snapshot $data $id $number $label $(date +%s) 0" && cat -- "$work/snapshots"; } | sort_snapshots)"
    return
  fi

  list_snapshots || return
  snapshot=$(awk -v wanted="$id $number $label" '$3 " " $4 " " $5 == wanted { print $1; exit }' "$work/snapshots")
  [ -n "$snapshot" ] || fail "$refusal"
}

# rollcall's own steps already hold the lock.
lock_node() {
  [ -z "${is_step-}" ] || return 0
  exec 8>>"$state/lock"
  flock -w 3600 8 || fail "a run of rollcall has kept the node for an hour"
}
