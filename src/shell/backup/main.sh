clean_up() {
  rm -rf -- "$work/listing"
  rm -f -- "$home/reserve" "$work/added" "$work/earlier-demands" "$work/is-full"
  systemctl stop rollcall-backup-stall.service 2>/dev/null
  thaw
  systemctl stop rollcall-backup-copy.service 2>/dev/null
  remove_drill
  remove_unpublished_copy
  forget_dumps
}

begin_work() {
  mkdir -p -- "$work"
  clean_up
  need_restic && open_own_repository || return
  : >"$work/expired"
}

# A step of rollcall holds the node's lock, for which the timer's backup may be waiting. So that one ends, and starts again after it.
begin_step() {
  is_step=yes
  if [ "$(systemctl is-active rollcall-backup.service)" = activating ]; then
    trap 'systemctl start --no-block rollcall-backup.service' EXIT
  fi
  systemctl stop rollcall-backup.service 2>/dev/null
  begin_work
}

# TASK DATA...: one failure does not keep the other data from being saved.
for_each() {
  local task="$1" name failures=''
  shift
  for name; do
    select_data "$name" && "$task" || failures="${failures:+$failures; }$name: $problem"
  done
  [ -z "$failures" ] || fail "$failures"
}

back_up_if_present() {
  restic_cause=''
  if [ -f "$own/handed-over" ] || back_up; then return 0; fi
  [ "$restic_cause" != full ] || (note_full_disk)
  return 1
}

drill_if_due() { [ -f "$own/handed-over" ] || ! is_drill_due || drill; }

note_failure() { store "$own/failure" "$(date +%s) $cause"; }

# shellcheck disable=SC2046 # The names contain no spaces.
run_scheduled() {
  local cause='' status=0
  # A backup that is stopped has not failed. If none succeeds, the audit notices their age.
  trap 'exit 0' TERM
  lock_node || return
  exec 8>&-
  if ! begin_work; then
    cause=$problem
    for_each note_failure $(list_data)
    fail "$cause" || return
  fi
  for_each back_up_if_present $(list_data) || cause=$problem status=1
  for_each drill_if_due $(list_data) || cause="${cause:+$cause; }$problem" status=1
  store "$home/last-run" "$(date +%s)"
  for_each retire_if_restored $(list_data_with_aside) || echo "replaced files stay: $problem" >&2
  forget_expired || echo "expired snapshots stay: $problem" >&2
  problem=$cause
  return "$status"
}

# DATA NAME...: prints the snapshots in the repository of the node with these names, or in this node's own.
print_snapshots() {
  open_for_reading "$@" && list_snapshots_in_turn || return
  echo "repository $host"
  [ ! -s "$work/unreadable" ] || echo unreadable
  head -n 2000 "$work/snapshots" | cut -d ' ' -f 1,3- | sed 's/^/snapshot /'
}

# DATA REPOSITORY SNAPSHOT: prints the images and releases that wrote it, and the key and the mount of each storage.
print_contents() {
  open_for_reading "$1" "$2" && read_record "$3" || return
  keep_record "$3"
  grep '^image ' "$work/record" | head -n 200
  grep '^release ' "$work/record"
  list_saved "$work/record" | head -n 200 | awk -F "$tab" '{ print "has " $1; print "has " $2 }'
}

# Reading needs no lock, and must not disturb a backup.
open_for_reading() {
  work=$(mktemp -d "$home/read.XXXXXX") || fail "$state cannot be written; is its disk full?" || return
  trap 'rm -rf -- "$work"' EXIT
  need_restic && open_own_repository && select_data "$1" || return
  shift
  case $# in 0) ;; 1) select_repository "$1" ;; *) find_repository "$@" ;; esac
}

# Passes a failure to the process that has started this one.
report_to_parent() { printf '%s\n' "${restic_cause-}" "$problem" >"$work/problem" && return 1; }

# Fails with the cause and the problem that a process has reported, or else with this one.
fail_like_child() {
  local fallback="$1"
  restic_cause=$(head -n 1 "$work/problem" 2>/dev/null)
  fail "$(tail -n +2 "$work/problem" 2>/dev/null | grep . || printf '%s\n' "$fallback")"
}

main() {
  local command="$1"
  shift
  case $command in
    scheduled) run_scheduled ;;
    first) start_first_backup ;;
    activate) mkdir -p -- "$work" && activate "$@" ;;
    reopen) is_reopening=yes && main activate "$@" ;;
    # Only the timer removes snapshots, because pruning may take hours, and a step holds the node's lock.
    save) begin_step && listing=$work/listing && for_each back_up "$@" ;;
    drill) begin_step && for_each drill "$@" ;;
    # Another run may have finished the restore since this one read the node, and nothing would release the services.
    hold) select_data "$1" && { [ ! -f "$own/request" ] || hold_services; } ;;
    prepare-restore) begin_step && prepare_restore "$@" ;;
    create-volumes) begin_step && select_data "$1" && shift && create_saved_volumes "$@" ;;
    create-paths) begin_step && select_data "$1" && shift && create_placeholders "$@" ;;
    put-back) begin_step && listing=${2-} && put_back_in_turn "$1" ;;
    finish-restore) finish_restore "$@" ;;
    complete-restore) complete_restore "$@" ;;
    resume-others) select_data "$1" && { [ ! -f "$own/restored" ] || resume_other_containers; } ;;
    begin-release) begin_step && select_data "$1" && shift && begin_release "$@" ;;
    close-release) open_own_repository && select_data "$1" && shift && close_release "$@" ;;
    open-release) select_data "$1" && open_release "$2" ;;
    cancel-release) clean_up && select_data "$1" && cancel_release ;;
    accept) select_data "$1" && accept_storage ;;
    copy-out) begin_step && copy_out "$@" ;;
    hand-over) begin_step && hand_over "$@" ;;
    backed-up) print_backed_up ;;
    snapshots) print_snapshots "$@" ;;
    contents) print_contents "$@" ;;
    room) print_room "$@" ;;
    restic) open_own_repository && exec restic "$@" ;;
    clean-up) clean_up ;;
    thaw) thaw ;;
    remove-copy) remove_copy ;;
    stall) { open_own_repository && select_data "$1" && freeze "$2" && pass_while_still; } || report_to_parent ;;
    extract)
      { need_restic && inherit_repository && select_data "$1" && extract_confined "$2" "$3" "$4"; } ||
        report_to_parent
      ;;
    names-only) print_archive_names "$@" ;;
    read-only) run_read_only "$@" ;;
    *) fail "there is no command $command" ;;
  esac
}

main "$@" && exit 0
printf '%s\n' "${problem:-$1 has failed; check the free space in $state}" >&2
exit 1
