rc_up_process() {
  local is_pending=0
  rc_up_state='' rc_up_pid='' rc_up_again=0
  for rc_up_line in $(rc_my_briefly systemctl show --no-pager -p ActiveState,SubState,MainPID,NRestarts,ExecMainStatus -- "$rc_up_name"); do
    case $rc_up_line in
      ActiveState=*) rc_up_state=${rc_up_line#*=} ;;
      SubState=auto-restart) is_pending=1 ;;
      MainPID=*) rc_up_pid=${rc_up_line#*=} ;;
      NRestarts=*) rc_up_again=${rc_up_line#*=} ;;
      ExecMainStatus=*) rc_up_exit=${rc_up_line#*=} ;;
    esac
  done
  rc_up_count_crashes "$is_pending" rc_judge_unit_exit systemctl "$rc_up_name"
}

rc_up_lasts() {
  rc_up_name=$1
  rc_up_process
  rc_up_same=$rc_up_pid
  sleep "$2"
  rc_up_process
  case $rc_up_state in active | reloading) ! rc_up_has_lasted || return 0 ;; esac
  rc_up_sick "the version before does not last either"
  return 1
}

rc_up_sick() {
  rc_up_logs=$(journalctl --no-pager -q -o cat -n 3 _SYSTEMD_UNIT="$rc_up_name" 2>/dev/null | tr '\n' '|')
  rc_fail unhealthy "$rc_up_name: $1 (exit status ${rc_up_exit:-unknown})${rc_up_logs:+; its log ends with: $rc_up_logs}"
}
