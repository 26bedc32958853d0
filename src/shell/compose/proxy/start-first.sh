# shellcheck disable=SC2046 # The fields of containers contain no spaces.
# Keeps the guards of the stack's switches from acting until this step ends.
rc_sw_lock() {
  exec 5>>"$rc_state/stack-$rc_st_name.lock"
  rc_timed flock 5
}

# SERVICE IS_RELEASE OVERRIDE RELOADS PUBLISHED:TARGET...: sends new connections to a healthy temporary container, and waits
# for the open ones to end. One from an earlier attempt keeps serving if it is healthy, or if nothing else can serve. A
# service that does not run has nothing to protect. OVERRIDE is a Compose file for the temporary container. RELOADS is
# shell that reloads the callers, and is empty if only the ports are switched.
rc_sw_cover() {
  local service="$1" is_release="$2" override="$3" reloads="$4"
  shift 4
  rc_sw_select "$rc_st_name" "$service"
  rc_sw_repair_rules
  rc_sw_is_covered "$@" || rc_sw_await_end
  rc_sw_find_own || rc_st_fail_engine || return
  if [ -d "$rc_sw_record" ]; then
    rc_sw_is_redirected || rc_sw_fail_to_end || return
    rc_sw_start_guard || return
    rc_sw_drain_own "$@"
  else
    case $rc_sw_state in missing | stopped) return 0 ;; esac
    rc_sw_start_guard || return
    if ! rc_sw_prepare "$override" "$reloads" || ! rc_sw_hand_over "$is_release" "$@"; then
      rc_sw_finish "$(date +%s)"
      return 1
    fi
  fi
  rc_sw_own_start >"$rc_sw_record/stopping" || :
  rc_sw_update_callers || :
}

rc_sw_prepare() {
  local override="$1" reloads="$2" networks
  printf '%s\n' "$override" >"$rc_sw_record/compose.yaml" || rc_fail write-failed || return
  [ -n "$reloads" ] || return 0
  networks=$(rc_sw_list_networks)
  # On a network without rules, the service's names would lead to the temporary container before it is healthy.
  if [ -z "$networks" ] || printf '%s\n' "$networks" | grep -q '^unusable '; then return 0; fi
  printf '%s\n' "$reloads" >"$rc_sw_record/reloads" || rc_fail write-failed || return
  printf '%s\n' "$networks" | sed -n 's/^usable //p' >"$rc_sw_record/networks" || rc_fail write-failed
}

# Prints "usable NAME SUBNET RESERVED [RANGE]" or "unusable NAME" for each network of the service's own container. The
# settings are read as JSON, because clients print a missing address in different ways.
rc_sw_list_networks() {
  local names
  names=$(rc_ct_ask "$rc_sw_id" '{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}')
  [ -n "$names" ] || return 0
  rc_ct network inspect -f '{{if and (eq .Driver "bridge") (not .EnableIPv6) (eq (len .IPAM.Config) 1) -}}
usable {{.Name}} {{json .IPAM.Config}}{{else}}unusable {{.Name}}{{end}}' $names | awk -F '"' '
    !/^usable / { print; next }
    {
      subnet = range = ""; reserved = "-"
      for (at = 4; at <= NF; at += 2) {
        if ($(at - 1) != ":") continue
        if ($(at - 2) == "Subnet") subnet = $at
        else if ($(at - 2) == "IPRange") range = $at
        else if ($at != "") reserved = reserved "," $at
      }
      split($1, words, " ")
      print "usable", words[2], subnet, reserved, range
    }'
}

rc_sw_direct_callers() {
  local target="$1"
  rc_sw_send_callers "$target" || rc_fail container-failed
}

rc_sw_start_guard() {
  rc_sw_arm || rc_fail write-failed "the guard of $rc_sw_service could not be started"
}

# IS_RELEASE PUBLISHED:TARGET...: starts the temporary container, and moves the traffic to it.
rc_sw_hand_over() {
  local is_release="$1"
  shift
  rc_sw_direct_callers starting || return
  rc_sw_start_temporary "$@" || return
  rc_sw_direct_callers own || return
  rc_sw_await_temporary "$(date +%s)" || return
  rc_sw_await_listener "$is_release" "$@" || return
  rc_sw_redirect "$@" || return
  rc_sw_direct_callers temporary || return
  rc_sw_reload_callers
  rc_sw_drain_own "$@"
  rc_sw_await_temporary 0
}

# PUBLISHED:TARGET...
rc_sw_is_covered() {
  local pair
  if rc_sw_has_callers && [ "$(rc_sw_target)" != temporary ]; then return 1; fi
  rc_sw_is_redirected || return 1
  for pair; do
    rc_sw_rules | grep -q -- " --dport ${pair%:*} " || return 1
  done
  [ "$(rc_ct_ask "$rc_sw_name" '{{.State.Status}} {{.State.Health.Status}}' 2>/dev/null)" = 'running healthy' ]
}

