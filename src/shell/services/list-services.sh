# shellcheck shell=sh disable=SC2154,SC2034,SC2086
# INDEX UNIT...: adds a line to rc_list for each service among these units and their dependents, as `watch-services.sh` reads it.
rc_list_units() {
  local properties='Id,Type,SubState,InvocationID,NRestarts' shown word related='' dependents='' line
  local id='' type='' state='' invocation='' restarts=''
  shift
  shown=$($rc_manager show --no-pager -p "$properties,$rc_relations" -- "$@" 2>/dev/null)
  for word in $shown; do
    case $word in
      Id=*) ;;
      *.service) dependents="$dependents ${word#*=}" ;;
      *.target) related="$related ${word#*=}" ;;
    esac
  done
  if [ -n "$dependents$related" ]; then
    [ -n "${rc_first_list+set}" ] || rc_await_jobs $dependents $related
    shown=$($rc_manager show --no-pager -p "$properties" -- "$@" $dependents 2>/dev/null)
  fi
  # systemd promises no order of properties, only an empty line between units.
  while IFS= read -r line; do
    case $line in
      Id=*) id=${rc_owner:+$rc_owner//}${line#*=} ;;
      # A service such as haproxy is still reloading when systemctl returns, and keeps its process.
      SubState=running | SubState=reload*) state=up ;;
      SubState=auto-restart*) state=restarting ;;
      SubState=failed) state=failed ;;
      SubState=dead) state=ended ;;
      SubState=exited) state=exited ;;
      Type=*) type=${line#*=} ;;
      InvocationID=*) invocation=${line#*=} ;;
      NRestarts=*) restarts=${line#*=} ;;
      '')
        case "$type $state" in
          'forking exited') ;;
          'oneshot ended' | *' exited') state='' ;;
        esac
        case $id in *.service)
          rc_add_to_list "$id" "$id" "${state:--}" "${invocation:--}" "${restarts:-0}" "$id" rc_judge_unit_exit "$rc_manager" "${id##*/}"
          ;;
        esac
        id='' type='' state='' invocation='' restarts=''
        ;;
    esac
  done <<RC_ALL
$shown

RC_ALL
}

# ID SERVICE STATE INVOCATION RESTARTS PROGRAM JUDGE...: the list counts only crashes. A process that has ended on purpose
# stays up, and its next run is no start that another service could be waiting for.
rc_add_to_list() {
  local id="$1" service="$2" state="$3" invocation="$4" restarts="$5" program="$6" pending=0
  shift 6
  [ "$state" != restarting ] || pending=1
  rc_count_crashes "$id" $((restarts + pending)) "$@"
  if [ "$rc_crashes" = 0 ] && [ "$restarts$pending" != 00 ]; then
    [ "$pending" = 0 ] || state=up pending=0
    case $rc_watched in *"$service own "*) ;; *) rc_ran_before="$rc_ran_before $invocation" ;; esac
  fi
  rc_list="$rc_list$id $service $state $invocation $((rc_crashes - pending)) $program
"
}

# UNIT...: systemctl returns before the restarts that it passed on to these dependents, and to theirs, have finished.
rc_await_jobs() {
  local tries=0
  $rc_manager list-jobs --no-legend 2>/dev/null | grep -q '\.service' || return 0
  # shellcheck disable=SC2046 # One word for each unit.
  set -- "$@" $(rc_follow_units "$rc_relations" "$*" $rc_manager)
  while [ "$tries" -lt 90 ] && $rc_manager list-jobs --no-legend -- "$@" 2>/dev/null | grep -q '\.service'; do
    tries=$((tries + 1))
    sleep 1
  done
}

# INDEX UNIT...: clears the count of restarts of those that are in rc_recovered, which would make them look like a crash loop.
rc_forget_restarts() {
  local unit
  shift
  for unit; do
    case " $rc_recovered " in *" ${rc_owner:+$rc_owner//}$unit "*) $rc_manager reset-failed -- "$unit" >/dev/null 2>&1 ;; esac
  done
}
