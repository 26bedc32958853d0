# JOB...: Docker's default log has no limit, and Compose would take a limit for a change of the container. So a process of its own
# frees all but the end of such a log. It outlives the step, because a job is not stopped at its timeout.
rc_st_bound_logs() {
  local id driver
  [ $# != 0 ] || return 0
  for id in $(rc_st_containers "$@" | rc_st_containers_awk '{ print id }'); do
    driver=$(rc_ct_ask "$id" '{{.HostConfig.LogConfig.Type}} {{index .HostConfig.LogConfig.Config "max-size"}}' 2>/dev/null)
    [ "$driver" = 'json-file ' ] || continue
    /bin/sh -c "$rc_st_log_trimmer" trimmer "$id" "$$" </dev/null >/dev/null 2>&1 3>&- 4>&- 5<&- 6>&- 7>&- 8>&- 9>&- &
  done
}

# CONTAINER RUN_PID: a hole keeps the offsets that Docker has noted, which a shorter file would not. Docker is asked only during
# the run, because that would start a stopped one.
rc_st_log_trimmer='while kill -0 "$2" && state=$(timeout 60 docker container inspect -f "{{.State.Status}} {{.State.Pid}} {{.LogPath}}" "$1"); do
  status=${state%% *} state=${state#* }
  pid=${state%% *} log=${state#* }
  while size=$(stat -c %s -- "$log"); do
    [ "$size" -le 16777216 ] || fallocate -p -l $((size - 16777216)) -- "$log"
    [ -d "/proc/$pid" ] || break
    sleep 0.2
  done
  [ "$status" != exited ] || exit
  sleep 0.5
done'
