# STACK...: notes the running containers as `rc_running` notes services. After a boot the engine starts all containers
# at once, so some crash until the others answer, and these get time to settle first.
rc_st_running() {
  rc_st_find_engine
  [ "$rc_st_engine" = running ] || return 0
  rc_st_asked=" $* " rc_st_deadline=$(($(date +%s) + rc_st_grace)) rc_st_seen='' rc_st_calm=0
  while :; do
    rc_st_found=$(rc_st_inspect 2>/dev/null) || return 0
    rc_st_now='' rc_st_busy='' rc_st_crashed=''
    while read -r rc_st_kind rc_st_id rc_st_stack rc_st_service rc_st_status rc_st_health rc_st_restarts rc_st_exit rc_st_since rc_st_rest; do
      rc_st_since=${rc_st_since#\"}
      rc_st_invocation=$rc_st_id@${rc_st_since%\"}
      [ "$rc_st_status" != running ] || rc_st_now="$rc_st_now $rc_st_invocation"
      case $rc_st_asked in *" $rc_st_stack "*) ;; *) continue ;; esac
      case " $rc_ran_before " in *" $rc_st_invocation "*) continue ;; esac
      case "$rc_st_status $rc_st_health" in 'restarting '* | 'running starting') rc_st_busy=yes ;; esac
      [ "$rc_st_status" != running ] || rc_started=yes
      [ "$rc_st_restarts" = 0 ] || rc_st_crashed=yes
    done <<RC_ALL
$rc_st_found
RC_ALL
    if [ "$rc_st_now" = "$rc_st_seen" ]; then rc_st_calm=$((rc_st_calm + 1)); else rc_st_calm=0; fi
    [ -n "$rc_st_busy" ] || { [ -n "$rc_st_crashed" ] && [ "$rc_st_calm" -lt 3 ]; } || break
    [ "$(date +%s)" -lt "$rc_st_deadline" ] || break
    rc_st_seen=$rc_st_now
    sleep 1
  done
  rc_ran="$rc_ran$rc_st_now "
}
