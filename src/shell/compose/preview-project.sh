# The probe of preview-project.ts. Compose's warnings can quote a part of a password, so only names are printed.
rc_st_preview() {
  read -r rc_st_name rc_st_profiles rc_st_files rc_st_directory <<RC_ALL
$1
RC_ALL
  # shellcheck disable=SC2046,SC2086 # The names of the files contain no spaces.
  rc_st_said=$(cd -- "$rc_st_directory" && timeout -k 5 30 env -i "PATH=$PATH" HOME=/root "PWD=$rc_st_directory" \
    "COMPOSE_PROFILES=${rc_st_profiles#,}" "BUILDX_CONFIG=$rc_st_scratch" ${DOCKER_HOST:+"DOCKER_HOST=$DOCKER_HOST"} \
    $rc_st_program --ansi never --dry-run -p "$rc_st_name" --project-directory "$rc_st_directory" \
    $(printf %s "$rc_st_files" | sed 's/,/ -f /g') up --no-start --no-build --pull never 2>&1 </dev/null) &&
    rc_answer "$1" compared
  printf '%s\n' "$rc_st_said" | sed -nE 's/.*Container +([A-Za-z0-9][A-Za-z0-9_.-]*) +(Recreate|Creating|Stopping|Removing) *$/\1/p' |
    head -n 200 | while read -r rc_st_service; do rc_answer "$1" "container $rc_st_service"; done
}

rc_st_program='docker compose'
docker compose version >/dev/null 2>&1 || rc_st_program=docker-compose
# Even a dry run would write to ~/.docker/buildx.
rc_st_scratch=$(mktemp -d) || return
# Compose mostly waits here, and four at a time fit into a small server's memory.
(
  for rc_st_asked; do
    rc_st_preview "$rc_st_asked" &
    shift
    [ $(($# % 4)) != 0 ] || wait
  done
)
rm -rf -- "$rc_st_scratch"
