# OWNERS has a line `KEY PART GROUP` for each unit or container, where GROUP is the unit's name or the container's id.
# Everything comes from /proc, because ss may be missing, and does not see into containers. It prints:
#   read KEY PART           it has a process whose sockets can be read
#   now KEY PART ADDRESS    one of its processes listens on 80/tcp, 127.0.0.1:53/udp or /run/app.sock
#   open KEY PART ADDRESS   any process in the network of this container listens there
rc_list_listeners() {
  local owners="$1" processes paths='' pid
  [ -n "$owners" ] || return 0
  processes=$(rc_list_owned_processes "$owners")
  [ -n "$processes" ] || return 0
  while read -r pid _; do paths="$paths /proc/$pid/ns/net /proc/$pid/fd"; done <<RC_ALL
$processes
RC_ALL

  # shellcheck disable=SC2012,SC2086 # These names have no spaces, and BusyBox's find cannot print a link's target.
  { printf '%s\n' "$processes" -; ls -ln $paths 2>/dev/null; } | awk '
    function decimal(hex,  at, sum) {
      for (at = 1; at <= length(hex); at++) sum = sum * 16 + index("0123456789ABCDEF", substr(hex, at, 1)) - 1
      return sum
    }
    function print_once(line) { if (!printed[line]++) print line }
    function identify(inode) { if (inode in is_unidentified) { delete is_unidentified[inode]; unidentified-- } }
    function report(network, inode, address,  count, holders, at, owner) {
      count = split(holders_of[inode], holders, "\n")
      for (at = 2; at <= count; at++) print_once("now " holders[at] " " address)
      if (address ~ /^[0-9]+\/tcp$/)
        for (owner in network_of) if (owner ~ /^compose:/ && network_of[owner] == network) print_once("open " owner " " address)
    }
    function count_sockets(network, table,  file, line, field) {
      file = "/proc/" member_of[network] "/net/" table
      while ((getline line <file) > 0) {
        split(tolower(line), field, /[: ]+/)
        in_use[network, field[1]] = field[3]
      }
      close(file)
    }
    # The kernel lists the listening TCP sockets first. Each read at the end of that list searches the connections of the
    # whole machine, so this stops at the last socket, and reads no table that cannot add anything. Docker has its resolver on
    # 127.0.0.11, for both UDP and TCP.
    function read_ports(network, table,  file, protocol, left, line, field, local_end) {
      if (!unidentified && !(network in has_container)) return
      file = "/proc/" member_of[network] "/net/" table
      protocol = substr(table, 1, 3)
      left = protocol == "tcp" && ((network, table) in in_use) ? in_use[network, table] + 0 : -1
      if (left == 0 || (left == 1 && table == "tcp" && (network in has_resolver))) return
      getline line <file
      while (left-- != 0 && (getline line <file) > 0) {
        split(line, field, " ")
        identify(field[10])
        if (protocol == "tcp" && field[4] != "0A") break
        if (field[2] ~ /^0B00007F:/) { has_resolver[network]; continue }
        if (protocol == "udp" && field[4] != "07") continue
        split(field[2], local_end, ":")
        report(network, field[10], (local_end[1] ~ /^(0+FFFF0000)?......7F$|^0+01000000$/ ? "127.0.0.1:" : "") decimal(local_end[2]) "/" protocol)
      }
      close(file)
    }
    function read_paths(network,  file, line, field) {
      file = "/proc/" member_of[network] "/net/unix"
      while ((getline line <file) > 0) {
        split(line, field, " ")
        identify(field[7])
        if (field[4] == "00010000" && field[8] ~ /^\//) report(network, field[7], field[8])
      }
      close(file)
    }

    $0 == "-" { has_owners = 1; next }
    !has_owners { owner_of[$1] = $2 " " $3; next }
    match($0, /\/proc\/[0-9]+\//) { pid = substr($0, RSTART + 6, RLENGTH - 7) }
    $NF ~ /^net:/ { member_of[$NF] = pid; network_of[owner_of[pid]] = $NF }
    $NF ~ /^net:/ && owner_of[pid] ~ /^compose:/ { has_container[$NF] }
    $NF ~ /^socket:/ {
      inode = $NF
      gsub(/[^0-9]/, "", inode)
      if (!(inode in holders_of)) { is_unidentified[inode]; unidentified++ }
      holders_of[inode] = holders_of[inode] "\n" owner_of[pid]
    }
    END {
      for (owner in network_of) print "read", owner
      for (network in member_of) {
        count_sockets(network, "sockstat"); count_sockets(network, "sockstat6")
        read_paths(network)
        read_ports(network, "udp"); read_ports(network, "udp6"); read_ports(network, "tcp"); read_ports(network, "tcp6")
      }
    }' 2>/dev/null
}

# Prints `PID KEY PART` for each process whose control group has the name of an owner. Podman's conmon has the published
# ports of a container, as docker-proxy has.
rc_list_owned_processes() {
  local owners="$1"
  { printf '%s\n' "$owners" -; grep -sH '' /proc/[0-9]*/cgroup; } | awk '
    $0 == "-" { has_owners = 1; next }
    !has_owners { if (NF == 3) owner_of[$3] = $1 " " $2; next }
    {
      count = split($0, names, "/")
      pid = names[3]
      for (at = count; at > 4 && !(pid in seen); at--) {
        name = names[at]
        if (name !~ /conmon/ && match(name, /[0-9a-f]+(\.scope)?$/) && RLENGTH >= 64) name = substr(name, RSTART, 12)
        if (name in owner_of) { seen[pid]; print pid, owner_of[name] }
      }
    }'
}
