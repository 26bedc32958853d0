# Other containers call a service by its name, which leads to whichever of its two containers they have looked up. So
# during a switch, each gets rules in its own network namespace that send all those addresses to the one that serves.
#
# The switch's record has these files if it has callers:
#   networks    NAME SUBNET RESERVED [RANGE], where RESERVED lists the addresses that its settings name, with commas
#   target      the container that serves: own, temporary or none, or "starting" for own while the temporary one starts
#   addresses   NETWORK ADDRESS, for each that the two containers have had
#   taken       those of them that other containers have now
#   reloads     shell that reloads the callers
#   rules-ID    the rules that are in a caller's namespace

rc_sw_has_callers() { [ -s "$rc_sw_record/networks" ]; }

rc_sw_target() { cat -- "$rc_sw_record/target" 2>/dev/null; }

# Sends the callers' new connections to this target.
rc_sw_send_callers() {
  local target="$1"
  rc_sw_has_callers || return 0
  echo "$target" >"$rc_sw_record/target.new" || return
  mv -f -- "$rc_sw_record/target.new" "$rc_sw_record/target" || return
  rc_sw_update_callers
}

# Brings the rules of all callers up to date with the containers that run now. A step and its guard take turns.
rc_sw_update_callers() {
  local wanted taken namespace status=0
  rc_sw_has_callers || return 0
  {
    flock 4
    wanted=$(rc_sw_wanted_rules) || return 1
    taken=$(printf '%s\n' "$wanted" | sed -n 's/^taken //p')
    wanted=$(printf '%s\n' "$wanted" | grep '^/')
    for namespace in $({ printf '%s\n' "$wanted" | cut -d ' ' -f 1; rc_sw_list_namespaces; } | sort -u); do
      rc_sw_set_rules "$namespace" "$(printf '%s\n' "$wanted" | sed -n "s|^$namespace ||p")" || status=1
    done
    # A proxy that remembers such an address would send the service's requests to the other container.
    if [ "$taken" != "$(cat -- "$rc_sw_record/taken" 2>/dev/null)" ]; then
      printf '%s\n' "$taken" >"$rc_sw_record/taken"
      rc_sw_reload_callers
    fi
  } 4<"$rc_sw_record/networks"
  return "$status"
}

rc_sw_list_namespaces() {
  cat -- "$rc_sw_record"/rules-* 2>/dev/null | grep '^/'
}

# Prints ROLE NAMESPACE NETWORK ADDRESS STARTED for each running container and network. ROLE is own, temporary or other.
rc_sw_list_endpoints() {
  local ids lines template='{{$c := .}}{{$l := .Config.Labels}}{{range $name, $network := .NetworkSettings.Networks}}{{if $network.IPAddress -}}
{{if eq $c.Name "/'"$rc_sw_name"'"}}temporary
{{- else if and (eq (index $l "com.docker.compose.project") "'"$rc_sw_stack"'") (eq (index $l "com.docker.compose.service") "'"$rc_sw_service"'")
  (eq (index $l "com.docker.compose.oneoff") "False")}}own{{else}}other{{end -}}
{{println "" $c.NetworkSettings.SandboxKey $name $network.IPAddress $c.State.StartedAt}}{{end}}{{end}}'
  ids=$(rc_ct ps -q 2>/dev/null) || return 1
  [ -n "$ids" ] || return 0
  # A container that is removed between the two calls must not hide the others.
  lines=$(rc_ct container inspect -f "$template" $ids 2>/dev/null) || [ -n "$lines" ] || return 1
  printf '%s\n' "$lines"
}

