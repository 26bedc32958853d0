rc_my_manager() {
  local user="$1"
  rc_my_user=$user
  if [ -z "$user" ]; then
    [ -d /run/systemd/system ] || rc_fail manager-unreachable "systemd is not running here" || return
    rc_my_manage() { "$rc_my_how" systemctl --no-ask-password --no-pager "$@"; }
    return 0
  fi
  rc_my_uid=$(id -u "$user") && rc_my_gid=$(id -g "$user") || rc_fail manager-unreachable "there is no user $user" || return
  if [ ! -S "/run/user/$rc_my_uid/systemd/private" ]; then
    rc_fail manager-unreachable "the service manager of $user is not running: loginctl enable-linger $user"
    return 1
  fi
  rc_my_manage() {
    "$rc_my_how" setpriv "--reuid=$rc_my_uid" "--regid=$rc_my_gid" --init-groups \
      env "XDG_RUNTIME_DIR=/run/user/$rc_my_uid" systemctl --user --no-ask-password --no-pager "$@"
  }
}

rc_my_systemctl() {
  rc_my_how=rc_timed
  rc_my_manage "$@"
}

rc_my_briefly() { timeout 20 "$@"; }
rc_my_ask() {
  rc_my_how=rc_my_briefly
  rc_my_manage "$@"
}

# With --since, systemd 252's -n keeps the first lines.
rc_my_journal() { timeout 20 journalctl -q --no-pager -o cat "--since=-$((rc_now - ${rc_since:-0} + 1))s" "$@" 2>/dev/null | tail -n 500 | rc_excerpt 12 | grep .; }
rc_my_unit_log() {
  local unit="$1"
  timeout 10 journalctl --sync 2>/dev/null
  rc_clock
  { rc_my_journal "_SYSTEMD_UNIT=$unit" + "_SYSTEMD_USER_UNIT=$unit" || rc_my_journal -p notice -u "$unit"; } | rc_tail "$rc_words_kept"
  rc_my_journal "UNIT=$unit" + "USER_UNIT=$unit" | rc_unit_result
}

rc_my_explain_unit_failure() {
  local unit="$1"
  case $(rc_my_ask show -p LoadState -- "$unit" 2>/dev/null) in
    LoadState=masked) rc_fail unit-masked "$unit is masked" ;;
    *) rc_fail unit-failed "$(rc_my_unit_log "$unit"; rc_my_failed_requirement "$unit")" ;;
  esac
  return 1
}

# Quotes the first failed unit that this one requires. systemd itself says only that a dependency has failed.
rc_my_failed_requirement() {
  local unit="$1" required
  for required in $(rc_my_ask show --value -p Requires,Requisite,BindsTo -- "$unit" 2>/dev/null); do
    case $required in *.slice | *.target) continue ;; esac
    rc_my_ask is-failed -q -- "$required" || continue
    printf 'cannot start without %s, which has failed\n' "$required"
    rc_my_unit_log "$required"
    return 0
  done
}

rc_my_reset_failed() {
  local user="$1" unit="$2"
  rc_my_manager "$user" || return
  rc_my_ask reset-failed -- "$unit" >/dev/null 2>&1 || :
}

# A unit that has another file, such as its package's, keeps its failure.
rc_my_forget() {
  local unit="$1"
  rc_my_manager '' || return
  case $(rc_my_ask show -p LoadState -- "$unit" 2>/dev/null) in LoadState=not-found) rc_my_reset_failed '' "$unit" ;; esac
}

# UNIT...: makes systemd read unit files that a package or a person has changed. It would otherwise run the old definition.
rc_my_load_changes() {
  case $(rc_my_ask show -p NeedDaemonReload -- "$@" 2>/dev/null) in *=yes*) rc_my_systemctl daemon-reload ;; esac
}

rc_my_run() {
  local user="$1" verb="${rc_again:-$2}" unit="$3" shown
  rc_my_reset_failed "$user" "$unit" || return 1
  shown=$(rc_my_ask show -p NeedDaemonReload,TimeoutStartUSec,TimeoutStopUSec -- "$unit" 2>/dev/null)
  case $shown in *NeedDaemonReload=yes*)
    rc_my_systemctl daemon-reload || rc_fail unit-failed || return 1
    shown=''
    ;;
  esac
  case $unit in *.socket) rc_my_run_socket "$verb" "$unit" ;; *) rc_my_job "$verb" "$unit" "$shown" ;; esac ||
    rc_my_await_restart "$unit" || rc_my_explain_unit_failure "${rc_my_culprit:-$unit}"
}

# The start of a service that reports its readiness fails at its first exit, although systemd tries again. If it may be
# waiting for something, it gets rc_start_patience seconds.
rc_my_await_restart() {
  local unit="$1" left="${rc_start_patience:-0}" seen=''
  while [ "$left" -gt 0 ] && [ "$rc_code" != step-timeout ]; do
    case $seen$(rc_my_ask is-active -- "$unit") in
      *activating) seen='activating ' ;;
      'activating active') return 0 ;;
      *) return 1 ;;
    esac
    left=$((left - 1))
    sleep 1
  done
  return 1
}