# PUBLISHED:TARGET...
rc_sw_drain_own() {
  rc_sw_drain "$rc_sw_id" "$(rc_sw_grace_seconds "$rc_sw_id")" $(printf '%s\n' "$@" | cut -d : -f 1)
}

# PUBLISHED:TARGET...: it gets the service's names only if the rules keep callers away until it is healthy.
rc_sw_start_temporary() {
  local rc_st_files="$rc_st_files -f $rc_sw_record/compose.yaml" options
  options=$(printf '%s\n' "$@" | sed 's/.*:/-p 127.0.0.1::/' | sort -u)
  if rc_sw_has_callers; then options="$options --use-aliases"; fi
  rc_st_compose run -d -T --no-deps --name "$rc_sw_name" $options "$rc_sw_service" </dev/null || rc_st_refused
}

# BEGAN: the time of its start, or 0 if it has been healthy already.
rc_sw_await_temporary() {
  local began="$1" template='{{.State.Status}} {{with .State.Health}}{{.Status}}{{else}}-{{end}} {{.State.ExitCode}}' deadline state
  deadline=$(($(date +%s) + $(rc_st_health_limit "$rc_sw_name")))
  while :; do
    state=$(rc_ct_ask "$rc_sw_name" "$template" 2>/dev/null)
    case $state in
      'running healthy '*) return 0 ;;
      'running starting '*) [ "$(date +%s)" -lt "$deadline" ] || rc_st_is_patient "$began" || break ;;
      'running unhealthy '*) rc_st_is_patient "$began" || break ;;
      'running - '*) rc_fail container-failed "$rc_sw_service has no health check; give its healthcheck a test" || return ;;
      '') rc_st_need_same_engine && rc_fail container-failed "the temporary container of $rc_sw_service is gone, or the engine does not answer" || return ;;
      *) break ;;
    esac
    sleep 0.2
  done
  # The container is removed before the node saves logs, so its own goes into that of the step.
  rc_ct logs --tail 500 "$rc_sw_name" 2>&1
  rc_st_explain "$rc_sw_name" "$rc_sw_service" $state
}

# PUBLISHED:TARGET...
rc_sw_redirect() {
  local pair error
  [ $# != 0 ] || return 0
  for pair; do
    error=$(rc_sw_add_rule "$pair" 2>&1) || rc_fail container-failed "port ${pair%:*} could not be redirected: $error" || return
  done
  printf '%s\n' "$@" >"$rc_sw_record/ports" || rc_fail write-failed
}

# Ends the switch, and waits for that while the service's own container is starting or may be stopping.
rc_sw_await_end() {
  local since
  since=$(date +%s)
  until rc_sw_recover "$since"; do
    [ "$(date +%s)" -lt $((since + rc_timeout)) ] || return 1
    if [ "$rc_sw_state" != starting ] && ! rc_sw_may_be_stopping "$since"; then
      rc_sw_finish "$since"
      return
    fi
    sleep 0.2
  done
}

rc_sw_fail_to_end() {
  if [ "$rc_sw_state" != ready ]; then
    rc_fail container-failed "$rc_sw_service is $rc_sw_state, so $rc_sw_name stays until it is healthy"
  elif rc_sw_may_be_stopping "$(date +%s)"; then
    rc_fail step-timeout "$rc_sw_service may still be stopping; give the stack a timeout that is longer than its stop_grace_period"
  else
    rc_sw_fail_to_discard
  fi
}

rc_sw_fail_to_discard() {
  rc_fail container-failed "the container $rc_sw_name or its redirect could not be removed"
}

# SERVICE...: ends their switches, if they have any.
rc_sw_uncover() {
  local service
  for service; do
    rc_sw_select "$rc_st_name" "$service"
    rc_sw_await_end || rc_sw_fail_to_end || return
  done
}

# SERVICE...: ends their switches after a rollback. A temporary container stays if it alone can serve.
rc_sw_uncover_ready() {
  local service
  for service; do
    rc_sw_select "$rc_st_name" "$service"
    rc_sw_recover "$(date +%s)" || :
  done
}

# Ends the switch of a service that is to have no running container.
rc_sw_abandon() {
  local service="$1"
  rc_sw_select "$rc_st_name" "$service"
  rc_sw_discard || rc_sw_fail_to_discard
}

# Ends all switches of a stack that is being removed.
rc_sw_abandon_all() {
  local prefix="$rc_state/stack-$rc_st_name.switch-" record
  for record in "$prefix"*; do
    [ -d "$record" ] || continue
    rc_sw_lock || return 1
    rc_sw_abandon "${record#"$prefix"}" || return
  done
}