# Prints NAMESPACE FROM TO for each rule, and notes the addresses of the service's containers. An address that another
# container has taken gets the line "taken NETWORK ADDRESS" instead. The engine gives a container the lowest free address, and puts that into DNS before it
# can be asked for it, so that address has a rule too while a container is about to start.
rc_sw_wanted_rules() {
  local endpoints
  endpoints=$(rc_sw_list_endpoints) || return 1
  printf '%s\n' "$endpoints" | awk -v record="$rc_sw_record" -v target="$(rc_sw_target)" '
    function lowest_free(network,   part, number, address) {
      split(range[network], part, /[.\/]/)
      for (number = ((part[1] * 256 + part[2]) * 256 + part[3]) * 256 + part[4]; ; number++) {
        address = int(number / 16777216) "." int(number / 65536) % 256 "." int(number / 256) % 256 "." number % 256
        if (!((network, address) in reserved) && !(address in of_node) && !((network, address) in holder)) return address
      }
    }
    BEGIN {
      while ((getline <(record "/networks")) > 0) {
        subnet = $2; range[$1] = NF > 3 ? $4 : subnet
        sub(/\/.*/, "", subnet)
        for (count = split(subnet "," $3, named, ","); count > 0; count--) reserved[$1, named[count]]
      }
      # The engine may not report a gateway that it has chosen itself, but the node has that address.
      while ((getline <"/proc/net/fib_trie") > 0) if (/ host LOCAL/) of_node[leaf]; else if ($1 == "|--") leaf = $2
      while ((getline <(record "/addresses")) > 0) known[$1, $2]
      close(record "/addresses")
      getline stopping <(record "/stopping")
    }
    { role = $1; namespace = $2; network = $3; address = $4; started = $5 }
    !(network in range) { next }
    { holder[network, address] = role }
    role == "other" { callers[network] = callers[network] " " namespace; next }
    { addresses[role, network] = address; if (started != stopping) has_started[role] }
    !((network, address) in known) { known[network, address]; print network, address >>(record "/addresses") }
    END {
      serving = target == "starting" ? "own" : target
      coming = target == "starting" ? "temporary" : target == "temporary" ? "own" : ""
      if (coming != "" && !(coming in has_started)) for (network in range) known[network, lowest_free(network)]
      for (pair in known) {
        split(pair, key, SUBSEP); network = key[1]; from = key[2]; to = addresses[serving, network]
        if (holder[pair] == "other") { print "taken", network, from; continue }
        if (to == "" || to == from) continue
        for (count = split(callers[network], namespaces, " "); count > 0; count--) print namespaces[count], from, to
      }
    }' | sort
}