# Systemd refuses to start a socket whose service is running, and the service would keep the old socket. So the service
# is stopped first, and started afterwards with the units that need it. The names are stored, because a failed or interrupted attempt must not lose them.
rc_my_run_socket() {
  local verb="$1" socket="$2" stopped service dependent
  rc_my_culprit='' stopped=$rc_state/stopped-for-${rc_my_user:+$rc_my_user-}$socket
  if [ "$verb" = start ] && rc_my_ask is-active -q -- "$socket"; then return 0; fi
  for service in $(rc_my_ask show --value -p Triggers -- "$socket"); do
    case $(rc_my_ask is-active -- "$service") in inactive | failed | '') continue ;; esac
    printf '%s\n' "$service" >>"$stopped"
    for dependent in $(rc_follow_units "$rc_dependent_units" "$service" rc_my_ask); do
      if rc_my_ask is-active -q -- "$dependent"; then printf '%s\n' "$dependent" >>"$stopped"; fi
    done
    # With the socket open, a connection would start the service again.
    rc_my_job stop "$socket" || return 1
    rc_my_job stop "$service" || return 1
  done
  rc_my_job "$verb" "$socket" || return 1
  [ -e "$stopped" ] || return 0
  for service in $(cat "$stopped"); do
    rc_my_ask reset-failed -- "$service" >/dev/null 2>&1
    rc_my_job start "$service" && continue
    rc_my_culprit=$service
    return 1
  done
  rm -f "$stopped"
}

# VERB UNIT [PROPERTIES]: runs a job of systemd, and waits as long as the unit's own timeouts allow, if that is longer than
# the step's. A caller that has read them passes them on.
rc_my_job() {
  local verb="$1" unit="$2" timeouts="${3-}" step_timeout status
  step_timeout=$rc_timeout
  [ -n "$timeouts" ] || timeouts=$(rc_my_ask show -p TimeoutStartUSec,TimeoutStopUSec -- "$unit" 2>/dev/null)
  # Most units have the defaults, for which no further process is needed.
  case $timeouts in
    '' | *'=1min 30s'*'=1min 30s'*) ;;
    *) rc_timeout=$(printf '%s\n' "$timeouts" | rc_my_job_seconds "$verb") ;;
  esac

  rc_my_systemctl "$verb" -- "$unit"
  status=$?
  [ "$rc_code" != step-timeout ] ||
    rc_detail="the $verb of $unit has not finished after $rc_timeout seconds, and systemd continues it; to wait longer, raise the unit's timeouts or defaults.step_timeout"
  rc_timeout=$step_timeout
  return "$status"
}

# Adds up the timeouts from its input that apply to a job. A unit without a limit, or with systemd's default of 90 seconds, has
# not asked for time, so the step's timeout applies to it.
rc_my_job_seconds() {
  local verb="$1"
  awk -v verb="$verb" -v step="$rc_timeout" '
    BEGIN { size["s"] = 1; size["min"] = 60; size["h"] = 3600; size["d"] = 86400; size["w"] = 604800 }
    !/^Timeout/ || (verb == "stop" && /^TimeoutStart/) || (verb == "start" && /^TimeoutStop/) { next }
    {
      sub(/.*=/, "")
      seconds = 0
      for (at = 1; at <= NF; at++) { unit = $at; sub(/^[0-9.]*/, "", unit); seconds += $at * size[unit] }
      total += seconds
      if (seconds > 90) has_asked = 1
    }
    END { print (has_asked && total + 10 > step ? int(total) + 10 : step) }'
}

rc_my_stop() {
  local user="$1" unit="$2"
  rc_my_manager "$user" || return 1
  rc_my_job stop "$unit" && return 0
  case $(rc_my_ask show -p ActiveState -- "$unit" 2>/dev/null) in ActiveState=inactive | ActiveState=failed) return 0 ;; esac
  rc_my_explain_unit_failure "$unit"
}

rc_my_has_file() {
  local unit="$1"
  [ -f "/etc/systemd/system/$unit" ] && [ ! -L "/etc/systemd/system/$unit" ]
}

rc_my_own_name() {
  local user="$1" unit="$2"
  if [ -z "$user" ] && rc_my_has_file "$unit"; then
    rc_my_id=$unit
    return
  fi
  rc_my_id=$(rc_my_ask show -p Id -- "$unit" 2>/dev/null)
  rc_my_id=${rc_my_id#Id=}
  [ -n "$rc_my_id" ] || rc_my_id=$unit
}

rc_my_enable() {
  local user="$1" unit="$2" verb="$3"
  rc_my_manager "$user" || return 1
  rc_my_own_name "$user" "$unit"
  [ ! -L "/etc/systemd/system/$rc_my_id" ] || verb=enable
  rc_my_systemctl "$verb" -- "$rc_my_id" && return 0
  rc_my_ask daemon-reload
  rc_my_explain_unit_failure "$rc_my_id"
}

rc_my_disable() {
  local user="$1" unit="$2" file
  rc_my_manager "$user" || return 1
  rc_my_own_name "$user" "$unit"
  case $(rc_my_ask show -p LoadState -- "$rc_my_id" 2>/dev/null) in LoadState=not-found) return 0 ;; esac
  if ! rc_my_systemctl disable -- "$rc_my_id"; then
    file=$(rc_my_ask show -p FragmentPath -- "$rc_my_id" 2>/dev/null)
    case $file in FragmentPath=*) [ -e "${file#*=}" ] || return 0 ;; esac
    rc_my_explain_unit_failure "$rc_my_id"
    return 1
  fi
  case $(rc_my_ask is-enabled -- "$rc_my_id" 2>/dev/null) in enabled-runtime) ;; *) return 0 ;; esac
  rc_my_systemctl disable --runtime -- "$rc_my_id" || rc_my_explain_unit_failure "$rc_my_id"
}

rc_my_reload() {
  local user="$1"
  rc_my_manager "$user" || return 1
  rc_my_systemctl daemon-reload || rc_fail unit-failed
}
