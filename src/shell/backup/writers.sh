# `stopped` lists the writers that have been stopped, and `held` keeps services from starting.

# Stops the stack and every other writer. The containers of others lose their restart policy, so that no boot starts them.
stop_writers() { list_mounts && stop_listed_writers; }

stop_listed_writers() {
  local id pid project unit containers='' others='' policy
  [ -z "$stack" ] || containers=$(timeout 60 docker ps -q --no-trunc --filter "label=com.docker.compose.project=$stack")
  for id in $containers; do echo "own $id" >>"$own/stopped"; done
  list_writers | cut -d ' ' -f 1-3 | sort -u >"$work/writers"
  while read -r id pid project; do
    [ "$project" != "$stack" ] && ! grep -qs " $id" "$own/stopped" || continue
    policy=$(timeout 60 docker container inspect -f '{{.HostConfig.RestartPolicy.Name}}{{with .HostConfig.RestartPolicy.MaximumRetryCount}}:{{.}}{{end}}' "$id")
    echo "other $id $pid ${policy:-no}" >>"$own/stopped"
  done <"$work/writers"
  for unit in $(values_of writer "$own/declared"); do note_active_units "$unit"; done
  [ ! -f "$own/stopped" ] || flush "$own/stopped" "$own"
  for id in $(values_of other "$own/stopped" | cut -d ' ' -f 1); do
    timeout 60 docker update --restart no "$id" >/dev/null 2>&1 && others="$others $id"
  done

  # shellcheck disable=SC2086 # One word for each container.
  [ "$(echo "$containers" | wc -w)" -lt 2 ] || stop_in_order $containers
  # shellcheck disable=SC2086 # One word for each container.
  [ -z "$containers$others" ] || stop_containers $containers $others || fail "its containers do not stop" || return

  hold_services || return
  for unit in $(values_of unit "$own/stopped" | cut -d ' ' -f 1) $(values_of writer "$own/declared"); do
    systemctl stop -- "$unit" 2>/dev/null || ! systemctl -q is-active -- "$unit" || fail "$unit does not stop" || return
  done

  # An upload in progress must not keep a failed release down. The swap keeps what it writes.
  is_closed || need_no_other_writer
}

# Lists a writer for the next start, with the units that systemd stops with it. The sockets and timers that would start any
# of them come first, which is also the order in which they can start.
note_active_units() {
  local writer="$1" units triggers unit
  units="$writer $(rc_follow_units "$rc_dependent_units" "$writer" systemctl)"
  triggers=$(for unit in $units; do rc_follow_units TriggeredBy "$unit" systemctl; done)
  units="$units $(for unit in $triggers; do rc_follow_units "$rc_dependent_units" "$unit" systemctl; done)"
  for unit in $triggers $units; do
    systemctl -q is-active -- "$unit" && ! grep -qsxF "unit $unit $writer" "$own/stopped" || continue
    printf '%s\n' "unit $unit $writer" >>"$own/stopped"
  done
}

# Starts the units that were stopped with a writer, or with any if its name is empty.
start_stopped_units() {
  local writer="$1" unit status=0
  for unit in $(values_of unit "$own/stopped" | awk -v writer="$writer" '(writer == "" || $2 == writer) && !seen[$1]++ { print $1 }'); do
    systemctl reset-failed -- "$unit" 2>/dev/null
    systemctl start -- "$unit" 2>/dev/null || fail "$unit does not start" || status=1
  done
  return "$status"
}

# The second guard, besides the list of writers. A process would go on writing to a file that has been replaced.
need_no_other_writer() {
  local process
  cut -f 4 "$work/storage" >"$work/guarded"
  for _ in 1 2 3 4 5; do
    process=$(list_open_files "$work/guarded" | select_outside "$work/others" | head -n 1 | cut -f 1)
    [ -n "$process" ] || return 0
    sleep 0.2
  done
  fail "$(cat -- "${process%/fd}/comm") still has a file of it open; stop that program, or name its service under written_by"
}

