# Finds the containers of Docker, and those that root runs with Podman, which a patch or a reboot has taken down. They are named
# ENGINE/NAME, which is never the name of a unit.

# ENGINE: succeeds if the engine can have running containers. Asking it otherwise would start Docker, or create Podman's storage.
rc_engine_is_up() {
  case $1 in
    docker) systemctl -q is-active docker.service snap.docker.dockerd.service 2>/dev/null ;;
    *) [ -d /run/libpod ] ;;
  esac
}

# Prints "container ENGINE/NAME RESTART_POLICY PROJECT" for the containers that are meant to stay. Those that remove themselves are jobs,
# and orchestrators and units manage their own.
rc_describe_running_containers() {
  for rc_engine in docker podman; do
    command -v "$rc_engine" >/dev/null && rc_engine_is_up "$rc_engine" || continue
    timeout 20 "$rc_engine" ps -q --filter status=running 2>/dev/null |
      xargs -r timeout 20 "$rc_engine" container inspect -f '{{.Name}} {{.HostConfig.AutoRemove}} {{or .HostConfig.RestartPolicy.Name "no"}}
        {{- " "}}{{urlquery (or (index .Config.Labels "com.docker.compose.project") "-")}} {{json .Config.Labels}}' 2>/dev/null |
      awk -v engine="$rc_engine" '{ name = $1; removes_itself = $2; policy = $3; project = $4 }
        removes_itself == "false" && name !~ /-infra$/ &&
        !/"(io\.kubernetes\.pod\.name|com\.docker\.swarm\.task\.id|com\.hashicorp\.nomad\.alloc_id|com\.amazonaws\.ecs\.task-arn)"/ &&
        !/"PODMAN_SYSTEMD_UNIT"|"com\.docker\.compose\.oneoff":"True"/ { sub(/^\//, "", name); print "container", engine "/" name, policy, project }'
  done
}

# Prints "STATE CONTAINER [FILE]" for each container of its input that is down, with the states of rc_list_down_units. FILE changes
# when the engine restarts.
rc_list_down_containers() {
  while IFS=/ read -r rc_engine rc_container; do
    [ -n "$rc_container" ] || continue
    rc_container_state=''
    if command -v "$rc_engine" >/dev/null; then
      if [ "$rc_engine" = docker ] && ! rc_engine_is_up docker; then
        rc_container_state=unknown
      else
        rc_container_state=$(timeout 20 "$rc_engine" container inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' \
          "$rc_container" 2>/dev/null </dev/null) || timeout 20 "$rc_engine" ps -q >/dev/null 2>&1 </dev/null || rc_container_state=unknown
      fi
    fi
    case "$rc_engine $rc_container_state" in
      *' running '* | *' paused '*) ;;
      "$rc_engine ") echo "manual $rc_engine/$rc_container" ;;
      *' unknown' | *' restarting '* | *' always' | docker*' unless-stopped') echo "failed $rc_engine/$rc_container" ;;
      *) echo "manual $rc_engine/$rc_container /run/$rc_engine.pid" ;;
    esac
  done
}

# CONTAINER: prints the end of a container's log, and what keeps its engine from starting it.
rc_print_container_log() {
  rc_engine_is_up "${1%/*}" || { echo "${1%/*} is not running" && return; }
  timeout 20 "${1%/*}" logs --tail 4 "${1#*/}" 2>&1 </dev/null
  [ "${1%/*}" = docker ] || systemctl -q is-enabled podman-restart.service ||
    echo "Podman cannot start containers at boot until podman-restart.service is enabled"
}
