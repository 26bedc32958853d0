# Stores a baseline, and sets rc_baseline to the prefix of its files. What runs is listed only before the first request
# with this id, for which it sets rc_is_new_baseline.
rc_store_baseline() {
  local name="$1" id="$2" notes="$3" lists_addresses="$4" stored_id='' link
  rc_baseline=$rc_state/baseline-$name
  [ ! -e "$rc_baseline.notes" ] || read -r stored_id _ <"$rc_baseline.notes"
  rc_is_new_baseline=''
  if [ "$stored_id" != "$id" ]; then
    rc_is_new_baseline=yes
    {
      # systemd keeps a link for each active unit, so that listing them starts no process.
      for link in /run/systemd/units/invocation:*.service; do
        [ ! -L "$link" ] || [ -e "/run/systemd/transient/${link#*:}" ] || printf 'unit %s\n' "${link#*:}"
      done
      rc_describe_running_containers
      if "$lists_addresses"; then rc_list_fixed_addresses; fi
    } >"$rc_baseline.running" 3>&- 9>&-
    : >"$rc_baseline.steps"
  fi
  printf '%s %s\n' "$id" "$notes" >"$rc_baseline.notes"
}

# Notes when steps began or ended, because what is stopped at another time was stopped by someone else.
# The times have their own file, because the date of the list of what runs says when the visit began.
rc_note_steps() {
  local event="$1" boot=''
  { read -r boot </proc/sys/kernel/random/boot_id; } 2>/dev/null
  printf '%s %s %s\n' "$event" "$(date +%s.%N)" "$boot" >>"$rc_baseline.steps"
}

# Prints "address PROTOCOL ADDRESS:PORT UNIT" for the sockets that a service will open again after a restart. That leaves out ports that
# the kernel or a UDP client chose, link-local addresses, the ports of containers, and those that an SSH session forwards.
rc_list_fixed_addresses() {
  timeout 20 ss -Hlntup 2>/dev/null | awk -v range="$(cat /proc/sys/net/ipv4/ip_local_port_range)" '
    BEGIN { split(range, chosen) }
    { protocol = $1; address = $5; port = address; sub(/.*:/, "", port); port += 0 }
    protocol == "udp" ? port >= 512 || port == 68 : port >= chosen[1] && port <= chosen[2] && port >= 32768 { next }
    address ~ /^(\[fe80|169\.254)/ || /"(docker-proxy|dockerd|conmon|sshd-session|rpc\.statd)"/ { next }
    /"sshd"/ && address ~ /^(127\.|\[::1\])/ { next }
    match($0, /pid=[0-9]+/) {
      file = "/proc/" substr($0, RSTART + 4, RLENGTH - 4) "/cgroup"
      unit = ""
      while ((getline line <file) > 0)
        if (line ~ /\/system\.slice\// && match(line, /[^\/]+\.service/)) unit = substr(line, RSTART, RLENGTH)
      close(file)
      if (unit != "" && !seen[protocol, address]++) print "address", protocol, address, unit
    }'
}