# Prints /proc/PID/fd and PATH for each file that is open for writing, at or below the paths in a file.
list_open_files() {
  local roots="$1" pattern process path
  escape_patterns <"$roots" | while IFS= read -r pattern; do
    find /proc/[0-9]*/fd -maxdepth 1 -perm -u+w '(' -lname "$pattern" -o -lname "$pattern/*" ')' -printf '%h\t%l\n' 2>/dev/null
  done | while IFS=$tab read -r process path; do
    [ ! -f "$path" ] || printf '%s\t%s\n' "$process" "$path"
  done
}

# A condition keeps a service from starting at boot and by its package, and fails neither.
hold_services() {
  local unit
  [ -n "$(values_of writer "$own/declared")" ] || return 0
  store "$own/held" "$(values_of writer "$own/declared")" || return
  for unit in $(cat -- "$own/held"); do
    (umask 022 && mkdir -p -- "/etc/systemd/system/$unit.d" && store "$(hold_file "$unit")" "[Unit]
ConditionPathExists=!$(printf %s "$own/held" | sed 's/%/%%/g')") || fail "$unit cannot be kept from starting" || return
  done
  systemctl daemon-reload
}

hold_file() {
  local unit="$1"
  echo "/etc/systemd/system/$unit.d/rollcall-${own##*/}.conf" | tr '%:' '--'
}

release_services() {
  local unit
  [ -f "$own/held" ] || return 0
  for unit in $(cat -- "$own/held"); do rm -f -- "$(hold_file "$unit")"; done
  rm -f -- "$own/held"
  systemctl daemon-reload
}

resume_other_containers() {
  local id policy
  values_of other "$own/stopped" | while read -r id _ policy; do
    timeout 60 docker update --restart "$policy" "$id" >/dev/null 2>&1
  done
  # shellcheck disable=SC2046 # One word for each container.
  start_containers $(values_of other "$own/stopped" | awk '$2 != 0 { print $1 }')
}

# CONTAINER...: one that uses the network of a later one starts only at its second attempt.
start_containers() {
  local id refused=''
  [ $# != 0 ] || return 0
  for id; do start_container "$id" 2>/dev/null || refused="$refused $id"; done
  for id in $refused; do start_container "$id"; done
  restart_followers "$@"
}

start_container() {
  local id="$1"
  rc_run_hooks "$state" start "$id"
  docker start "$id" >/dev/null
}

# CONTAINER...
stop_containers() {
  rc_run_hooks "$state" stop "$@"
  docker stop "$@" >/dev/null
}

# CONTAINER...: each start creates a new network, and the containers that have joined the earlier one stay there.
restart_followers() {
  local id pid mode owner owner_pid
  timeout 60 docker ps -q --filter status=running |
    xargs -r timeout 60 docker container inspect -f '{{.ID}} {{.State.Pid}} {{.HostConfig.NetworkMode}}' 2>/dev/null |
    grep ' container:' | while read -r id pid mode; do
    read -r owner owner_pid <<END
$(timeout 60 docker container inspect -f '{{.ID}} {{.State.Pid}}' "${mode#*:}" 2>/dev/null </dev/null)
END
    case " $* " in *" $owner "*) ;; *) continue ;; esac
    [ "$owner_pid" != 0 ] && [ "$(readlink "/proc/$pid/ns/net")" != "$(readlink "/proc/$owner_pid/ns/net")" ] || continue
    restart_container "$id" "$pid" </dev/null && restart_followers "$id" </dev/null
  done
  return 0
}

# Docker finishes a restart even if this script is killed, so only a container with hooks is stopped and started.
restart_container() {
  local id="$1" pid="$2"
  rc_run_hooks "$state" stop "$id"
  if [ -d "/proc/$pid" ]; then docker restart "$id" >/dev/null; else start_container "$id"; fi
}

# Starts what was stopped, after a failure that has left the data as it was.
resume_writers() {
  release_services
  # shellcheck disable=SC2046 # One word for each container.
  start_containers $(values_of own "$own/stopped" | tac)
  start_stopped_units ''
  resume_other_containers
  rm -f -- "$own/stopped"
}