# Replaces the switch's rules in one namespace with these lines of FROM TO. Only the first packet of a connection is
# redirected, so that open ones stay where they are.
rc_sw_set_rules() {
  local namespace="$1" rules="$2" file="$rc_sw_record/rules-${1##*/}" chain jump
  [ "$(cat -- "$file" 2>/dev/null)" != "$namespace
$rules" ] || return 0
  # The namespace is noted first, so that no rule is forgotten.
  printf '%s\nunknown\n' "$namespace" >"$file" || return
  chain=ROLLCALL-$(printf %s "$rc_sw_tag" | sha256sum | cut -c1-12)
  jump="OUTPUT -p tcp --syn -j $chain"
  if nsenter --net="$namespace" iptables -w 5 -t nat -C $jump 2>/dev/null; then set -- "-D $jump"; else set --; fi
  if [ -n "$rules" ]; then
    set -- "$@" "-I $jump" "$(printf '%s\n' "$rules" | sed "s/\(.*\) \(.*\)/-A $chain -d \1 -j DNAT --to-destination \2/")"
  else
    set -- "$@" "-X $chain"
  fi
  if ! printf '%s\n' '*nat' ":$chain - [0:0]" "$@" COMMIT | nsenter --net="$namespace" iptables-restore -w 5 --noflush; then
    # The rules of a container that has stopped are gone with it.
    if nsenter --net="$namespace" true 2>/dev/null; then return 1; fi
    rules=''
  fi
  if [ -n "$rules" ]; then printf '%s\n' "$namespace" "$rules" >"$file"; else rm -f -- "$file"; fi
}

# Prints the local ports, in hexadecimal, of a container's sockets whose state matches, unless they are on loopback.
rc_sw_outer_ports() {
  local pid="$1" states="$2"
  cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null | awk -v states="^($states)\$" '
    { split($2, own, ":"); address = own[1]; port = own[2]; state = $4 }
    state ~ states && address !~ /^(0*FFFF0000)?......7F$|^0+01000000$/ { print port }'
}

# Succeeds if a connection to one of the container's ports is being opened, used or answered.
rc_sw_is_called() {
  local pid="$1" listening
  listening=$(rc_sw_outer_ports "$pid" 0A)
  [ -n "$listening" ] || return 1
  rc_sw_outer_ports "$pid" '01|03|08' | grep -qxF -- "$listening"
}

# A reload makes a proxy look the name up again, and close the connections that it keeps open.
rc_sw_reload_callers() {
  # shellcheck disable=SC1091 # The step has written this file.
  [ ! -s "$rc_sw_record/reloads" ] || . "$rc_sw_record/reloads"
  return 0
}

# STACK PENDING PATH...: succeeds if these files are as rollcall has deployed them, and the record PENDING of an unfinished
# change does not exist. A file that the stack has yet to ship may be missing. Before its takeover, the node's files count.
rc_sw_is_settled() {
  local stack="$1" pending="$2" path
  shift 2
  [ ! -f "$rc_state/$pending" ] || return 1
  [ -e "$rc_state/stack-$stack" ] || return 0
  for path; do
    if [ -e "$path" ]; then
      rc_st_is_as_shipped "$stack" "$path" || return 1
    elif grep -qsF -- " $path" "$rc_state/stack-$stack.shipped"; then
      return 1
    fi
  done
}

rc_sw_list_running() {
  local label=label=com.docker.compose stack="$1" service="$2"
  rc_ct ps -q --filter status=running --filter "$label.project=$stack" --filter "$label.service=$service" --filter "$label.oneoff=False"
}

# STACK SERVICE WORD...
rc_sw_reload() {
  local stack="$1" service="$2" id status=0
  shift 2
  for id in $(rc_sw_list_running "$stack" "$service"); do
    rc_sw_keep_connections "$(rc_ct_ask "$id" '{{.State.Pid}}')"
    rc_ct exec "$id" "$@" || status=1
  done
  return "$status"
}

# STACK SERVICE WORD...: the words may be those of a version that has not reached the proxy, so the kept ones overrule them.
rc_sw_validate() {
  local stack="$1" service="$2" kept
  rc_sw_reload "$@" && return 0
  kept=$(rc_st_read_validation "$stack" "$service") || return 1
  eval "set -- $kept"
  rc_sw_reload "$stack" "$service" "$@" >/dev/null 2>&1
}

# Caddy reloads by opening its ports again, and Linux resets the connections that still wait at the old sockets. Since
# 5.14, it can pass them to the new ones. The node's own network settings are left alone.
rc_sw_keep_connections() {
  local pid="$1"
  [ "$(readlink "/proc/$pid/ns/net")" != "$(readlink /proc/self/ns/net)" ] || return 0
  nsenter --net="/proc/$pid/ns/net" sh -c 'echo 1 >/proc/sys/net/ipv4/tcp_migrate_req' 2>/dev/null || :
}

# Sends the callers back to the service's own container.
rc_sw_return_callers() {
  local earlier
  earlier=$(rc_sw_target)
  rc_sw_send_callers own || return
  [ "$earlier" != temporary ] || rc_sw_reload_callers
}

# Removes the rules, once the callers have forgotten the addresses that are gone. Traefik applies a change within two seconds.
rc_sw_release_callers() {
  rc_sw_has_callers || return 0
  rc_sw_reload_callers
  if rc_ct_ask "$rc_sw_id" '{{json .Config.Labels}}' 2>/dev/null | grep -qi '"traefik\.'; then sleep 3; else sleep 1; fi
  rc_sw_send_callers none
}
