# The probe of preview-project.ts. Compose's warnings can quote a part of a password, so only names are printed.
rc_st_preview() {
  local key="$1" scratch="$2" stack profiles files directory output container
  read -r stack profiles files directory <<RC_ALL
$key
RC_ALL
  # shellcheck disable=SC2046,SC2086 # The names of the files contain no spaces.
  if output=$(cd -- "$directory" && timeout -k 5 30 env -i "PATH=$PATH" HOME=/root "PWD=$directory" \
    "COMPOSE_PROFILES=${profiles#,}" "BUILDX_CONFIG=$scratch" ${DOCKER_HOST:+"DOCKER_HOST=$DOCKER_HOST"} \
    $rc_st_program --ansi never --dry-run -p "$stack" --project-directory "$directory" \
    $(printf %s "$files" | sed 's/,/ -f /g') up --no-start --no-build --pull never 2>&1 </dev/null); then
    rc_answer "$key" compared
  fi
  printf '%s\n' "$output" |
    sed -nE 's/.*Container +([A-Za-z0-9][A-Za-z0-9_.-]*) +(Recreate|Creating|Stopping|Removing) *$/\1/p' | head -n 200 |
    while read -r container; do rc_answer "$key" "container $container"; done
}

rc_st_program='docker compose'
docker compose version >/dev/null 2>&1 || rc_st_program=docker-compose
# Even a dry run would write to ~/.docker/buildx.
rc_st_scratch=$(mktemp -d) || return
# Compose mostly waits here, and four at a time fit into a small server's memory.
(
  for rc_st_asked; do
    rc_st_preview "$rc_st_asked" "$rc_st_scratch" &
    shift
    [ $(($# % 4)) != 0 ] || wait
  done
)
rm -rf -- "$rc_st_scratch"
