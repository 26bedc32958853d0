# Decides whether a process that systemd or a container engine restarts has crashed. Both forget its status at the next
# start, so that is read from the journal, or from the engine's events.

# EXITS: reads "SECONDS STATUS" for each run that has ended, oldest first, of which only the last EXITS were followed by
# an automatic restart. Prints a verdict of `ExitVerdict`.
rc_judge_runs() {
  local exits="$1"
  tail -n "$((exits < rc_most_crashes ? exits : rc_most_crashes))" | awk -v least="$rc_least_run_seconds" '
    $2 != 0 { verdict = "crash"; next }
    { verdict = ($1 >= least || verdict == "intended") ? "intended" : "early" }
    END { print NR == 0 ? "forgotten" : verdict }'
}

# MANAGER UNIT: prints the verdict on its last exit, or nothing if systemd has not restarted it and is not about to.
rc_judge_unit_exit() {
  local manager="$1" unit="$2" field=USER_UNIT shown exits
  [ "$manager" != systemctl ] || field=UNIT
  shown=$($manager show --no-pager -p ActiveState,SubState,Result,NRestarts,RestartUSec \
    -p ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic -- "$unit" 2>/dev/null </dev/null)
  exits=$(printf '%s\n' "$shown" | awk -F = '{ unit[$1] = $2 }
    END { print unit["ActiveState"] ~ /^(inactive|failed|)$/ ? 0 : unit["NRestarts"] + (unit["SubState"] == "auto-restart") }')
  [ "$exits" != 0 ] || return 0
  {
    printf '%s\n\n' "$shown"
    timeout 10 journalctl --sync
    timeout 20 journalctl -q -b --no-pager -o export -n 40 "$field=$unit"
  } 2>/dev/null </dev/null | rc_list_unit_runs | rc_judge_runs "$exits"
}

# Reads a unit's properties and then its manager's messages. Only the system's manager logs a successful exit, so the
# pause before the restart is subtracted otherwise. A restart that the journal lacks counts as a crash.
rc_list_unit_runs() {
  awk -v RS= -F '\n' '
    function seconds(span,   parts, count, part, sum) {
      for (count = split(span, parts, " "); count > 0; count--) {
        part = parts[count]
        sum += part * (part ~ /us$/ ? 0 : part ~ /ms$/ ? 0.001 : part ~ /min$/ ? 60 : part ~ /s$/ ? 1 : 3600)
      }
      return sum
    }
    {
      split("", entry)
      for (at = 1; at <= NF; at++) entry[substr($at, 1, index($at, "=") - 1)] = substr($at, index($at, "=") + 1)
      time = entry["_SOURCE_REALTIME_TIMESTAMP"] / 1000000
      message = entry["MESSAGE_ID"]
    }
    NR == 1 { for (key in entry) unit[key] = entry[key] }
    # These ids mean "started", "succeeded", "failed" and "restart scheduled".
    message == "39f53479d3a045ac8e11786248231fbf" { started = time; ended = has_failed = 0 }
    message == "7ad2d189f7e94e70a38c781354912448" { ended = time }
    message == "d9b373ed55a64feb8242e02dbe79a49c" { has_failed = 1 }
    message == "5eb03494b6584870a536b337290809b3" {
      printf "%.2f %d\n", (ended ? ended : time - seconds(unit["RestartUSec"])) - started, has_failed
      logged = entry["N_RESTARTS"]
    }
    END {
      lasted = (unit["ExecMainExitTimestampMonotonic"] - unit["ExecMainStartTimestampMonotonic"]) / 1000000
      if (unit["SubState"] == "auto-restart") printf "%.2f %d\n", lasted, unit["Result"] != "success"
      else if (logged + 0 < unit["NRestarts"] + 0) print 0, 1
    }'
}

# ENGINE CONTAINER: prints the verdict on its last exit, or nothing if the engine has not restarted it and is not about to.
rc_judge_container_exit() {
  local engine="$1" container="$2" status exit_status exits started finished events
  local template='{{.State.Status}} {{.State.ExitCode}} {{.RestartCount}} {{.State.StartedAt}} {{.State.FinishedAt}}'
  read -r status exit_status exits started finished <<RC_ALL
$(timeout 20 "$engine" container inspect -f "$template" "$container" 2>/dev/null </dev/null)
RC_ALL
  case "$exits $status $exit_status" in
    '0 '*) return 0 ;;
    *' running '* | *' restarting 0') ;;
    *' restarting '*) echo crash; return ;;
    *) return 0 ;;
  esac
  # An end of "0s" would be rounded down to a whole second.
  events=$(timeout 20 "$engine" events --since 1 --until "$(date +%s.%N)" --filter "container=$container" --filter event=start \
    --filter event=die --format '{{.Action}} {{.TimeNano}} {{index .Actor.Attributes "exitCode"}}' 2>/dev/null </dev/null) ||
    events='die 0 unknown'
  if [ "$status" = restarting ] && [ -z "$events" ]; then
    events=$(date -d "$started" '+start %s%N' && date -d "$finished" '+die %s%N 0')
  fi
  printf '%s\n' "$events" | awk '
    $1 == "start" { started = $2 }
    $1 == "die" { printf "%.2f %d\n", ($2 - started) / 1000000000, $3 != "0" }' | rc_judge_runs "$exits"
}

# ID EXITS JUDGE...: sets rc_crashes to how many of a process's exits have followed its last intended one. The command
# JUDGE runs only after a new exit. Empty rc_seen_exits before the first call.
rc_count_crashes() {
  local id="$1" exits="$2" seen=0 entry
  shift 2
  rc_crashes=0
  case $rc_seen_exits in *" $id="*)
    entry=${rc_seen_exits#*" $id="}
    entry=${entry%% *}
    [ "${entry%/*}" -gt "$exits" ] || seen=${entry%/*} rc_crashes=${entry#*/}
    [ "${entry%/*}" != "$exits" ] || return 0
    ;;
  esac
  if [ "$exits" = 0 ] || [ "$("$@")" = intended ]; then rc_crashes=0; else rc_crashes=$((rc_crashes + exits - seen)); fi
  rc_seen_exits=" $id=$exits/$rc_crashes$rc_seen_exits"
}
