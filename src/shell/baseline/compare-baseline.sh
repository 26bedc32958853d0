# Reports what a baseline lists and is gone now. The key names the baseline. Without containers, addresses and losses, it starts no process.

# UNIT...: prints those that were meant to stay. A unit that keeps restarting may have done so before.
rc_list_stopped_units() {
  printf '%s\n' "$@" | rc_describe_units '
    if (is_looping || unit["ActiveState"] !~ /^(inactive|failed)$/ || unit["TriggeredBy"] ~ /\.(timer|path)/) next
    if (unit["Type"] == "oneshot" && unit["RemainAfterExit"] != "yes" || unit["Id"] ~ /^(systemd-|cloud-|rollcall-|user[@-])|getty|wait-online/) next
    is_on_demand = unit["TriggeredBy"] != "" || unit["Type"] == "dbus" || (unit["UnitFileState"] == "static" && unit["FragmentPath"] !~ /^\/etc\//)
    if (unit["ActiveState"] == "failed" || !is_on_demand) print unit["Id"]'
}

# CONTAINER POLICY: succeeds unless the container may have finished its work.
rc_was_container_stopped() {
  rc_engine_is_up "${1%/*}" || return 0
  case $(timeout 20 "${1%/*}" container inspect -f '{{.State.Status}} {{.State.ExitCode}}' "${1#*/}" </dev/null) in
    running* | restarting*) return 1 ;;
    *' 137' | *' 143') return 0 ;;
  esac
  [ "$2" = always ] || [ "$2" = unless-stopped ] || [ -n "$(find "/run/${1%/*}.pid" -newer "$rc_baseline.running")" ] ||
    rc_was_container_signaled "$1"
}

# CONTAINER: one that shuts down cleanly or is removed looks like a finished job, except in Docker's recent events.
rc_was_container_signaled() {
  [ "${1%/*}" = docker ] || return 1
  timeout 20 docker events --since "$(stat -c %.9Y "$rc_baseline.running")" --until 0s --filter event=kill \
    --format '{{.Actor.Attributes.name}}' </dev/null | grep -qxF -- "${1#*/}"
}

# Prints "PROTOCOL ADDRESS:PORT UNIT assigned|gone" for each address that nothing listens on. A wildcard serves every address.
rc_list_closed_addresses() {
  rc_sockets=$(timeout 20 ss -Hlntu) || return 0
  { printf '%s\n' "$rc_sockets"; ip -o address show; cat "$rc_baseline.running"; } | awk '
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

rc_baseline=$rc_state/baseline-$1 rc_ended_units='' rc_running_now='' rc_has_addresses=false
[ -f "$rc_baseline.running" ] || return 0
while read -r rc_kind rc_name rc_policy rc_project; do
  case $rc_kind in
    unit) [ -L "/run/systemd/units/invocation:$rc_name" ] || rc_ended_units="$rc_ended_units $rc_name" ;;
    address) rc_has_addresses=true ;;
    container)
      [ -n "$rc_running_now" ] || rc_running_now=" $(rc_describe_running_containers </dev/null)"
      case $rc_running_now in *" $rc_name "*) continue ;; esac
      if rc_was_container_stopped "$rc_name" "$rc_policy"; then rc_answer "$1" "stopped $rc_name $rc_project"; fi
      ;;
  esac
done <"$rc_baseline.running"
if [ -n "$rc_ended_units" ]; then
  for rc_name in $(rc_list_stopped_units $rc_ended_units); do rc_answer "$1" "stopped $rc_name -"; done
fi
if "$rc_has_addresses"; then
  rc_list_closed_addresses | while read -r rc_line; do rc_answer "$1" "closed $rc_line"; done
fi
