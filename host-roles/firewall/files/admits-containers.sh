# Fails if the rules have kept a container from a port on which this node listens. That includes published ports, which
# Docker serves to its own containers through a proxy, and which may appear long after the role was applied.
set +e
rules=$(nft -n list set inet firewall blocked_containers 2>/dev/null | tr -d '"' | grep -oE '[^ ]+ \. [0-9]+ \. [0-9]+' |
  while read -r interface _ protocol _ port; do
    case $protocol in 6) protocol=tcp ;; *) protocol=udp ;; esac
    # The bridge of a Compose network gets a new name whenever it is created.
    case $interface in br-*) interface='br-*' ;; esac
    if ss -Hln "--$protocol" "sport = :$port" | grep -qvE ' (127\.|\[::1\])'; then
      echo "{ port: $port, protocol: $protocol, interface: $interface }"
    fi
  done | sort -u | paste -sd , - | sed 's/},/}, /g')
[ -z "$rules" ] || {
  echo "The firewall has blocked containers of this node in the last two days. To let them through, add to the variables: { firewall_allow: [$rules] }"
  exit 1
}
