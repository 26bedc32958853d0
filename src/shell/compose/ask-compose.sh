# Sets rc_st_program, and rc_st_version, which is empty without Compose.
rc_st_find_compose() {
  rc_st_program='docker compose'
  rc_st_version=$(rc_ct compose version --short 2>/dev/null) && rc_st_version=${rc_st_version:-unknown} && return 0
  rc_st_program=docker-compose
  rc_st_version=$(docker-compose version --short 2>/dev/null)
}

# TIMER ARGUMENT...: variables of the caller would take precedence over .env.
rc_st_run_compose() {
  rc_st_timer=$1
  shift
  $rc_st_timer env -i "PATH=$PATH" HOME=/root ${DOCKER_HOST:+"DOCKER_HOST=$DOCKER_HOST"} \
    $rc_st_program --ansi never -p "$rc_st_name" --project-directory "$rc_st_directory" $rc_st_files ${rc_st_profiles-} "$@"
}

# ARGUMENT...: prints Compose's answer, which may contain secrets.
rc_st_ask_compose() {
  (cd -- "$rc_st_directory" && rc_st_run_compose 'timeout -k 5 60' "$@") 2>/dev/null </dev/null
}

# STACK: selects the stack as its record describes it, and fails without a record.
rc_st_select() {
  rc_st_name=$1 rc_st_record=$rc_state/stack-$1 rc_st_directory='' rc_st_files='' rc_st_profiles='' rc_st_hashed_sum='' rc_st_hashed_by=''
  [ -f "$rc_st_record" ] || return 1
  while read -r rc_st_kind rc_st_rest; do
    case $rc_st_kind in
      path) rc_st_directory=$rc_st_rest ;;
      file) rc_st_files="$rc_st_files -f $rc_st_rest" ;;
      profile) rc_st_profiles="$rc_st_profiles --profile=$rc_st_rest" ;;
      hashed) rc_st_hashed_sum=${rc_st_rest%% *} rc_st_hashed_by=${rc_st_rest#* } ;;
    esac
  done <"$rc_st_record"
}

# Prints one checksum of the selected Compose files' names, and of the files that the record lists as sources.
rc_st_sum_sources() {
  sed -n 's/^source //p' "$rc_st_record" | rc_st_sum_files
}

rc_st_sum_files() {
  {
    echo "$rc_st_files"
    while IFS= read -r rc_st_file; do sha256sum -- "$rc_st_file" 2>/dev/null; done
  } | sha256sum | cut -c1-64
}

# Prints the services whose hash in rc_st_hashes is neither the recorded one nor that of their containers.
rc_st_reread() {
  printf '%s\n' "$rc_st_hashes" | awk "$rc_st_service_fields"'
    FILENAME == record && kind == "hash" { hash = $3; recorded[service] = hash }
    FILENAME == record && kind == "service" { sub(/\/.*/, "", configuration); created[service] = configuration }
    FILENAME != record { service = $1; hash = $2 "" }
    FILENAME != record && (service in recorded) && (service in created) && hash != recorded[service] && hash != created[service] { print service }
  ' record="$rc_st_record" "$rc_st_record" -
}
