# shellcheck disable=SC2046 # The fields of containers contain no spaces.
rc_sw_refuse() {
  rc_fail config-refused "start_first $1"
}

rc_sw_check_node() {
  [ -d /run/systemd/system ] || rc_sw_refuse "needs systemd for its guard; remove the key" || return 1
  case $(rc_ct version -f '{{range .Server.Components}}{{.Name}} {{end}}' 2>/dev/null) in
    *Podman*) rc_sw_refuse "does not work with Podman, whose ports cannot be redirected; remove the key" || return 1 ;;
  esac
  rc_sw_iptables -S OUTPUT >/dev/null 2>&1 ||
    rc_sw_refuse "needs iptables with its nat table; declare the package iptables above the stack, or remove the key"
}

# SERVICE PORT: a redirect reaches a container only through the engine's proxy for its port.
rc_sw_check_proxy() {
  rc_sw_select "$rc_st_name" "$1"
  rc_sw_find_own && [ "$rc_sw_state" = ready ] || return 0
  cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' ' ' | grep -aq -- "[-]host-ip 127.0.0.1 -host-port $2 " ||
    rc_sw_refuse "needs docker-proxy on port $2; remove \"userland-proxy\": false from the engine's daemon.json, or remove the key"
}

# SERVICE IMAGE TARGET...: the temporary container would get an empty volume of its own wherever nothing is mounted.
rc_sw_check_volumes() {
  rc_sw_service=$1
  rc_sw_listed=$(rc_ct image inspect -f '{{range $path, $_ := .Config.Volumes}}{{println $path}}{{end}}' "$2" 2>/dev/null)
  shift 2
  rc_sw_listed=$(printf '%s\n' "$rc_sw_listed" | sed 's|\(.\)/$|\1|' | grep -vxF "$(printf '%s\n' '' "$@")" | grep . | head -n 1)
  [ -z "$rc_sw_listed" ] ||
    rc_sw_refuse "cannot share the anonymous volume $rc_sw_listed of the image of $rc_sw_service; mount a named volume or a tmpfs there, or remove the key"
}
