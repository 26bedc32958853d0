# COMMAND...: runs `timeout`, which leads a process group, and kills that group once it has stood still for five minutes.
# A transfer may take hours, so it has no limit, but restic can wait forever after a write to a full disk.
run_watched() {
  local group watcher status
  { "$@" <&6 6<&- & } 6<&0
  group=$!
  (exec </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- && watch_group "$group") &
  watcher=$!
  wait "$group"
  status=$?
  kill "$watcher" 2>/dev/null
  return "$status"
}

# An idle restic still renews its lock.
watch_group() {
  local group="$1" before=0 now
  while :; do
    timeout 300 tail --pid "$group" -s 0.2 -f /dev/null
    [ $? = 124 ] || return 0
    now=$(measure_work "$group")
    if [ "$before" != 0 ] && [ "$now" -ge "$before" ] && [ $((now - before)) -lt 100000 ]; then
      awaits_dump || kill -s KILL -- "-$group"
    fi
    before=$now
  done
}

# A dump may pause for any time. If the process that passes it on cannot write, it is restic that has stopped.
awaits_dump() {
  [ -n "${restic_feeder-}" ] && [ -e "/proc/$restic_feeder/fd/1" ] && ! grep -qs pipe_write "/proc/$restic_feeder/wchan"
}

# Prints the bytes that a process group has read and written, plus 1,000 for each tick of its CPU time.
measure_work() {
  local group="$1"
  cat /proc/[0-9]*/stat | awk -v group="$group" '
    { file = "/proc/" $1 "/io"; sub(/.*\) /, "") }
    $3 == group { sum += ($12 + $13) * 1000; while ((getline <file) > 0) sum += $2 }
    END { printf "%.0f\n", sum }'
}
