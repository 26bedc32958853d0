# NAME...: prints "network NAME INTERNAL IPV6 SUBNET..." for those that exist. The engine also takes a name for the start
# of an id, so the answer has the real one. It follows `rc_st_read`.
rc_st_print_networks() {
  [ "$rc_st_engine" = running ] || return 0
  rc_ct network inspect -f 'network {{.Name}} {{.Internal}} {{.EnableIPv6}}{{range .IPAM.Config}} {{.Subnet}}{{end}}' "$@" 2>/dev/null || :
}

# NAME OPTION...: creates a network unless it exists.
rc_st_ensure_network() {
  local name="$1" names error
  shift
  names=$(rc_ct network ls --format '{{.Name}}') || rc_fail no-compose "the container engine stopped answering" || return
  if printf '%s\n' "$names" | grep -qxF -- "$name"; then return 0; fi
  error=$(rc_ct network create "$@" -- "$name" 2>&1) ||
    rc_fail container-failed "the network $name could not be created: ${error#Error response from daemon: }"
}
