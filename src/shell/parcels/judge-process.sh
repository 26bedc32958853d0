# IS_PENDING JUDGE...: turns the restarts in rc_up_again into crashes. A process that has only ended on purpose counts as
# active, and rc_up_pid becomes `intended`, because its next process may have any id.
rc_up_count_crashes() {
  local is_pending="$1" exits="$((rc_up_again + $1))"
  shift
  rc_count_crashes "$rc_up_name" "$exits" "$@"
  if [ "$exits" != 0 ] && [ "$rc_crashes" = 0 ]; then
    rc_up_again=0 rc_up_pid=intended
    case $rc_up_state in activating | restarting) rc_up_state=active ;; esac
  else
    rc_up_again=$((rc_crashes - is_pending))
  fi
}

# Succeeds unless the process in rc_up_same has crashed.
rc_up_has_lasted() { [ "$rc_up_pid" = "$rc_up_same" ] || [ "$rc_up_pid" = intended ]; }

# Fails the step with the end of LOG. A service prints the same warnings at every start, and a long one would displace
# the cause. Docker reports exit status 0 for a container that runs again.
rc_up_fail_with_log() {
  local why="$1" log="$2" status="${rc_up_exit:-unknown}"
  [ "$status" = 0 ] && [ "$rc_up_state" != inactive ] || why="$why (exit status $status)"
  log=$(printf '%s\n' "$log" | awk '
    NF && !/WARNING/ { lines[++count] = $0 }
    NF { last = $0 }
    END {
      if (count == 0) printf "%s", last
      for (at = count > 3 ? count - 2 : 1; at <= count; at++) printf "%s%s", lines[at], at < count ? " | " : ""
    }')
  rc_fail unhealthy "$rc_up_name: $why${log:+; its log ends with: $log}"
}
