# Fails if the mesh would replace another tunnel, or take its port or network.
# The file beside a configuration marks it as the role's own.
set +e
[ ! -e "/etc/wireguard/$INTERFACE.address" ] || exit 0
is_name_taken() { [ -e "/etc/wireguard/$1.conf" ] || ip link show "$1" >/dev/null 2>&1; }
is_port_taken() { ss -Hlun "sport = :$1" 2>/dev/null | grep -q .; }
# When the interface is renamed, the old one has the port and the network until the role removes it.
has_mesh() { ls /etc/wireguard/*.address >/dev/null 2>&1; }

variables=''
if is_name_taken "$INTERFACE"; then
  for number in $(seq 99); do is_name_taken "wg$number" || break; done
  variables="wireguard_interface: wg$number"
fi
if ! has_mesh && is_port_taken "$PORT"; then
  for port in $(seq "$PORT" 65535); do is_port_taken "$port" || break; done
  variables="${variables:+$variables, }wireguard_port: $port"
fi
[ -z "$variables" ] || {
  echo "The mesh's interface or port is in use. To replace that tunnel, stop it and move its file out of /etc/wireguard." \
    "To keep it beside the mesh, add to the variables: { $variables }"
  exit 1
}
# The mesh would also hide a part of a larger network to which the node is attached.
route=$({ ip -4 route show root "$NETWORK"; ip -4 route show match "$NETWORK" proto kernel; } 2>/dev/null | head -n 1)
[ -z "$route" ] || has_mesh || {
  echo "The node already has a route that overlaps the mesh's network: ${route% }. Choose another network for wireguard_address"
  exit 1
}
