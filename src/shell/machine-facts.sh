# shellcheck shell=sh disable=SC1091
# Prints one fact per line as NAME=VALUE. The value is empty if it cannot be determined.
[ ! -r /etc/os-release ] || . /etc/os-release
case " $ID $ID_LIKE " in
  *' debian '* | *' ubuntu '*) family=debian ;;
  *' rhel '* | *' fedora '*) family=redhat ;;
  *' suse '*) family=suse ;;
  *) family=$ID ;;
esac
address() {
  device=$(ip "$1" route show default | sed -n '1s/.* dev \([^ ]*\).*/\1/p')
  ip -o "$1" address show ${device:+dev "$device"} scope global | grep -v temporary | sed -n '1s/.* inet6\{0,1\} \([^/ ]*\).*/\1/p'
}
exec 2>/dev/null
host=$(uname -n)
ipv4=$(address -4)
printf '%s\n' "os_family=$family" "distribution=$ID" "release=$VERSION_ID" "codename=$VERSION_CODENAME" \
  "architecture=$(uname -m)" "cpus=$(getconf _NPROCESSORS_ONLN || nproc)" \
  "memory_mb=$(awk '/^MemTotal:/ { print int($2 / 1024) }' /proc/meminfo)" \
  "ipv4=${ipv4:-$(hostname -I | tr ' ' '\n' | grep -m 1 '\.')}" "ipv6=$(address -6)" "hostname=${host%%.*}" \
  "fqdn=$(timeout 2 hostname -f || echo "$host")" end
