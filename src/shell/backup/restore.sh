# A restore has these files: `request` says what to restore, `begun` that the writers stay stopped until it is finished, and
# `restored` that only their start is left. `begun` ends with `intact` until the storage is first changed. `swapped` is for the result.
# `finished` stays until a command has reported the end, so that repeating that command does not restore again.

open_source() {
  wanted=$(values_of snapshot "$own/request")
  [ -n "$wanted" ] || fail "nobody has asked for a restore" || return
  locate_repository "$(values_of repository "$own/request")" || return

  if [ -f "$own/lists/$wanted.record" ]; then
    cp -- "$own/lists/$wanted.record" "$work/record" || fail_to_write
    return
  fi
  take_kept_record "$wanted" || read_record "$wanted" || return
  mkdir -p -- "$own/lists"
  store "$own/lists/$wanted.record" "$(cat -- "$work/record")"
}

# DATA...: stages the snapshots of all, stops their writers, and saves their present data. If that fails before any has been
# replaced, everything runs as before, and the requests are withdrawn.
prepare_restore() {
  local cause
  restored_count=$#
  if for_all stage_while_running "$@" && for_all stop_and_save "$@" && stage_while_stopped "$@"; then
    # Once one of several may have been replaced, none can be canceled, and the next run finishes all.
    if [ $# != 1 ]; then for_each note_begun "$@"; elif is_rollback; then note_begun intact; fi
    return
  fi

  cause=$problem
  # A new machine has nothing to return to, and must not start empty.
  for_each is_untouched "$@" || fail "$cause" || return
  for_each release_services "$@"
  for_each withdraw_request "$@"
  fail "$cause; nothing was changed"
}

# TASK DATA...: stops at the first failure.
for_all() {
  local task="$1" name
  shift
  for name; do
    select_data "$name" && "$task" || return
  done
}

note_begun() {
  local condition="${1-}"
  [ ! -f "$own/restored" ] || return 0
  if [ "$condition" = intact ] && [ -f "$own/begun" ]; then return 0; fi
  store "$own/begun" "$(values_of snapshot "$own/request")${condition:+ $condition}"
}

note_result() { add_line "$own/swapped" "$1"; }

has_begun() { [ -f "$own/begun" ] || [ -f "$own/restored" ] || is_closed; }

stage_while_running() {
  # What an earlier attempt has learned from the repository may be out of date.
  rm -f -- "$own/yielded" "$own/listed" "$own/stages-later"
  if has_begun; then return 0; fi
  rm -f -- "$own/preceding"
  list_target || return
  fits_present_containers || return 0
  plan_restore || return

  # What has changed since a list is known only once the writers have stopped.
  if [ ! -s "$work/before" ]; then
    if is_staged; then return 0; fi
    close_swap
    # One of several may get its room from another.
    has_room_for_both || [ "$restored_count" != 1 ] || need_room_for_one || return
    if can_stage_live; then
      stage_snapshot && need_no_conflict
      return
    fi
  fi
  true >"$own/stages-later" || fail_to_write
}

# A new machine has no containers yet. In a rollback they are still those of the later version, whose storage and images need not
# fit the snapshot. put_back stages it then.
fits_present_containers() {
  [ -s "$work/storage" ] || return 1
  if is_rollback; then ! grep -q '^dump ' "$work/record" && pair_storage; else has_containers_for_dumps; fi
}

has_containers_for_dumps() {
  local service
  for service in $(values_of dump "$work/record" | cut -f 2 | cut -d : -f 1); do
    [ -n "$(live_container "$service")" ] || return 1
  done
}

stop_and_save() {
  [ ! -f "$own/restored" ] || return 0
  open_own_repository
  # The earlier version may not count the storage of a failed release as data.
  values_of fresh "$own/request" | sed "s/.*/extra &$tab&/" >"$work/added"
  list_storage || return

  if [ -f "$own/begun" ]; then
    stop_writers
  elif is_closed; then
    save_failed_release
  elif storage_has_files; then
    save_replaced && store "$own/replaced" "$snapshot" && store "$own/listed" "$(head -n 1 "$work/snapshots")"
  else
    stop_writers
  fi
}

# DATA...: on a tight disk, the stage of one could take the room that another needs. Several are therefore only read here, and
# staged in turn.
stage_while_stopped() {
  if for_all needs_no_later_stage "$@"; then return 0; fi
  if [ $# != 1 ]; then
    for_all close_unbegun_swap "$@" && prove_in_turn "$@"
    return
  fi

  close_swap
  list_target && plan_restore || return
  if has_room_for_both; then stage_snapshot && need_no_conflict; else prove_both_snapshots && choose_deletable; fi
}

needs_no_later_stage() { [ ! -f "$own/stages-later" ]; }

close_unbegun_swap() { has_begun || close_swap; }

# DATA...: what shrinks most goes first, because it leaves room for the rest. `preceding` lists the data that goes before each.
prove_in_turn() {
  local name preceding=''
  true >"$work/growth" && for_all note_growth "$@" || return
  for name in $(sort -s -n -k 1,1 "$work/growth" | cut -d ' ' -f 2); do
    select_data "$name" && prove_restore && store "$own/preceding" "$preceding" || return
    preceding="$preceding $name"
  done
}

note_growth() {
  if has_begun; then return 0; fi
  list_target && plan_restore && list_files "$work/roots" "$work/now" || return
  list_demands "$work/now" |
    awk -v name="$data" '{ sum += $1 == "needed" ? $4 : -$4 } END { printf "%.0f %s\n", sum, name }' >>"$work/growth" || fail_to_write
}

prove_restore() {
  list_target && plan_restore || return
  if has_room_for_both; then read_back_with_dumps "$wanted"; else prove_both_snapshots && choose_deletable; fi || return
  note_demands
}

is_untouched() { [ "$(values_of overwrites "$own/request")" = yes ] && ! has_begun; }

# A request that belongs to a rollback stays, because the earlier release must wait for its data.
withdraw_request() {
  end_swap
  resume_writers
  rm -f -- "$own/replaced" "$own/swapped"
  is_rollback || rm -f -- "$own/request"
}

# Reads the requested snapshot's record, and lists the storage that it may go to.
list_target() {
  head -c 256K /dev/zero >"$work/found" 2>/dev/null && rm -f -- "$work/found" || fail_to_write || return
  open_source || return
  # The earlier version may not declare all the data that the release has saved.
  if is_rollback; then list_saved "$work/record" | cut -f 1 | sed 's/^/saved /'; fi >"$work/added"
  list_storage
}

plan_restore() {
  local list=''
  pair_storage || return
  spare_shared_storage
  exclude_spared_paths || return
  values_of fresh "$own/request" >"$work/vacated" || fail_to_write || return

  # A person's restore trusts no list, because a disk can lose content without changing a timestamp.
  if undoes_release; then list=$own/lists/$wanted; fi
  plan_swap "$list" && estimate_needs || return
  # What was checked before its staging need not be read again during the outage.
  [ -f "$swap/staged" ] || need_movable_files
}

# What the snapshot has left out stays, even if it counts as data by now.
exclude_spared_paths() {
  cut -f 6 "$work/loads" | escape_patterns >"$work/loaded" && list_declared keep >"$work/kept-files" || fail_to_write || return
  { values_of exclude "$work/record" | grep -vxFf "$work/loaded"; escape_patterns <"$work/kept-files"; } | cat >>"$work/excluded" ||
    fail_to_write
}

# VOLUME...: creates those that the node lacks, if the snapshot has them as plain local volumes. Any other may be a share.
create_saved_volumes() {
  local volume
  open_source || return
  for volume; do
    list_saved "$work/record" | cut -f 7 | sed 's,^.*/volumes/,,' | grep -qxF -- "$volume/_data" || continue
    timeout 60 docker volume create -- "$volume" >/dev/null || fail "Docker has not created the volume $volume" || return
  done
}

# PATH...: Docker creates no container with a missing file of `secrets`, or a missing source of `type: bind`, and looks at the
# type only when it starts one. So each of these paths that the snapshot may have is an empty directory until put_back.
create_placeholders() {
  local path top
  open_source || return
  list_saved "$work/record" | cut -f 1 | grep '^/' | sort >"$work/saved-paths"
  for path; do
    top=$(path=$path awk 'index(ENVIRON["path"] "/", $0 "/") == 1 { print; exit }' "$work/saved-paths")
    if [ -z "$top" ] || [ -e "$path" ] || [ -L "$path" ]; then continue; fi
    [ ! -e "$top" ] || top=$path
    add_line "$own/placeholders" "$top" || return
    create_saved_parents "$top" && (umask 022 && mkdir -p -- "$path") || fail "$path cannot be created; is its disk full?" || return
  done
}

# The directory above a key may be all that keeps it private.
create_saved_parents() {
  local path="$1" mode owner parent
  values_of parent "$work/record" | grep -E "^[0-7]+${tab}[0-9]+:[0-9]+$tab/" | while IFS=$tab read -r mode owner parent; do
    is_within "${path%/*}" "$parent" && [ ! -e "$parent" ] || continue
    mkdir -m "$mode" -- "$parent" && chown -h -- "$owner" "$parent" || exit
  done
}

remove_placeholders() {
  local path
  [ -f "$own/placeholders" ] || return 0
  # After a failed restore, someone may have copied a database there, which needs its empty directories.
  while IFS= read -r path; do
    [ -n "$(find "$path" ! -type d -print -quit 2>/dev/null)" ] || find "$path" -depth -type d -empty -delete 2>/dev/null
  done <"$own/placeholders"
  rm -f -- "$own/placeholders"
}

put_back_in_turn() {
  local name="$1" earlier
  select_data "$name" || return
  for earlier in $(cat -- "$own/preceding" 2>/dev/null); do
    select_data "$earlier" || return
    [ ! -f "$own/begun" ] || put_back || return
  done
  select_data "$name" && put_back
}

# Replaces the content of the storage. The stack's containers must exist, and must not have started since they were created.
put_back() {
  remove_placeholders
  if [ ! -f "$own/restored" ]; then
    list_target && need_same_disks && stop_listed_writers && note_begun intact || return
    can_resume_swap && exclude_spared_paths || begin_swap || return
    note_begun && run_swap || return
    if [ -z "$stack" ] && has_selinux; then restorecon -R -- "$(readlink -m -- "${data#directory:}")" 2>/dev/null; fi
    touch -- "$own/swap-ended"
    note_restored || return
  fi
  rm -f -- "$work/added" "$own/mark" "$own/handed-over"
  end_swap
  retire_if_disk_is_full
}

# After a power cut, a disk with half of the restore may be missing, and would later hide the finished one.
need_same_disks() {
  local missing
  list_mount_points || return
  missing=$(grep -s -m 1 -vxFf "$work/mount-points" "$own/disks")
  [ -z "$missing" ] || fail "$missing was mounted when the restore began; mount it again, or if it is gone for good, delete $own/disks"
}

note_disks() {
  store "$own/disks" "$(list_awk 'file == "mount-points" { points[path]; next }
    { point = nearest(path, points); print (point == "" ? "/" : point) } END { print "/" }' "$work/mount-points" "$work/parts")"
}

begin_swap() {
  plan_restore && note_disks || return
  if ! is_staged; then
    close_swap
    has_room_for_both || make_room || return
    stage_snapshot || return
  fi
  cp -- "$swap/fetched" "$work/left" || fail_to_write || return
  prepare_swap
}

note_restored() {
  # After a failed release, the snapshot is still the newest backup.
  if ! is_closed; then
    open_own_repository
    cp -- "$own/listed" "$work/snapshots" 2>/dev/null || list_snapshots_in_turn || return
    start_id && note_restored_storage && forget_later_releases || return
  fi
  store "$own/filled" "$(cut -f 7 "$work/pairs" "$work/loads")" || return
  store "$own/restored" "$wanted"
}

end_swap() {
  remove_placeholders
  close_swap
  forget_file_lists
  rm -f -- "$own/begun" "$own/disks" "$own/yielded" "$own/listed" "$own/stages-later" "$own/preceding" "$state/pending/swap-${own##*/}"
}

# Gives up a restore that has not changed the storage, as when its snapshot cannot be read.
abandon_restore() {
  [ ! -f "$own/begun" ] || grep -q ' intact$' "$own/begun" || fail "it holds half a restore, which has to be finished" || return
  end_swap
}

# Prints the real places of paths that roles declare in the storage. Backups have them too, but in an earlier version.
list_declared() {
  local kind="$1" path
  values_of "$kind" "$own/request" | while IFS= read -r path; do
    # A directory in the place of a declared file holds data.
    [ "$kind" = directory ] || [ -L "$path" ] || [ ! -d "$path" ] || continue
    printf '%s\n' "$(readlink -m -- "${path%/*}")/${path##*/}"
  done
}

# On a new machine, another stack may have restored the storage that both share, and may have written to it since.
spare_shared_storage() {
  local file path
  [ "$(values_of overwrites "$own/request")" != yes ] || return 0
  # shellcheck disable=SC2013,SC2062 # The names contain no spaces, and are no pattern.
  for file in $(cut -f 7 "$work/pairs" | grep -lsxF -f - "$state"/data/*/filled); do
    [ "$file" != "$own/filled" ] || continue
    while IFS= read -r path; do ! has_files "$path" || printf '%s\n' "$path"; done <"$file" |
      awk -F "$tab" -v unused="$work/unused" 'FILENAME == "-" { filled[$0]; next } $7 in filled { print $6 >>unused; next } { print }' \
        - "$work/pairs" >"$work/kept"
    mv -f -- "$work/kept" "$work/pairs"
  done
}

# DATA...: no writer starts unless all of it is restored.
finish_restore() {
  for_each need_restored "$@" && for_each release_services "$@" && for_each start_writers "$@"
}

# RUN DATA...: finishes a restore that an operator has asked for. A release that undoes itself has no command to repeat.
complete_restore() {
  local run="$1" name
  shift
  for name; do
    select_data "$name" && note_finished "$run" || return
  done
  finish_restore "$@"
}

note_finished() {
  local run="$1"
  [ -f "$own/restored" ] && [ -f "$own/request" ] || return 0
  store "$own/finished" "run $run
replaced $(cat -- "$own/replaced" 2>/dev/null)
$(grep -E '^(snapshot|asked|from|overwrites|rollback) ' "$own/request")"
}

need_restored() { [ ! -f "$own/begun" ] && { [ -f "$own/restored" ] || [ ! -f "$own/request" ]; } || fail "its restore has not finished"; }

# Starts the writers that ran before. On a new machine they still lack their settings, so their role starts those that it declares.
start_writers() {
  local unit status=0
  resume_other_containers
  start_stopped_units '' || status=1
  for unit in $(values_of undeclared "$own/declared"); do
    if systemctl -q is-enabled -- "$unit"; then systemctl start -- "$unit"; fi
  done 2>/dev/null
  rm -f -- "$own/stopped" "$own/request" "$own/restored"
  return "$status"
}
