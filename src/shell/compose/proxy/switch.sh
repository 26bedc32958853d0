# shellcheck disable=SC2046 # Ports, ids and the words of these rules contain no spaces.
# During a switch, a redirect sends new connections to a temporary container while the service's own one is replaced.
# The directory rc_sw_record exists for as long as either may. Both the change and its guard use these functions.

# Selects the switch for the other functions.
rc_sw_select() {
  rc_sw_stack=$1
  rc_sw_service=$2
  rc_sw_name=$rc_sw_stack-$rc_sw_service-temporary
  rc_sw_record=$rc_state/stack-$rc_sw_stack.switch-$rc_sw_service
  rc_sw_tag=rollcall-switch-$rc_sw_stack.$rc_sw_service
  rc_sw_id=''
  rc_sw_next_start=0
  rc_sw_pause=1
}

rc_sw_iptables() { iptables -w 5 -t nat "$@"; }

rc_sw_rules() {
  rc_sw_iptables -S OUTPUT 2>/dev/null | tr -d '"' | grep -F -- " --comment $rc_sw_tag "
}

rc_sw_has_rules() { rc_sw_rules >/dev/null; }

# Succeeds if requests go to the temporary container.
rc_sw_is_redirected() {
  rc_sw_has_rules && return 0
  [ "$(rc_sw_target)" = temporary ] || return 1
  [ "$(rc_ct_ask "$rc_sw_name" '{{.State.Running}}' 2>/dev/null)" = true ]
}

# PUBLISHED:TARGET: only the first packet of a connection is redirected, so that open ones stay where they are.
rc_sw_add_rule() {
  local pair="$1" temporary_port
  temporary_port=$(rc_ct port "$rc_sw_name" "${pair#*:}/tcp" | sed -n '1s/.*://p')
  [ -n "$temporary_port" ] || return 1
  rc_sw_iptables -I $(rc_sw_rule "${pair%:*}" "$temporary_port")
}

rc_sw_rule() {
  local from="$1" to="$2"
  echo "OUTPUT -d 127.0.0.1 -p tcp --syn --dport $from -m comment --comment $rc_sw_tag -j REDIRECT --to-ports $to"
}

rc_sw_clear_rules() {
  local rule
  rc_sw_rules | while read -r _ rule; do
    rc_sw_iptables -D $rule 2>/dev/null
  done
  ! rc_sw_has_rules
}

# STATES PORT...: succeeds if one of these ports of 127.0.0.1 has a socket whose state in /proc/net/tcp matches.
rc_sw_has_socket() {
  local states="$1" port
  shift
  for port; do
    if grep -qE "^ *[0-9]+: (0100007F|7F000001):$(printf %04X "$port") [^ ]+ ($states) " /proc/net/tcp; then
      return 0
    fi
  done
  return 1
}

# Removes the redirect if its target is gone, and restores one that a firewall's reload has dropped. The record's file
# `ports` lists PUBLISHED:TARGET for as long as the redirect is wanted.
rc_sw_repair_rules() {
  local pair
  rc_sw_clear_dead_rules
  [ -s "$rc_sw_record/ports" ] || return 0
  {
    flock 3
    while read -r pair; do
      rc_sw_rules | grep -q -- " --dport ${pair%:*} " || rc_sw_add_rule "$pair" 2>/dev/null
    done <&3
  } 3<"$rc_sw_record/ports"
  return 0
}

rc_sw_end_redirect() {
  {
    flock 3
    : >"$rc_sw_record/ports"
  } 3>>"$rc_sw_record/ports"
  rc_sw_clear_rules
}

# A container's port closes when it stops. That shows without the engine, which may be restarting.
rc_sw_clear_dead_rules() {
  local listening=0A port
  for port in $(rc_sw_rules | sed 's/.* --to-ports //'); do
    if ! rc_sw_has_socket "$listening" "$port"; then
      rc_sw_clear_rules
      return
    fi
  done
}

# Prints the stop_grace_period of a container or of the temporary one, whichever is longer.
rc_sw_grace_seconds() {
  local container="$1" seconds
  seconds=$(rc_ct container inspect -f '{{json .Config.StopTimeout}}' "$container" "$rc_sw_name" 2>/dev/null |
    sed 's/null/10/' | sort -n | tail -n 1)
  case $seconds in '' | *[!0-9]*) seconds=10 ;; esac
  echo "$seconds"
}

