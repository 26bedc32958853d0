rc_ct_process() {
  local process='{{.State.Status}} {{.State.Pid}} {{.RestartCount}} {{.State.ExitCode}}'
  local health='{{if .State.Health}}{{.State.Health.Status}} {{.Config.Healthcheck.Interval}}{{end}}'
  rc_up_state='' rc_up_pid='' rc_up_again=0 rc_ct_health='' rc_ct_every=''
  # shellcheck disable=SC2046
  set -- $(rc_ct_ask "$rc_up_name" "$process $health")
  [ $# -ge 4 ] || return 0
  rc_up_state=$1 rc_up_pid=$2 rc_up_again=$3 rc_up_exit=$4 rc_ct_health=$5 rc_ct_every=$6
  case $rc_up_state in running) rc_up_state=active ;; exited | dead | created) rc_up_state=inactive ;; esac
  rc_up_count_crashes 0 rc_judge_container_exit docker "$rc_up_name"
  [ "$rc_ct_health" != unhealthy ] || rc_up_state=unhealthy
}

rc_ct_sick() {
  local why="$1"
  rc_up_fail_with_log "$why" "$(rc_ct logs --tail 10 "$rc_up_name" 2>&1)"
}

rc_ct_lasts() {
  local name="$1" seconds="$2"
  rc_up_name=$name
  rc_ct_process
  rc_up_same=$rc_up_pid
  sleep "$seconds"
  rc_ct_process
  if [ "$rc_up_state" = active ] && rc_up_has_lasted; then return 0; fi
  rc_ct_sick "the version before does not last either"
  return 1
}
