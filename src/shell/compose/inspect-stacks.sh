# Labels are URL-encoded, so that each field is one word. A container that only inherits Compose's labels from its
# image has a version without a hash, and belongs to no project.
rc_st_template='{{$l := .Config.Labels}}{{$hash := index $l "com.docker.compose.config-hash" -}}
{{if and (ne (index $l "com.docker.compose.oneoff") "True") (or $hash (not (index $l "com.docker.compose.version"))) -}}
container {{printf "%.12s" .ID}} {{urlquery (or (index $l "com.docker.compose.project") "-")}} {{urlquery (or (index $l "com.docker.compose.service") "-")}}
{{- " "}}{{.State.Status}} {{with .State.Health}}{{or .Status "-"}}{{else}}-{{end}} {{.RestartCount}} {{.State.ExitCode}} {{json .State.StartedAt}} {{.Image}}
{{- " "}}{{urlquery (or (index $l "com.docker.compose.project.working_dir") "-")}} {{urlquery $hash}}/{{.HostConfig.RestartPolicy.Name}}/{{.HostConfig.Memory}}
{{- range .Mounts}}{{if .RW}} {{urlquery (or .Name .Source "-")}}:{{urlquery .Destination}}{{end}}{{end}} @{{urlquery (json .HostConfig.PortBindings)}}
{{- if eq (printf "%.10s" .HostConfig.NetworkMode) "container:"}} follower{{end}}{{end}}'

# [STACK [TEMPLATE]]: prints one line for each container of a Compose project, or of all projects:
# container ID STACK SERVICE STATUS HEALTH RESTARTS EXIT STARTED IMAGE DIRECTORY CONFIGURATION SOURCE:TARGET... @PORTS [follower]
rc_st_inspect() {
  local filter="label=com.docker.compose.project${1:+=$1}" template="${2:-$rc_st_template}" ids lines
  ids=$(rc_ct ps -aq --filter "$filter") || return 1
  [ -n "$ids" ] || return 0
  if ! lines=$(rc_ct container inspect -f "$template" $ids 2>/dev/null); then
    # A container may have been removed between the two calls.
    ids=$(rc_ct ps -aq --filter "$filter") || return 1
    [ -n "$ids" ] || return 0
    lines=$(rc_ct container inspect -f "$template" $ids) || return 1
  fi
  printf '%s\n' "$lines"
}

# These rules of awk name the fields of a container's line, and of a service's line in a record.
rc_st_container_fields='{ kind = $1; id = $2; stack = $3; service = $4; status = $5; health = $6; restarts = $7; exit_status = $8; started = $9; image = $10; configuration = $12 }'
rc_st_service_fields='{ kind = $1; service = $2; image = $5; image_id = $6; served = $7; configuration = $8 }'

# PROGRAM [VARIABLE=VALUE...]: runs awk on lines of `rc_st_inspect`.
rc_st_containers_awk() {
  local program="$1"
  shift
  awk "$rc_st_container_fields $program" "$@"
}

rc_st_note_engine() { rc_st_engine_pid=$(cat /run/docker.pid 2>/dev/null); }

# Fails if Docker has been stopped or restarted since `rc_st_note_engine`.
rc_st_has_same_engine() {
  [ -n "${rc_st_engine_pid-}" ] || return 0
  [ "$(cat /run/docker.pid 2>/dev/null)" = "$rc_st_engine_pid" ] && [ "$(systemctl is-active docker.service 2>/dev/null)" != deactivating ]
}

# Prints the end of a container's log, the answer of a health check that fails, and whether it was killed.
rc_st_log() {
  local container="$1"
  rc_ct logs --tail 500 "$container" 2>&1 | cut -c1-1000 | rc_excerpt 7
  rc_ct_ask "$container" '{{with .State.Health}}{{if eq .Status "unhealthy"}}{{range .Log}}{{println "health check:" (printf "%.300q" .Output)}}{{end}}{{end}}{{end}}' |
    grep . | tail -n 1
  # A killed process logs nothing, and the engine forgets its status at the next start.
  [ "$(rc_ct_ask "$container" '{{.RestartCount}}')" != 0 ] || return 0
  rc_ct events --since 10m --until 0s --filter "container=$container" --filter event=die --format '{{.Actor.Attributes.exitCode}}' 2>/dev/null |
    tail -n 1 | sed -n 's/^137$/docker: killed with status 137, perhaps for lack of memory/p'
}
