live_container() {
  local service="$1"
  timeout 60 docker ps -aq --no-trunc --filter "label=com.docker.compose.project=$stack" \
    --filter "label=com.docker.compose.service=$service" --filter label=com.docker.compose.oneoff=False | head -n 1
}

# ROOT SERVICE...: starts copies of services in turn, on the storage below a root. An empty root stands for the real storage.
start_copy() {
  local root="$1" service
  shift
  describe_copy "$root" "$@" >"$work/copy" || return
  sed 's/\$/$$/g' "$work/copy" >"$work/copy.yaml"
  for service; do
    run_compose -f "$work/copy.yaml" up -d --wait --no-deps "$service" >"$home/check-output" 2>&1 </dev/null && continue
    docker logs --tail 200 "rollcall-drill-$service" >>"$home/check-output" 2>&1
    fail "$service does not start in an isolated copy; $home/check-output on the node has its log" || return
  done
}

run_compose() {
  if docker compose version >/dev/null 2>&1; then set -- docker compose "$@"; else set -- docker-compose "$@"; fi
  timeout -k 5 900 "$@"
}

# Prints a Compose file in which only the listed settings survive: no port, device, privilege, label or namespace of the
# node. Without an address on its bridge, the network does not reach the node's own services either.
describe_copy() {
  local root="$1" service id template
  shift
  template='    image: {{json .Image}}
    entrypoint: {{with .Config.Entrypoint}}{{json .}}{{else}}[]{{end}}
    command: {{with .Config.Cmd}}{{json .}}{{else}}[]{{end}}
    environment: {{with .Config.Env}}{{json .}}{{else}}[]{{end}}
    user: {{json .Config.User}}
    working_dir: {{json .Config.WorkingDir}}
    hostname: {{json .Config.Hostname}}
    stop_signal: {{with .Config.StopSignal}}{{json .}}{{else}}SIGTERM{{end}}
{{with .Config.StopTimeout}}    stop_grace_period: {{json .}}s{{end}}
{{with .HostConfig.Init}}    init: {{json .}}{{end}}
    group_add: {{with .HostConfig.GroupAdd}}{{json .}}{{else}}[]{{end}}
    cap_drop: {{with .HostConfig.CapDrop}}{{json .}}{{else}}[]{{end}}
    tmpfs: [{{range $path, $options := .HostConfig.Tmpfs}}{{json (printf "%s:%s" $path (or $options "rw"))}}, {{end}}]
    shm_size: {{json .HostConfig.ShmSize}}
    mem_limit: {{json .HostConfig.Memory}}
    networks: { default: { aliases: [{{json (slice .Name 1)}}{{range .NetworkSettings.Networks}}{{range .Aliases}}, {{json .}}{{end}}{{end}}] } }
{{with .Config.Healthcheck}}{{if .Test}}    healthcheck: { test: {{json .Test}}, interval: 1s, retries: 600 }{{end}}{{end}}'
  echo 'name: rollcall-drill
networks: { default: { internal: true, driver_opts: { com.docker.network.bridge.inhibit_ipv4: "true" } } }
services:'
  for service; do
    id=$(live_container "$service")
    [ -n "$id" ] || fail "$service has no container" || return
    echo "  \"$service\":
    container_name: rollcall-drill-$service
    pull_policy: never
    oom_score_adj: 1000
    labels: { traefik.enable: \"false\" }"
    timeout 60 docker container inspect -f "$template" "$id" || fail "Docker does not answer" || return
    echo "    cap_add: [$(list_default_capabilities "$id")]"
    echo '    volumes: ['
    describe_mounts "$id" "$root" || return
    echo '    ]'
  done
}

# A service that drops all capabilities adds some of Docker's default ones again, and cannot start without them.
list_default_capabilities() {
  local id="$1"
  timeout 60 docker container inspect -f '{{range .HostConfig.CapAdd}}{{println .}}{{end}}' "$id" |
    grep -ixE '(CAP_)?(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|NET_RAW|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)' |
    paste -sd , -
}

# Every mount is below the root. Single files and the stack's own directories are copied there, which leaves sockets behind.
# Other storage is empty.
describe_mounts() {
  local wanted="$1" copy_root="$2" root directory id type is_writable is_read_only source target path
  directory=$(values_of path "$state/stack-$stack")
  while IFS=$tab read -r id _ _ _ type is_writable _ source target; do
    [ "$id" = "$wanted" ] || continue
    if [ "$type" = tmpfs ]; then
      printf '      { type: tmpfs, target: "%s" },\n' "$(escape_text "$target")"
      continue
    fi
    path=$(source=$source awk -F "$tab" '$3 == ENVIRON["source"] { print $4; exit }' "$work/covered")
    path=${path:-$(readlink -m -- "$source")}
    [ "$type" != volume ] || path=$(find_mounted_path "$id" "$target" "$path") || fail "Docker does not answer" || return
    [ -d "$path" ] || [ -f "$path" ] || [ -e "$(root_of "$copy_root" "$path")$path" ] || continue
    root=$(root_of "$copy_root" "$path")
    # A restore may read what the live service reads, such as the node's certificates.
    if [ -z "$root" ] || [ "$root $is_writable" = "$staging_root false" ]; then
      [ "$is_writable" = true ] && is_read_only=false || is_read_only=true
      printf '      { type: bind, source: "%s", target: "%s", read_only: %s },\n' "$(escape_text "$path")" "$(escape_text "$target")" "$is_read_only"
      continue
    fi
    if is_restored "$path"; then
      copy_shipped "$path" "$root"
    elif [ -f "$path" ] || { [ "$is_writable" = false ] && is_within "$source" "$directory"; }; then
      copy_without_data "$path" "$root"
    fi
    [ -e "$root$path" ] || create_empty_like "$path" "$root$path"
    # A link in the restored data must not lead a mount to the live one.
    is_within "$(readlink -m -- "$root$path")" "$(readlink -m -- "$root")" || continue
    printf '      { type: bind, source: "%s", target: "%s" },\n' "$(escape_text "$root$path")" "$(escape_text "$target")"
  done <"$work/mounts"
}

escape_text() {
  local text="$1"
  printf %s "$text" | sed 's/["\\]/\\&/g'
}

is_restored() {
  local path="$1" restored
  while IFS=$tab read -r _ _ _ _ _ _ restored; do
    if is_within "$path" "$restored"; then return 0; fi
  done <"$work/pairs"
  cut -f 7 "$work/loads" | grep -qxF -- "$path"
}

copy_shipped() {
  local path="$1" root="$2" file
  while IFS= read -r file; do
    if [ -f "$file" ] && is_within "$file" "$path"; then copy_without_data "$file" "$root"; fi
  done <"$work/shipped"
}

copy_without_data() {
  local path="$1" root="$2" other
  is_within "$(readlink -m -- "$root$path")" "$(readlink -m -- "$root")" || return 0
  set --
  while IFS=$tab read -r _ _ _ other; do
    if is_within "$other" "$path"; then set -- "$@" --exclude "${other#/}"; fi
  done <"$work/storage"
  mkdir -p -- "$root"
  tar -C / --anchored --no-wildcards "$@" --numeric-owner -cf - -- "${path#/}" 2>/dev/null | tar -C "$root" --numeric-owner -xpf -
}

remove_copy() {
  [ -f "$work/copy.yaml" ] || return 0
  timeout 60 docker ps -aq --filter label=com.docker.compose.project=rollcall-drill | xargs -r docker rm -f -v >/dev/null 2>&1
  timeout 60 docker network rm rollcall-drill_default >/dev/null 2>&1
  rm -f -- "$work/copy" "$work/copy.yaml"
}
