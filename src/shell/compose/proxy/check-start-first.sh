rc_sw_refuse() {
  local reason="$1"
  rc_fail config-refused "start_first $reason"
}

rc_sw_check_node() {
  if [ ! -d /run/systemd/system ]; then
    rc_sw_refuse "needs systemd for its guard; remove the key"
  elif rc_ct version -f '{{range .Server.Components}}{{.Name}} {{end}}' 2>/dev/null | grep -q Podman; then
    rc_sw_refuse "does not work with Podman, whose ports cannot be redirected; remove the key"
  elif ! rc_sw_iptables -S OUTPUT >/dev/null 2>&1; then
    rc_sw_refuse "needs iptables with its nat table; declare the package iptables above the stack, or remove the key"
  fi
}

# RULE...: tries a rule in a network namespace that ends with the command. The kernel may have the nat table, and lack
# the modules of the rule's matches or target.
rc_sw_try_rule() {
  local error
  unshare --net true 2>/dev/null || return 0
  error=$(unshare --net iptables -w 5 -t nat -I "$@" 2>&1) && return 0
  rc_sw_refuse "cannot add its iptables rule; install the kernel's modules for it, such as kernel-modules-extra, or remove the key
$(printf '%s\n' "$error" | rc_tail 500)"
}

rc_sw_check_redirect() {
  local service="$1"
  rc_sw_select "$rc_st_name" "$service"
  # shellcheck disable=SC2046 # The words of the rule contain no spaces.
  rc_sw_try_rule $(rc_sw_rule 1 2)
}

# A redirect reaches a container only through the engine's proxy for its port.
rc_sw_check_proxy() {
  local service="$1" port="$2"
  rc_sw_select "$rc_st_name" "$service"
  rc_sw_find_own || return 0
  [ "$rc_sw_state" = ready ] || return 0
  cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' ' ' | grep -aq -- "[-]host-ip 127.0.0.1 -host-port $port " ||
    rc_sw_refuse "needs docker-proxy on port $port; remove \"userland-proxy\": false from the engine's daemon.json, or remove the key"
}

# The callers of a service without published ports can be redirected only on a bridge with one range of IPv4 addresses.
rc_sw_check_networks() {
  local service="$1" unusable
  command -v nsenter >/dev/null || rc_sw_refuse "needs nsenter; declare the package util-linux above the stack, or remove the key" || return
  rc_sw_try_rule OUTPUT -p tcp --syn -d 192.0.2.1 -j DNAT --to-destination 192.0.2.2 || return
  rc_sw_select "$rc_st_name" "$service"
  rc_sw_find_own || return 0
  [ "$rc_sw_state" != missing ] || return 0
  unusable=$(rc_sw_list_networks | sed -n 's/^unusable //p' | head -n 1)
  [ -z "$unusable" ] ||
    rc_sw_refuse "cannot protect $service on the network $unusable, which has IPv6 or is no bridge; use another network, or remove the key"
}

# SERVICE IMAGE TARGET...: the temporary container would get an empty volume of its own wherever nothing is mounted.
rc_sw_check_volumes() {
  local service="$1" image="$2" volumes unmounted
  shift 2
  volumes=$(rc_ct image inspect -f '{{range $path, $_ := .Config.Volumes}}{{println $path}}{{end}}' "$image" 2>/dev/null)
  unmounted=$(printf '%s\n' "$volumes" | sed 's|\(.\)/$|\1|' | grep -vxF "$(printf '%s\n' '' "$@")" | grep . | head -n 1)
  [ -z "$unmounted" ] ||
    rc_sw_refuse "cannot share the anonymous volume $unmounted of the image of $service; mount a named volume or a tmpfs there, or remove the key"
}

# STACK SERVICE SETTLED RELOAD: runs the shell SETTLED and RELOAD for a proxy that runs. One that remembers addresses and
# cannot be reloaded would lose the site when its container gets another address.
rc_sw_check_reload() {
  local stack="$1" service="$2" settled="$3" reload="$4" output
  local problem="$1/$2 cannot be reloaded, and would keep calling an address that this change may give up"
  [ -n "$(rc_sw_list_running "$stack" "$service")" ] || return 0
  eval "$settled" ||
    rc_fail config-refused "$problem; its files were edited on the node or are not loaded yet, so apply its role first" || return
  output=$(eval "$reload" 2>&1) && return 0
  rc_fail config-refused "$problem; fix that first
$(printf '%s\n' "$output" | grep . | tail -n 3 | rc_tail 1500)"
}
