# shellcheck disable=SC2046 # The fields of containers contain no spaces.
# A health check runs inside the container, and passes for a program that nothing outside can reach.

# PUBLISHED:TARGET...: waits until the temporary container can take the requests. A sandboxed runtime does not show its sockets.
rc_sw_await_listener() {
  rc_sw_listed=$(rc_ct_ask "$rc_sw_name" '{{.State.Pid}} {{.HostConfig.Runtime}}' 2>/dev/null)
  case ${rc_sw_listed#* } in runc | crun) ;; *) return 0 ;; esac
  rc_sw_pid=${rc_sw_listed%% *} rc_sw_end=$(($(date +%s) + rc_st_grace))
  while rc_sw_find_missing_port "$@"; do
    [ "$(date +%s)" -lt "$rc_sw_end" ] ||
      rc_fail container-failed "$rc_sw_service is healthy, but its port $rc_sw_missing cannot be reached from outside its container; let it listen there on 0.0.0.0, or stop publishing that port" || return 1
    sleep 0.2
  done
}

# PUBLISHED:TARGET...: sets rc_sw_missing if no port is open, or if a release loses one. Others may be for debugging.
rc_sw_find_missing_port() {
  rc_sw_missing=${1#*:}
  for rc_sw_pair; do
    if rc_sw_is_open "$rc_sw_pid" "${rc_sw_pair#*:}"; then
      rc_sw_missing=''
    elif [ "$rc_sw_is_release" = yes ] && rc_sw_is_lost "${rc_sw_pair%:*}" "${rc_sw_pair#*:}"; then
      rc_sw_missing=${rc_sw_pair#*:}
      break
    fi
  done
  [ -n "$rc_sw_missing" ]
}

# PUBLISHED TARGET: the old container serves this port, and it has either moved to the loopback address or is in use.
# The kernel lists a connection for a minute after its end.
rc_sw_is_lost() {
  rc_sw_listeners "$rc_sw_pid" "$2" >/dev/null ||
    grep -E " (0100007F|7F000001):$(printf %04X "$1") " /proc/net/tcp | grep -qv ' 0A ' || return 1
  set -- $(rc_ct_ask "$rc_sw_id" '{{.State.Pid}}' 2>/dev/null) $(rc_ct port "$rc_sw_id" 2>/dev/null | sed -n "s|/tcp -> 127.0.0.1:$1\$||p")
  [ $# = 2 ] && rc_sw_is_open "$@"
}

# PID PORT
rc_sw_is_open() {
  rc_sw_listeners "$@" | grep -qvE '^ *[0-9]+: ([0-9A-F]*(0100007F|7F000001)|0{24}01000000|0{31}1):'
}

# PID PORT
rc_sw_listeners() {
  cat "/proc/$1/net/tcp" "/proc/$1/net/tcp6" 2>/dev/null | grep -E "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$2") [^ ]+ 0A "
}
