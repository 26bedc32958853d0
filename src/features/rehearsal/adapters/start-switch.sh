# The entry point of the switch. It holds the bridge that connects the machines, and has no other interface.
set -eu
mkdir -p /run/sshd
(umask 077 && printf '%s\n' "$HOST_KEY" >/run/host-key)
printf '%s\n' "$LOGIN_KEY" >/run/login.pub
# PAM looks up the client of each login, and would wait 15 seconds for a name server that cannot answer.
true >/etc/resolv.conf || true
ip link add br0 address 02:00:00:ff:ff:ff type bridge
ip link set br0 up
ip address add "$SWITCH_ADDRESS/32" dev br0
[ "$SOURCE_ADDRESS" = "$SWITCH_ADDRESS" ] || ip address add "$SOURCE_ADDRESS/32" dev br0
ip route add default dev br0 src "$SOURCE_ADDRESS"
exec sleep infinity
