# Only Compose runs `pre_stop` and `post_start`. It gets a file that has nothing but these hooks, so that it starts no
# dependency. The backup script has these functions too.

# Prints that file for the stack with this record, or nothing if its files have no hook.
rc_print_hooks() {
  local record="$1" kind value directory=/
  rc_may_have_hooks "$record" || return 0
  set --
  while read -r kind value; do
    case $kind in
      path) directory=$value ;;
      file) set -- "$@" -f "$value" ;;
      profile) set -- "$@" "--profile=$value" ;;
    esac
  done <"$record"

  (cd -- "$directory" && rc_run_hook_program 60 -p "${record##*/stack-}" --project-directory . "$@" config) 2>/dev/null </dev/null | awk '
    /^[^ ]/ { section = $0; is_hook = 0 }
    section != "services:" { next }
    /^  [^ ]/ { service = $0 "\n    image: none\n"; is_hook = 0 }
    /^    [^ ]/ { is_hook = $1 == "pre_stop:" || $1 == "post_start:" }
    is_hook { printf "%s%s%s\n", lines++ ? "" : "services:\n", service, $0; service = "" }'
}

# RECORD...: spares the stacks without hooks a start of Compose.
rc_may_have_hooks() {
  sed -n 's/^source //p' "$@" 2>/dev/null | tr '\n' '\0' | xargs -0 -r grep -lsE 'pre_stop|post_start' | grep -q .
}

# SECONDS ARGUMENT...
rc_run_hook_program() {
  local seconds="$1"
  shift
  if docker compose version >/dev/null 2>&1; then set -- docker compose "$@"; else set -- docker-compose "$@"; fi
  timeout -k 5 "$seconds" env -i "PATH=$PATH" HOME=/root ${DOCKER_HOST:+"DOCKER_HOST=$DOCKER_HOST"} "$@"
}

# STATE_DIRECTORY stop|start ID...: lets Compose stop or start those that have hooks. It never fails, because the caller
# then does the same with Docker.
rc_run_hooks() {
  local directory="$1" verb="$2" stack hooks
  shift 2
  rc_may_have_hooks "$directory"/stack-* || return 0
  for stack in $(timeout 60 docker container inspect -f '{{index .Config.Labels "com.docker.compose.project"}}' "$@" 2>/dev/null | sort -u); do
    hooks=$(rc_print_hooks "$directory/stack-$stack")
    rc_run_hooks_of "$stack" "$hooks" "$verb" "$@"
  done
}

# STACK HOOKS stop|start ID...: Compose acts on whole services, so one that keeps another running container is left out.
rc_run_hooks_of() {
  local stack="$1" hooks="$2" verb="$3" label=com.docker.compose ids service
  [ -n "$hooks" ] || return 0
  shift 3
  ids=$(printf '%.12s ' "$@")
  for service in $(timeout 60 docker ps -a --format "{{.ID}} {{.State}} {{.Label \"$label.service\"}}" \
    --filter "label=$label.project=$stack" --filter "label=$label.oneoff=False" | awk -v ids=" $ids" -v verb="$verb" '
      { id = $1; state = $2; service = $3 }
      index(ids, " " id " ") { named[service]; next }
      verb == "stop" && state == "running" { kept[service] }
      END { for (service in named) if (!(service in kept)) print service }'); do
    printf '%s\n' "$hooks" | grep -qxF -e "  $service:" -e "  \"$service\":" || continue
    printf '%s\n' "$hooks" | rc_run_hook_program 300 -p "$stack" -f - "$verb" "$service" >/dev/null 2>&1 ||
      echo "a hook of $stack/$service has failed" >&2
  done
}
