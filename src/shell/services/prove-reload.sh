# A reload is often only a signal, whose sender never learns whether the service accepted its files.

# Reloads a unit, and fails if the service refuses. A unit that is started or restarted instead needs no evidence.
rc_my_reload_unit() {
  local user="$1" unit="$2" before pid invocation workers=''
  rc_my_manager "$user" || return
  before=$(rc_my_ask show -p ActiveState,CanReload,InvocationID,MainPID -- "$unit" 2>/dev/null)
  pid=$(rc_my_property MainPID "$before")
  invocation=$(rc_my_property InvocationID "$before")
  case "$(rc_my_property ActiveState "$before") $(rc_my_property CanReload "$before") $pid" in
    'active yes '[1-9]* | 'reloading yes '[1-9]*) ;;
    *) rc_my_run "$user" reload-or-restart "$unit"; return ;;
  esac
  if rc_select_server "$pid" && [ -n "$rc_server_command" ]; then workers=$(rc_list_workers "$pid"); fi
  rc_my_mark_log "$pid"
  if ! rc_my_run "$user" reload-or-restart "$unit"; then
    [ -z "$workers" ] || rc_my_explain_early_exit "$unit" "$pid"
    return 1
  fi
  if [ -n "$workers" ]; then
    rc_my_await_workers "$unit" "$invocation" "$workers"
  else
    rc_my_watch_log "$unit"
  fi
}

# Fails the rollback of a unit if GUARDED, which is that unit or restarts with it, runs a server that refuses the restored
# files. A restart would take down all of its sites. Other programs than servers are not asked.
rc_my_guard_server() {
  local user="$1" unit="$2" guarded="$3" command="$4" refusal who=it
  rc_my_manager "$user" || return
  rc_select_server "$(rc_my_ask show -p MainPID --value -- "$guarded" 2>/dev/null)" || return 0
  refusal=$(rc_timed /bin/sh -c "$command" 2>&1)
  case $? in 0 | 126 | 127) return 0 ;; esac
  refusal=$(printf '%s\n' "${refusal:-its validate has failed}" | tail -n 3 | rc_tail 1500 | rc_my_join_lines)
  [ "$guarded" = "$unit" ] || who="$guarded would restart with it, and"
  rc_fail config-refused "$unit keeps running as it is, because $who refuses its earlier files: $refusal"
}

rc_my_join_lines() {
  awk '{ printf "%s%s", (NR > 1 ? " | " : ""), $0 }'
}

rc_my_property() {
  local name="$1" properties="$2"
  printf '%s\n' "$properties" | sed -n "s/^$name=//p"
}

# Notes where the logs end now. Debian's nginx and Apache write to the file that is their standard error, not to the journal.
rc_my_mark_log() {
  local pid="$1"
  # Some releases of uutils drop the leading zeros if %N has a width.
  rc_my_log_time=$(date +%s.%N)
  rc_my_log_file=$(readlink "/proc/$pid/fd/2")
  rc_my_log_size=0
  [ ! -f "$rc_my_log_file" ] || rc_my_log_size=$(stat -Lc %s -- "$rc_my_log_file")
}

# UNIT PATTERN [GREP_OPTION...]: prints the first line since `rc_my_mark_log` that matches, and fails if there is none.
rc_my_logged() {
  local unit="$1" pattern="$2"
  shift 2
  [ -n "$pattern" ] || return 1
  {
    [ ! -f "$rc_my_log_file" ] || timeout 20 tail -c "+$((rc_my_log_size + 1))" -- "$rc_my_log_file"
    timeout 20 journalctl -q --no-pager -o cat "--since=@$rc_my_log_time" "_SYSTEMD_UNIT=$unit" + "_SYSTEMD_USER_UNIT=$unit"
  } 2>/dev/null | grep -aE -m 1 "$@" -- "$pattern" | rc_tail 1500 | grep -a .
}

# Waits for a new worker. It must be seen twice, with the unit active in between, because HAProxy 3.1 and later start it
# before they read the files. Old workers may stay for as long as their connections last.
rc_my_await_workers() {
  local unit="$1" invocation="$2" old="$3" deadline now earlier fresh=''
  deadline=$(($(date +%s) + rc_timeout))
  while :; do
    now=$(rc_my_ask show -p ActiveState,InvocationID,MainPID -- "$unit" 2>/dev/null)
    earlier=$fresh
    fresh=$(rc_list_workers "$(rc_my_property MainPID "$now")" | grep -vxF -- "$old")
    case "$(rc_my_property ActiveState "$now") $(rc_my_property InvocationID "$now")" in
      "active $invocation") [ -z "$earlier" ] || [ -z "$fresh" ] || return 0 ;;
      "reloading $invocation" | ' ') ;;
      *) rc_my_fail_reload "$unit" "exited when it was reloaded"; return ;;
    esac
    if [ -z "$fresh" ]; then
      ! rc_my_logged "$unit" "$rc_server_resumed" >/dev/null || return 0
      ! rc_my_logged "$unit" "$rc_server_gave_up" >/dev/null || rc_my_fail_reload "$unit" "keeps its earlier configuration" || return
    fi
    [ "$(date +%s)" -lt "$deadline" ] || rc_my_fail_reload "$unit" "has no new worker $rc_timeout seconds after its reload" || return
    sleep 0.1
  done
}

# A server that exits before its reload command has ended makes systemd's job fail, and the journal may lack the cause.
rc_my_explain_early_exit() {
  local unit="$1" pid="$2"
  [ ! -d "/proc/$pid" ] || return 0
  rc_my_logged "$unit" "$rc_server_cause" >/dev/null || return 0
  rc_my_fail_reload "$unit" "exited when it was reloaded"
}

rc_my_fail_reload() {
  local unit="$1" what="$2" cause
  cause=$(rc_my_logged "$unit" "$rc_server_cause" || rc_my_logged "$unit" "$rc_server_gave_up")
  case $cause in *'(98: '*) cause="$cause; if nginx itself has that port on another address, this change needs a restart" ;; esac
  rc_fail reload-refused "$unit $what${cause:+: $cause}"
}

# Any other service gets a second to say that it refuses. Only words about the reload itself count, because a service
# in use logs other errors all the time.
rc_my_watch_log() {
  local unit="$1" failed='(error|failed|failure|unable|cannot|could not)( to| while| during| on)?' refusal pattern
  pattern="(^|[^a-z_])$failed reload|(^|[^/a-z_-])(reload(ing)?( of)?( the)?|loading)( config[a-z]*( file)?) (has )?(failed|aborted)"
  pattern="$pattern|(^|[^/a-z_-])reload(ing)? (has )?(failed|aborted)|was not reloaded"
  pattern="$pattern|(keeping|continuing with) (the )?(old|previous) config"
  # PostgreSQL says "contains errors" also of a setting that only waits for a restart.
  pattern="$pattern|contains errors; no changes were applied"
  pattern="$pattern|LOG:  (invalid value for parameter|.* is outside the valid range for parameter|parameter .* requires a)"
  sleep 1
  # The cause is often in the lines before.
  refusal=$(rc_my_logged "$unit" "$pattern" -i -B 2) || return 0
  refusal=$(printf '%s\n' "$refusal" | rc_my_join_lines)
  rc_fail reload-refused "$unit reports that its reload failed: $refusal"
}
