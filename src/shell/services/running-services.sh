# shellcheck shell=sh disable=SC2154,SC2034,SC2086
# rc_running INDEX UNIT...: adds the invocations of the running services among these units and their dependents to
# $rc_ran, and sets $rc_started if one of them is not in $rc_ran_before.
rc_started='' rc_ran=' '
rc_running() {
  shift
  rc_dependents=''
  rc_shown=$($rc_manager show --no-pager -p "Id,SubState,InvocationID,$rc_relations" -- "$@" 2>/dev/null)
  for rc_word in $rc_shown; do
    case $rc_word in
      Id=*) ;;
      *.service) rc_dependents="$rc_dependents ${rc_word#*=}" ;;
    esac
  done
  if [ -n "$rc_dependents" ]; then
    # systemctl returns before the restarts that it passed on to dependents have finished.
    rc_tries=0
    while [ "$rc_tries" -lt 90 ] && $rc_manager list-jobs --no-legend -- $rc_dependents 2>/dev/null | grep -q '\.service'; do
      rc_tries=$((rc_tries + 1))
      sleep 1
    done
    rc_shown=$($rc_manager show --no-pager -p Id,SubState,InvocationID -- "$@" $rc_dependents 2>/dev/null)
  fi
  # Every unit has these three properties, in any order.
  rc_count=0
  for rc_word in $rc_shown; do
    case $rc_word in
      Id=*) rc_id=${rc_word#*=} ;;
      # A service such as haproxy is still reloading when systemctl returns, and keeps its process.
      SubState=reload*) rc_sub=running ;;
      SubState=*) rc_sub=${rc_word#*=} ;;
      InvocationID=*) rc_invocation=${rc_word#*=} ;;
      *) continue ;;
    esac
    rc_count=$(((rc_count + 1) % 3))
    [ "$rc_count" != 0 ] || [ "${rc_id##*.} $rc_sub" != 'service running' ] || rc_note_running "$rc_invocation"
  done
}
rc_note_running() {
  rc_ran="$rc_ran$1 "
  case " $rc_ran_before " in
    *" $1 "*) ;;
    *) rc_started=yes ;;
  esac
}
