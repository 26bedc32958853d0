rc_failed='' rc_rerunning=''
rc_note_if_failed() {
  local invocation="$1"
  [ -n "$invocation" ] || return 0
  case $rc_failed in *" $invocation/"*) return 0 ;; esac
  case $rc_active in
    failed/* | activating/auto-restart*) ;;
    active/running)
      case "${rc_ran- $invocation }" in *" $invocation "*) rc_is_unstable || return 0 ;; esac
      rc_rerunning="$rc_rerunning $invocation"
      ;;
    *) return 0 ;;
  esac
  rc_failed="$rc_failed $invocation/$rc_id"
}

rc_is_unstable() {
  local since="${rc_up%??????}"
  [ "${rc_restarts:-0}" != 0 ] && [ -n "$rc_uptime" ] || return 1
  [ $((${rc_uptime%.*} - ${since:-0})) -le "$rc_stable_seconds" ]
}
