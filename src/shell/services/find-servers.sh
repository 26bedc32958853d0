# Recognizes a server by the name of its process. `rc_select_program` sets rc_server_name and the other columns of its
# row. rc_server_command is empty unless new workers prove its reload.

# PID: selects the server that this process runs, and fails if it runs none. BusyBox's httpd is not Apache.
# shellcheck disable=SC3013 # Every shell of a supported system has -ef.
rc_select_server() {
  local pid="$1"
  { read -r rc_server_program <"/proc/$pid/comm"; } 2>/dev/null || return 1
  rc_select_program "$rc_server_program" || return 1
  ! [ "/proc/$pid/exe" -ef "/proc/$pid/root/bin/busybox" ]
}

# PID: prints one line for each child of this process that runs the selected server's program.
rc_list_workers() {
  local pid="$1"
  grep -lsx "PPid:[[:space:]]*$pid" /proc/[0-9]*/status | xargs -r grep -lsx "Name:[[:space:]]*$rc_server_program"
}

# KEY PID: prints "server KEY NAME HAS_WORKERS IS_PROXY" for the selected server.
rc_print_server() {
  local key="$1" pid="$2" has_workers=no is_proxy=yes
  [ -z "$(set +f; rc_list_workers "$pid")" ] || has_workers=yes
  if [ -n "$rc_server_library" ]; then
    grep -qsF -- "$rc_server_library" "/proc/$pid/maps"
    [ $? != 1 ] || is_proxy=no
  fi
  echo "server $key $rc_server_name $has_workers $is_proxy"
}

# Prints "CONTAINER PID" for each process in a container that has a server's name, and is no worker of another. The
# container's id is in the name of its control group.
rc_list_container_servers() {
  grep -lsxE "$rc_server_programs" /proc/[0-9]*/comm | sed 's/comm$/status/p; s/status$/cgroup/' |
    xargs -r grep -sHE '^(PPid|[0-9]+):' | awk '
      { split($1, path, "/"); pid = path[3] }
      /status:PPid:/ { parent[pid] = $2; next }
      { for (at = split($0, words, /[^0-9a-f]/); at > 0; at--) if (length(words[at]) == 64) { id[pid] = substr(words[at], 1, 12); break } }
      END { for (pid in id) if (!(parent[pid] in id)) print id[pid], pid }'
}
