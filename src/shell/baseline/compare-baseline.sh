# Reports what a baseline lists and is gone now. The key names the baseline. Without containers, addresses and losses, it starts no process.

# UNIT...: prints those that were meant to stay. A unit that keeps restarting may have done so before.
rc_list_stopped_units() {
  printf '%s\n' "$@" | rc_describe_units '
    if (is_looping || unit["ActiveState"] !~ /^(inactive|failed)$/ || unit["TriggeredBy"] ~ /\.(timer|path)/) next
    if (unit["Type"] == "oneshot" && unit["RemainAfterExit"] != "yes" || unit["Id"] ~ /^(systemd-|cloud-|rollcall-|user[@-])|getty|wait-online/) next
    is_on_demand = unit["TriggeredBy"] != "" || unit["Type"] == "dbus" || (unit["UnitFileState"] == "static" && unit["FragmentPath"] !~ /^\/etc\//)
    if (unit["ActiveState"] == "failed" || !is_on_demand) print unit["Id"]'
}

# Succeeds unless the container, given as ENGINE/NAME, may have finished its work.
rc_was_container_stopped() {
  local engine="${1%/*}" name="${1#*/}" policy="$2"
  rc_engine_is_up "$engine" || return 0
  case $(timeout 20 "$engine" container inspect -f '{{.State.Status}} {{.State.ExitCode}}' "$name" </dev/null) in
    running* | restarting*) return 1 ;;
    *' 137' | *' 143') return 0 ;;
  esac
  case $policy in always | unless-stopped) return 0 ;; esac
  [ -z "$(find "/run/$engine.pid" -newer "$rc_baseline.running")" ] || return 0
  [ "$engine" = docker ] && rc_was_container_signaled "$name"
}

# A container that shuts down cleanly or is removed looks like a finished job, except in Docker's recent events.
rc_was_container_signaled() {
  local name="$1"
  timeout 20 docker events --since "$(stat -c %.9Y "$rc_baseline.running")" --until 0s --filter event=kill \
    --format '{{.Actor.Attributes.name}}' </dev/null | grep -qxF -- "$name"
}

# Succeeds if its input is a time of this boot, after the visit's first steps, at which none ran. A step's job may begin a second after its end.
rc_is_between_steps() {
  awk -v boot="$(cat /proc/sys/kernel/random/boot_id)" '
    BEGIN { is_in_step = 1 }
    FILENAME !~ /steps$/ { time = $1 + 0; next }
    $1 == "began" && $3 != boot { time = 0 }
    $1 == "began" && $2 <= time { is_in_step = 1 }
    $1 == "ended" && $2 + 1 < time { is_in_step = 0 }
    END { exit !time || is_in_step }' - "$rc_baseline.steps" 2>/dev/null
}

# Prints when systemd began to stop the unit, unless it has tried to start it since.
rc_print_unit_stop() {
  local unit="$1" stopping=de5b426a63be47a7b6ac3eaac82e2f6f
  timeout 10 journalctl --sync
  # The other ids mean "starting", "started" and "failed to start".
  timeout 20 journalctl -q -b --no-pager -o export -n 1 "UNIT=$unit" MESSAGE_ID=$stopping \
    MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5 MESSAGE_ID=39f53479d3a045ac8e11786248231fbf MESSAGE_ID=be02cf6855d2428ba40df7e9d022f03d |
    awk -F = -v stopping=$stopping '{ entry[$1] = $2 }
      END { if (entry["MESSAGE_ID"] == stopping) printf "%.3f\n", entry["__REALTIME_TIMESTAMP"] / 1000000 }'
} 2>/dev/null </dev/null

# Prints when Docker was asked to stop the container, and its Compose service. Docker keeps few events, but a container
# that is to be restarted in any case ends only on request.
rc_print_container_stop() {
  local name="${1#docker/}" finished service
  [ "$name" != "$1" ] && rc_engine_is_up docker || return 0
  timeout 20 docker events --since 1 --until "$(date +%s.%N)" --filter type=container --filter event=stop --filter event=start \
    --format '{{.Actor.Attributes.name}} {{.Action}} {{.TimeNano}} {{index .Actor.Attributes "com.docker.compose.service"}}' |
    awk -v name="$name" '$1 == name { last = $2 == "stop" ? sprintf("%.3f %s", $3 / 1000000000, $4) : "0" }
      END { if (last == "") exit 1; print last }' && return 0
  timeout 20 docker container inspect -f '{{if and (eq .State.Status "exited") (not .State.Error)
    (eq .HostConfig.RestartPolicy.Name "always" "unless-stopped")}}{{.State.FinishedAt}} {{index .Config.Labels "com.docker.compose.service"}}{{end}}' "$name" |
    { read -r finished service && [ -n "$finished" ] && echo "$(date -d "$finished" +%s.%N) $service"; }
} 2>/dev/null </dev/null

# Prints "PROTOCOL ADDRESS:PORT UNIT assigned|gone" for each address that nothing listens on. A wildcard serves every address.
rc_list_closed_addresses() {
  local sockets
  sockets=$(timeout 20 ss -Hlntu) || return 0
  { printf '%s\n' "$sockets"; ip -o address show; cat "$rc_baseline.running"; } | awk '
    $1 == "tcp" || $1 == "udp" { protocol = $1; address = $5; listens[protocol, address] }
    $3 ~ /^inet6?$/ { host = $4; sub(/\/.*/, "", host); assigned[host]; assigned["[" host "]"] }
    $1 == "address" {
      protocol = $2; address = $3; unit = $4
      port = address; sub(/.*:/, "", port)
      host = address; sub(/(%[^:]*)?:[0-9]+$/, "", host)
      wildcard = host ~ /^\[/ ? "[::]" : "0.0.0.0"
      if ((protocol, address) in listens || (protocol, "*:" port) in listens || (protocol, wildcard ":" port) in listens) next
      print protocol, address, unit, (host in assigned || host == wildcard || host ~ /^(\*|127\.)/) ? "assigned" : "gone"
    }'
}

rc_report_losses() {
  local key="$1" ended_units='' running_now='' has_addresses=false kind name policy project stop stopped_units line
  while read -r kind name policy project; do
    case $kind in
      unit) [ -L "/run/systemd/units/invocation:$name" ] || ended_units="$ended_units $name" ;;
      address) has_addresses=true ;;
      container)
        [ -n "$running_now" ] || running_now=" $(rc_describe_running_containers </dev/null)"
        case $running_now in *" $name "*) continue ;; esac
        stop=$(rc_print_container_stop "$name")
        if echo "$stop" | rc_is_between_steps; then
          rc_answer "$key" "halted compose:$project ${stop#* }"
        elif rc_was_container_stopped "$name" "$policy"; then
          rc_answer "$key" "stopped $name $project"
        fi
        ;;
    esac
  done <"$rc_baseline.running"
  if [ -n "$ended_units" ]; then
    stopped_units=" $(rc_list_stopped_units $ended_units | tr '\n' ' ')"
    for name in $ended_units; do
      if rc_print_unit_stop "$name" | rc_is_between_steps; then
        rc_answer "$key" "halted $name"
      else
        case $stopped_units in *" $name "*) rc_answer "$key" "stopped $name -" ;; esac
      fi
    done
  fi
  if "$has_addresses"; then
    rc_list_closed_addresses | while read -r line; do rc_answer "$key" "closed $line"; done
  fi
}

rc_baseline=$rc_state/baseline-$1
[ ! -f "$rc_baseline.running" ] || rc_report_losses "$1"
