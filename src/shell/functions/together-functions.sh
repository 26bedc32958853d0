# PATH...: fails unless each path is a regular file or missing, and adds the missing ones to rc_fresh.
rc_all_free() {
  for rc_one; do
    [ ! -L "$rc_one" ] && { [ -f "$rc_one" ] || [ ! -e "$rc_one" ]; } || return 1
    [ -e "$rc_one" ] || rc_fresh="$rc_fresh $rc_one"
  done
}

rc_all_folders() {
  for rc_one; do [ ! -L "$rc_one" ] && { [ -d "$rc_one" ] || [ ! -e "$rc_one" ]; } || return 1; done
}

rc_all_alone() {
  rc_count=$#
  while [ "$rc_count" -gt 0 ]; do
    rc_count=$((rc_count - 1)) rc_one=$1
    shift
    if [ -L "$rc_one" ]; then return 1; elif [ -e "$rc_one" ]; then set -- "$@" "$rc_one"; fi
  done
  rc_seen=$(stat -c '%u %a %d %n' -- "$@") || return 1
  while read -r rc_uid rc_bits rc_disk rc_one; do
    [ "$rc_uid" = 0 ] || return 1
    case $rc_bits in *[2367] | *[2367]?) return 1 ;; esac
    case $rc_known_disks in *" $rc_disk "*) ;; *) rc_known_disks="$rc_known_disks $rc_disk " rc_disks="$rc_disks $rc_one" ;; esac
  done <<RC_SEEN
$rc_seen
RC_SEEN
}

rc_all_made() {
  rc_count=$#
  while [ "$rc_count" -gt 0 ]; do
    rc_count=$((rc_count - 1)) rc_one=$1
    shift
    [ -d "$rc_one" ] || set -- "$@" "$rc_one"
  done
  [ $# -eq 0 ] || { mkdir -m 700 -- "$@" && rc_bare "$@" && rc_label "$@"; }
}

rc_list_staging() {
  read -r rc_new </proc/sys/kernel/random/uuid || return 1
  rc_new=.rollcall.$rc_new
  for rc_one; do printf 'alone %s\n' "$rc_one/$rc_new" >>"$rc_state/staged" || return 1; done
}

rc_all_staged() {
  rc_folders="$rc_folders $*" rc_count=$#
  while [ "$rc_count" -gt 0 ]; do
    rc_count=$((rc_count - 1)) rc_one=$1/$rc_new
    shift
    set -- "$@" "$rc_one"
  done
  mkdir -m 700 -- "$@" && rc_bare "$@"
}

rc_flush_batch() {
  if rc_is_disk_busy; then rc_flush_files "$@"; else rc_flush_disks $rc_disks; fi
}

# A file system keeps its renames in order, but two file systems do not.
rc_flush_pending() {
  set -- $rc_disks
  [ $# = 1 ] || rc_flush_files "$rc_state/pending"
}

rc_all_kept() {
  rc_but=$1 rc_into=$2 rc_count=$(($# - 2))
  shift 2
  while [ "$rc_count" -gt 0 ]; do
    rc_count=$((rc_count - 1)) rc_one=$1
    shift
    [ ! -f "$rc_one" ] || set -- "$@" "$rc_one"
  done
  [ $# -eq 0 ] || rc_keep "$rc_but" "$rc_into/$rc_new" "$@"
}

rc_all_same() {
  rc_sums='' rc_count=$#
  while [ "$rc_count" -gt 0 ]; do
    rc_count=$((rc_count - 2)) rc_sum=$1 rc_one=$2
    shift 2
    rc_sums="$rc_sums
$rc_sum  $rc_one"
    set -- "$@" "$rc_one"
  done
  [ "
$(sha256sum -- "$@")" = "$rc_sums" ]
}

rc_together() {
  rc_every=$1 rc_batch=$2
  shift 2
  rc_read_fence
  [ -z "$rc_failed$rc_lost" ] && [ "$rc_fence" = "$rc_epoch $rc_run" ] || return 1
  printf '%s\n' "$@" >>"$rc_begun"
  if "$rc_batch" >>"$rc_log" 2>&1 3>&- 9>&-; then
    umask 022
    for rc_index; do
      rc_done="$rc_done$rc_index "
      [ $((rc_index % rc_every)) != 0 ] || printf '\n%s step %s\n' "$rc_mark" "$rc_index" >&3
      rc_record "start $rc_index"
      rc_record "end $rc_index done"
    done
    return
  fi
  umask 022
  rc_remove_staged
  return 1
}
