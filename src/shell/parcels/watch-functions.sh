rc_up_process() {
  local properties='ActiveState,SubState,MainPID,NRestarts,ExecMainStatus' is_pending=0 line
  rc_up_state='' rc_up_pid='' rc_up_again=0
  for line in $(rc_my_briefly systemctl show --no-pager -p "$properties" -- "$rc_up_name"); do
    case $line in
      ActiveState=*) rc_up_state=${line#*=} ;;
      SubState=auto-restart) is_pending=1 ;;
      MainPID=*) rc_up_pid=${line#*=} ;;
      NRestarts=*) rc_up_again=${line#*=} ;;
      ExecMainStatus=*) rc_up_exit=${line#*=} ;;
    esac
  done
  rc_up_count_crashes "$is_pending" rc_judge_unit_exit systemctl "$rc_up_name"
}

rc_up_lasts() {
  local name="$1" seconds="$2"
  rc_up_name=$name
  rc_up_process
  rc_up_same=$rc_up_pid
  sleep "$seconds"
  rc_up_process
  case $rc_up_state in active | reloading) ! rc_up_has_lasted || return 0 ;; esac
  rc_up_sick "the version before does not last either"
  return 1
}

rc_up_sick() {
  local why="$1"
  rc_up_fail_with_log "$why" "$(journalctl --no-pager -q -o cat -n 10 _SYSTEMD_UNIT="$rc_up_name" 2>/dev/null)"
}
