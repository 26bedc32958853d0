# Finds the containers of Docker, and those that root runs with Podman, which a patch or a reboot has taken down. They are named
# ENGINE/NAME, which is never the name of a unit.

# Succeeds if the engine can have running containers. Asking it otherwise would start Docker, or create Podman's storage.
rc_engine_is_up() {
  local engine="$1"
  case $engine in
    docker) systemctl -q is-active docker.service snap.docker.dockerd.service 2>/dev/null ;;
    *) [ -d /run/libpod ] ;;
  esac
}

# Prints "container ENGINE/NAME RESTART_POLICY PROJECT" for the containers that are meant to stay. Those that remove themselves are jobs,
# and orchestrators and units manage their own.
rc_describe_running_containers() {
  local PATH="$PATH:/snap/bin" engine
  for engine in docker podman; do
    command -v "$engine" >/dev/null || continue
    rc_engine_is_up "$engine" || continue
    timeout 20 "$engine" ps -q --filter status=running 2>/dev/null |
      xargs -r timeout 20 "$engine" container inspect -f '{{.Name}} {{.HostConfig.AutoRemove}} {{or .HostConfig.RestartPolicy.Name "no"}}
        {{- " "}}{{urlquery (or (index .Config.Labels "com.docker.compose.project") "-")}} {{json .Config.Labels}}' 2>/dev/null |
      awk -v engine="$engine" '{ name = $1; removes_itself = $2; policy = $3; project = $4 }
        removes_itself == "false" && name !~ /-infra$/ &&
        !/"(io\.kubernetes\.pod\.name|com\.docker\.swarm\.task\.id|com\.hashicorp\.nomad\.alloc_id|com\.amazonaws\.ecs\.task-arn)"/ &&
        !/"PODMAN_SYSTEMD_UNIT"|"com\.docker\.compose\.oneoff":"True"/ { sub(/^\//, "", name); print "container", engine "/" name, policy, project }'
  done
}

# Prints "STATE CONTAINER [FILE]" for each container of its input that is down, with the states of rc_list_down_units. FILE changes
# when the engine restarts.
rc_list_down_containers() {
  local PATH="$PATH:/snap/bin" engine container state
  while IFS=/ read -r engine container; do
    [ -n "$container" ] || continue
    state=''
    if command -v "$engine" >/dev/null; then
      if [ "$engine" = docker ] && ! rc_engine_is_up docker; then
        state=unknown
      else
        state=$(timeout 20 "$engine" container inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' \
          "$container" 2>/dev/null </dev/null) || timeout 20 "$engine" ps -q >/dev/null 2>&1 </dev/null || state=unknown
      fi
    fi
    case "$engine $state" in
      *' running '* | *' paused '*) ;;
      "$engine ") echo "manual $engine/$container" ;;
      *' restarting '*) [ "$(rc_judge_container_exit "$engine" "$container")" = intended ] || echo "failed $engine/$container" ;;
      *' unknown' | *' always' | docker*' unless-stopped') echo "failed $engine/$container" ;;
      *) echo "manual $engine/$container /run/$engine.pid" ;;
    esac
  done
}

# Prints the end of a container's log, and what keeps its engine from starting it.
rc_print_container_log() {
  local PATH="$PATH:/snap/bin" container="$1"
  if ! rc_engine_is_up "${container%/*}"; then
    echo "${container%/*} is not running"
    return
  fi
  timeout 20 "${container%/*}" logs --tail 4 "${container#*/}" 2>&1 </dev/null
  [ "${container%/*}" = docker ] || systemctl -q is-enabled podman-restart.service ||
    echo "Podman cannot start containers at boot until podman-restart.service is enabled"
}