# CONTAINER SECONDS PORT...: waits until these ports, and the container's callers, have no connection that is being
# opened, used or answered.
rc_sw_drain() {
  local container="$1" seconds="$2" busy='01|03|08' pid=none deadline
  shift 2
  if rc_sw_has_callers; then pid=$(rc_ct_ask "$container" '{{.State.Pid}}' 2>/dev/null); fi
  deadline=$(($(date +%s) + seconds))
  while rc_sw_has_socket "$busy" "$@" || rc_sw_is_called "$pid"; do
    [ "$(date +%s)" -le "$deadline" ] || return 0
    sleep 0.2
  done
}

# Sets rc_sw_id and rc_sw_state for the service's own container. A recreation that was cut off leaves two, of which
# the running one counts, or else the newer one. The state is missing, stopped, starting, failing or ready.
rc_sw_find_own() {
  local label=label=com.docker.compose listed own
  listed=$(rc_ct ps -a --format '{{.ID}} {{.State}} {{.Status}}' --filter "$label.project=$rc_sw_stack" \
    --filter "$label.service=$rc_sw_service" --filter "$label.oneoff=False" 2>/dev/null) || return 1
  own=$(printf '%s\n' "$listed" | awk '{ state = $2 } NR == 1 || state == "running" { own = $0 } END { print own }')
  rc_sw_id=${own%% *}
  case ${own#* } in
    '') rc_sw_state=missing ;;
    'running '*'(health: '*) rc_sw_state=starting ;;
    'running '*'(unhealthy)'* | 'restarting '* | 'paused '*) rc_sw_state=failing ;;
    'running '*) rc_sw_state=ready ;;
    *) rc_sw_state=stopped ;;
  esac
}

rc_sw_own_start() { rc_ct_ask "$rc_sw_id" '{{.State.StartedAt}}' 2>/dev/null; }

# The engine finishes a stop even if its client is gone, and the container looks healthy until it exits. So the one
# that a step was about to stop is trusted only after a whole grace period without a step.
rc_sw_may_be_stopping() {
  local free_since="$1" grace
  [ -s "$rc_sw_record/stopping" ] || return 1
  [ "$(cat -- "$rc_sw_record/stopping")" = "$(rc_sw_own_start)" ] || return 1
  grace=$(rc_sw_grace_seconds "$rc_sw_id")
  [ "$(date +%s)" -le $((free_since + grace + 3)) ]
}

# Removes the redirect, and the temporary container after its last answer. Only `rc_sw_finish` and the removal of a
# service may call this.
rc_sw_discard() {
  local units=/etc/systemd/system grace left
  [ -d "$rc_sw_record" ] || return 0
  rc_sw_end_redirect || return 1
  rc_sw_return_callers || return 1
  grace=$(rc_sw_grace_seconds "$rc_sw_name")
  rc_sw_drain "$rc_sw_name" "$grace" $(rc_ct port "$rc_sw_name" 2>/dev/null | sed 's/.*://')
  timeout "$((grace + 30))" docker stop "$rc_sw_name" >/dev/null 2>&1
  rc_ct rm -f -v "$rc_sw_name" >/dev/null 2>&1
  left=$(rc_ct ps -aq --filter "name=^/?$rc_sw_name\$" 2>/dev/null) || return 1
  [ -z "$left" ] || return 1
  rc_sw_release_callers || return 1
  rm -f -- "$units/$rc_sw_tag.service" "$units/multi-user.target.wants/$rc_sw_tag.service"
  rm -rf -- "$rc_sw_record"
}

# Ends the switch, unless the temporary container serves and the service's own one cannot, or that one may be about
# to exit.
rc_sw_finish() {
  local free_since="$1"
  [ -d "$rc_sw_record" ] || return 0
  rc_sw_repair_rules
  rc_sw_find_own || return 1
  if [ "$rc_sw_state" != ready ] && rc_sw_is_redirected; then return 1; fi
  if rc_sw_may_be_stopping "$free_since"; then return 1; fi
  rc_sw_discard
}

# Starts the service's own container. The pause between attempts doubles, up to about a minute.
rc_sw_start_own() {
  [ "$(date +%s)" -ge "$rc_sw_next_start" ] || return 1
  rc_sw_next_start=$(($(date +%s) + rc_sw_pause))
  [ "$rc_sw_pause" -ge 60 ] || rc_sw_pause=$((rc_sw_pause * 2))
  rc_sw_update_callers
  rc_ct start "$rc_sw_id" >/dev/null 2>&1
}

# Takes one step towards the end of a switch that nobody has continued since a given time.
rc_sw_recover() {
  local free_since="$1"
  [ -d "$rc_sw_record" ] || return 0
  rc_sw_find_own || return 1
  if [ "$rc_sw_state" = stopped ]; then
    rc_sw_start_own || return 1
  fi
  rc_sw_finish "$free_since"
}
