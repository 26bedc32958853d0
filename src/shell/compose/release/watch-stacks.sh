# STACK...: adds a line to rc_list for each container of any project, as `watch-services.sh` reads it. Only these stacks are named.
rc_st_list_containers() {
  local id stack status health restarts started image service state
  rc_st_find_engine
  [ "$rc_st_engine" = running ] || return 0
  if [ -z "$rc_is_staying" ] || ! rc_st_have_kept_processes; then
    rc_st_last_seen=$(rc_st_inspect '' "{{.State.Pid}} $rc_st_template" 2>/dev/null) || return 0
  fi
  while read -r _ _ id stack _ status health restarts _ started image _; do
    [ -n "$id" ] || continue
    case " $* " in *" $stack "*) service=compose:$stack ;; *) service=- ;; esac
    case "$status $health" in
      'running starting') state=warming ;;
      'running '*) state=up ;;
      # The engine counts a restart before it has happened.
      'restarting '*) state=restarting restarts=$((restarts - 1)) ;;
      *) state=ended ;;
    esac
    started=${started#\"}
    rc_add_to_list "$id" "$service" "$state" "$id@${started%\"}" "$restarts" "$image" rc_judge_container_exit docker "$id"
  done <<RC_ALL
$rc_st_last_seen
RC_ALL
}

# Succeeds if no container has ended since the engine was last asked, which the kernel tells without a process. A
# container's id is in the name of its control group; where it is not, this fails.
rc_st_have_kept_processes() {
  local pid id status health
  [ -n "${rc_st_last_seen-}" ] || return 1
  while read -r pid _ id _ _ status health _; do
    case "$status $health" in
      ' ' | 'exited '* | 'created '*) continue ;;
      'running starting') return 1 ;;
      'running '*) ;;
      *) return 1 ;;
    esac
    rc_st_is_in_group "$pid" "$id" 2>/dev/null || return 1
  done <<RC_ALL
$rc_st_last_seen
RC_ALL
}

rc_st_is_in_group() {
  local pid="$1" id="$2" group
  while read -r group; do
    case $group in *"$id"*) return 0 ;; esac
  done <"/proc/$pid/cgroup"
  return 1
}

# After a boot the engine starts all containers at once, so some crash until the others answer. They get time to settle.
rc_st_await_calm() {
  local seconds="$1" seen='' calm_rounds=0 deadline is_busy has_crashed service state invocation restarts
  deadline=$(($(date +%s) + seconds))
  while :; do
    is_busy='' has_crashed=''
    while read -r _ service state invocation restarts _; do
      case $service in compose:*) ;; *) continue ;; esac
      case " $rc_ran_before " in *" $invocation "*) continue ;; esac
      case $state in restarting | warming) is_busy=yes ;; esac
      [ "$restarts" = 0 ] || has_crashed=yes
    done <<RC_ALL
$rc_list
RC_ALL
    if [ "$rc_list" = "$seen" ]; then calm_rounds=$((calm_rounds + 1)); else calm_rounds=0; fi
    if [ -n "$has_crashed" ] && [ "$calm_rounds" -lt 3 ]; then is_busy=yes; fi
    [ -n "$is_busy" ] || return 0
    seen=$rc_list
    rc_may_retry "$deadline" || return 0
  done
}

# A crash of Docker does not count, because the change may have caused it.
rc_st_was_engine_restarted() {
  ! rc_st_has_same_engine && ! systemctl -q is-failed docker.service && [ -z "$(rc_judge_unit_exit systemctl docker.service)" ]
}

# SECONDS ID...: gives containers in a crash loop a start after the steps, which may have cured them. Docker pauses for up to
# a minute, and counts restarts until such a start. One that runs is left alone, and is cured once it has lasted SECONDS.
rc_st_revive() {
  local stable_seconds="$1" deadline id state
  shift
  deadline=$(($(date +%s) + stable_seconds))
  for id; do
    while state=$(rc_ct_ask "$id" '{{.State.Status}} {{.State.StartedAt}}' 2>/dev/null); do
      case $state in
        restarting*) rc_ct restart "$id" >/dev/null 2>&1 ;;
        running*) rc_st_is_younger "${state#* }" "$stable_seconds" && [ "$(date +%s)" -le "$deadline" ] && sleep 0.5 && continue ;;
      esac
      break
    done
  done
}

rc_st_is_younger() {
  local started="$1" seconds="$2"
  started=$(date -d "$started" +%s 2>/dev/null) || return 0
  [ "$(date +%s)" -le $((started + seconds)) ]
}
