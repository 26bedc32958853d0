# A health check runs inside the container, and passes for a program that nothing outside can reach.

# IS_RELEASE PUBLISHED:TARGET...: waits until the temporary container can take the requests. A sandboxed runtime does
# not show its sockets.
rc_sw_await_listener() {
  local is_release="$1" answer pid deadline missing
  shift
  answer=$(rc_ct_ask "$rc_sw_name" '{{.State.Pid}} {{.HostConfig.Runtime}}' 2>/dev/null)
  case ${answer#* } in runc | crun) ;; *) return 0 ;; esac
  pid=${answer%% *}
  deadline=$(($(date +%s) + rc_st_grace))
  while :; do
    missing=$(rc_sw_missing_port "$pid" "$is_release" "$@")
    [ -n "$missing" ] || return 0
    [ "$(date +%s)" -lt "$deadline" ] || break
    sleep 0.2
  done
  rc_fail container-failed "$rc_sw_service is healthy, but its port $missing cannot be reached from outside its container; let it listen there on 0.0.0.0${1:+, or stop publishing that port}"
}

# PID IS_RELEASE PUBLISHED:TARGET...: prints a port if none is open, or if a release loses it. Others may be for debugging.
rc_sw_missing_port() {
  local pid="$1" is_release="$2" missing="${3#*:}" pair
  shift 2
  if [ $# = 0 ] && [ -z "$(rc_sw_outer_ports "$pid" 0A)" ]; then missing=$(rc_sw_first_own_port); fi
  for pair; do
    if rc_sw_is_open "$pid" "${pair#*:}"; then
      missing=''
    elif [ "$is_release" = yes ] && rc_sw_is_lost "$pid" "${pair%:*}" "${pair#*:}"; then
      missing=${pair#*:}
      break
    fi
  done
  echo "$missing"
}

# Without published ports, only the old container shows that the service should listen.
rc_sw_first_own_port() {
  local port
  port=$(rc_sw_outer_ports "$(rc_ct_ask "$rc_sw_id" '{{.State.Pid}}' 2>/dev/null)" 0A | head -n 1)
  [ -z "$port" ] || echo $((0x$port))
}

# Succeeds if the old container serves this port, and it has either moved to the loopback address or is in use.
rc_sw_is_lost() {
  local new_pid="$1" published="$2" target="$3" old_pid old_target
  if ! rc_sw_listeners "$new_pid" "$target" >/dev/null; then
    rc_sw_is_in_use "$published" || return 1
  fi
  old_pid=$(rc_ct_ask "$rc_sw_id" '{{.State.Pid}}' 2>/dev/null)
  old_target=$(rc_ct port "$rc_sw_id" 2>/dev/null | sed -n "s|/tcp -> 127.0.0.1:$published\$||p")
  [ -n "$old_pid" ] || return 1
  [ -n "$old_target" ] || return 1
  rc_sw_is_open "$old_pid" "$old_target"
}

# The kernel lists a connection for a minute after its end.
rc_sw_is_in_use() {
  local port="$1"
  grep -E " (0100007F|7F000001):$(printf %04X "$port") " /proc/net/tcp | grep -qv ' 0A '
}

# Succeeds if the port of this process's namespace listens on another address than loopback.
rc_sw_is_open() {
  local pid="$1" port="$2"
  rc_sw_listeners "$pid" "$port" | grep -qvE '^ *[0-9]+: ([0-9A-F]*(0100007F|7F000001)|0{24}01000000|0{31}1):'
}

rc_sw_listeners() {
  local pid="$1" port="$2"
  cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null |
    grep -E "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") [^ ]+ 0A "
}
