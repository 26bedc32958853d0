# The probe of read-variables.ts. Compose's warnings can quote a part of a password, so they are dropped.
rc_st_read_variables() {
  local key="$1" names="${1%% *}" directory="${1#* }" program='docker compose' config
  docker compose version >/dev/null 2>&1 || program=docker-compose
  # shellcheck disable=SC2086 # The program may be two words.
  config=$(
    cd -- "$directory" || exit
    printf 'services: { variables: { image: none, environment: %s } }\n' "$names" |
      timeout -k 5 30 env -i "PATH=$PATH" HOME=/root "PWD=$directory" \
        $program -p variables --project-directory "$directory" -f - config --format json 2>/dev/null
  ) || return 0
  rc_answer "$key" "$(printf '%s' "$config" | tr -d '\n')"
}

for rc_st_asked; do
  rc_st_read_variables "$rc_st_asked"
done
