# Sets rc_st_program, and rc_st_version, which is empty without Compose. A run that changes the node keeps the answer
# until one of the programs is replaced.
rc_st_find_compose() {
  local note="$rc_state/runs/${rc_run:--}/compose" programs noted
  if [ ! -d "${note%/*}" ]; then
    rc_st_ask_version
    return
  fi

  programs=$(rc_st_identify_programs)
  if { IFS=, read -r rc_st_program rc_st_version noted <"$note"; } 2>/dev/null && [ "$noted" = "$programs" ]; then return 0; fi
  rc_st_ask_version || return
  { printf '%s\n' "$rc_st_program,$rc_st_version,$programs" >"$note"; } 2>/dev/null || :
}

rc_st_identify_programs() {
  local plugin=docker/cli-plugins/docker-compose
  stat -L -c %i.%s.%Z -- "$(command -v docker)" "$(command -v docker-compose)" \
    /root/.$plugin /usr/local/lib*/$plugin /usr/lib*/$plugin 2>/dev/null | tr '\n' /
}

rc_st_ask_version() {
  if rc_st_version=$(rc_ct compose version --short 2>/dev/null); then
    rc_st_program='docker compose'
    rc_st_version=${rc_st_version:-unknown}
  else
    rc_st_program=docker-compose
    rc_st_version=$(docker-compose version --short 2>/dev/null)
  fi
}

# TIMER ARGUMENT...: variables of the caller would take precedence over .env.
rc_st_run_compose() {
  local timer="$1"
  shift
  $timer env -i "PATH=$PATH" HOME=/root ${DOCKER_HOST:+"DOCKER_HOST=$DOCKER_HOST"} \
    $rc_st_program --ansi never -p "$rc_st_name" --project-directory "$rc_st_directory" $rc_st_files ${rc_st_profiles-} "$@"
}

# ARGUMENT...: prints Compose's answer, which may contain secrets.
rc_st_ask_compose() {
  (cd -- "$rc_st_directory" && rc_st_run_compose 'timeout -k 5 60' "$@") 2>/dev/null </dev/null
}

# Selects a stack as its record describes it, and fails without a record.
rc_st_select() {
  local kind value
  rc_st_name=$1
  rc_st_record=$rc_state/stack-$rc_st_name
  rc_st_directory='' rc_st_files='' rc_st_profiles='' rc_st_hashed_sum='' rc_st_hashed_by=''
  [ -f "$rc_st_record" ] || return 1
  while read -r kind value; do
    case $kind in
      path) rc_st_directory=$value ;;
      file) rc_st_files="$rc_st_files -f $value" ;;
      profile) rc_st_profiles="$rc_st_profiles --profile=$value" ;;
      hashed) rc_st_hashed_sum=${value%% *} rc_st_hashed_by=${value#* } ;;
    esac
  done <"$rc_st_record"
}

# Prints one checksum of the selected Compose files' names, and of the files that the record lists as sources.
rc_st_sum_sources() {
  local line
  set --
  while IFS= read -r line; do
    case $line in 'source '*) set -- "$@" "${line#source }" ;; esac
  done <"$rc_st_record"
  rc_st_sum_files "$@"
}

# PATH...
rc_st_sum_files() {
  local sum
  sum=$({ echo "$rc_st_files"; [ $# = 0 ] || sha256sum -- "$@" 2>/dev/null; } | sha256sum)
  printf '%s\n' "${sum%% *}"
}

# Prints the services whose hash in Compose's answer is neither the recorded one nor that of their containers.
rc_st_reread() {
  local hashes="$1"
  printf '%s\n' "$hashes" | awk "$rc_st_service_fields"'
    FILENAME == record && kind == "hash" { hash = $3; recorded[service] = hash }
    FILENAME == record && kind == "service" { sub(/\/.*/, "", configuration); created[service] = configuration }
    FILENAME != record { service = $1; hash = $2 "" }
    FILENAME != record && (service in recorded) && (service in created) && hash != recorded[service] && hash != created[service] { print service }
  ' record="$rc_st_record" "$rc_st_record" -
}
