# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# STACK DIRECTORY FILE... [--profile=NAME]...: selects the stack for the other functions, and finds Compose.
rc_st_open() {
  rc_st_name=$1 rc_st_directory=$2 rc_st_record=$rc_state/stack-$1 rc_st_files='' rc_st_profiles=''
  shift 2
  for rc_st_file; do
    case $rc_st_file in
      --profile=*) rc_st_profiles="$rc_st_profiles $rc_st_file" ;;
      *) rc_st_files="$rc_st_files -f $rc_st_file" ;;
    esac
  done
  rc_st_await_engine || return 1
  rc_st_find_compose
  case $rc_st_version in
    '') rc_fail no-compose "Compose is not installed; declare its package above the stack, such as docker-compose on Debian 13 or docker-compose-v2 on Ubuntu" ;;
    1.* | v1.*) rc_fail no-compose "Compose 1 is not supported; install version 2 or later, such as docker-compose-plugin from Docker's own packages" ;;
  esac
}

# A rollback after a boot may run before the engine is up.
rc_st_await_engine() {
  command -v docker >/dev/null 2>&1 || rc_fail no-compose "there is no docker command; declare its package above the stack" || return 1
  rc_st_tries=30
  until rc_st_said=$(rc_ct ps -q -n 1 2>&1); do
    rc_st_tries=$((rc_st_tries - 1))
    [ "$rc_st_tries" != 0 ] || rc_fail no-compose "the container engine does not answer: $rc_st_said" || return 1
    sleep 1
  done
}

rc_st_compose() {
  cd -- "$rc_st_directory" || return 1
  rc_st_run_compose rc_timed "$@" >"$rc_st_record.log" 2>&1
  set -- $? "$1"
  [ "$1 $rc_code" != '124 step-timeout' ] ||
    rc_detail="docker compose $2 is still running after $rc_timeout seconds; give the stack a timeout that is longer than its services need to stop and to start"
  rc_st_said=$(grep -v '^$' "$rc_st_record.log" | tail -n 1)
  rm -f -- "$rc_st_record.log"
  cd / && return "$1"
}

# SERVICE...: prints the lines of `rc_st_inspect` for these services.
rc_st_containers() {
  rc_st_found=$(rc_st_inspect "$rc_st_name") || return 1
  printf '%s\n' "$rc_st_found" | rc_st_containers_awk 'kind == "container" && index(names, " " service " ")' names=" $* "
}

# SERVICE: points the tag at the recorded image, because the tag may have moved since.
rc_st_pin_image() {
  set -- $(awk -v name="$1" "$rc_st_service_fields"' kind == "service" && service == name { print image, image_id, served }' "$rc_st_record" 2>/dev/null)
  [ $# = 3 ] || return 1
  rc_st_point_tag "$1" "$2"
}

# IMAGE ID
rc_st_point_tag() {
  case $1 in *@*) return 0 ;; esac
  rc_ct tag "$2" "$1" 2>/dev/null
}

rc_st_create() {
  rc_st_compose up --no-start --no-deps --no-build --pull never "$@" || rc_st_refused
}

rc_st_refused() {
  case $rc_st_said in
    *'no space left'*) rc_fail disk-full "$rc_st_said" ;;
    *) rc_fail container-failed "$rc_st_said" ;;
  esac
}

# SERVICE...: Compose starts them in the order of `depends_on`. If a container is why it gives up, that one is quoted.
rc_st_start() {
  rc_st_compose up -d --no-deps --no-build --pull never --no-recreate "$@" && return 0
  rc_st_error=$rc_st_said
  rc_st_failed=$(rc_st_containers "$@" | rc_st_containers_awk '
    status == "restarting" || health == "unhealthy" || (status == "exited" && exit_status != 0) { print id, service, status, health, exit_status; exit }')
  # A container cannot join the namespaces of one that crashes, which may be running again by now.
  case $rc_st_error in *'is restarting'* | *'non running container'* | *namespace* | */ns/*)
    [ -n "$rc_st_failed" ] || rc_st_failed=$(rc_st_inspect "$rc_st_name" | rc_st_containers_awk '
      restarts > 0 && (named == "" || id == named) { print id, service, "restarting", health, exit_status; exit }
    ' named="$(printf '%s\n' "$rc_st_error" | grep -oE '[0-9a-f]{64}' | tail -n 1 | cut -c1-12)")
    ;;
  esac
  [ -z "$rc_st_failed" ] || { rc_st_explain $rc_st_failed; return 1; }
  rc_st_said=$rc_st_error
  rc_st_refused
}

# ID SERVICE STATUS HEALTH EXIT
rc_st_explain() {
  case "$3 $4 $5" in
    'running unhealthy '*) rc_st_said='is unhealthy' ;;
    'running starting '*) rc_st_said="did not become healthy in time; compare the interval and start_period of its healthcheck with the stack's timeout" ;;
    'running '* | 'restarting '*) rc_st_said='keeps crashing' ;;
    'exited '*' 0') rc_st_said='exited with status 0; if it is meant to end, list it under jobs' ;;
    'exited '*) rc_st_said="exited with status $5" ;;
    *) rc_st_said="is $3" ;;
  esac
  rc_fail container-failed "$2 $rc_st_said
$(rc_st_log "$1" | rc_tail 1500)"
}

# SERVICE...: notes how often their running containers have crashed so far, which `rc_st_settle` must not blame on the change.
rc_st_note_restarts() {
  rc_st_earlier_restarts=$(rc_st_containers "$@" | rc_st_containers_awk 'status == "running" { print id, restarts }')
}

# GRACE JOBS SERVICE...: waits until the jobs have succeeded, and the other services run and are healthy. For GRACE
# seconds a service may crash and be restarted, because another one that it needs may still be starting.
rc_st_settle() {
  rc_st_lenient=$1 rc_st_jobs=" $2 " rc_st_began=$(date +%s) rc_st_seen=${rc_st_earlier_restarts-} rc_st_calm=0
  shift 2
  while :; do
    rc_st_own=$(rc_st_containers "$@") || rc_fail no-compose "the container engine stopped answering" || return 1
    rc_st_age=$(($(date +%s) - rc_st_began))
    rc_st_counts=$(printf '%s\n' "$rc_st_own" | rc_st_containers_awk '{ print id, restarts }')
    rc_st_waiting=''
    while read -r rc_st_kind rc_st_id rc_st_stack rc_st_service rc_st_status rc_st_health rc_st_restarts rc_st_exit rc_st_rest; do
      [ -n "$rc_st_id" ] || continue
      rc_st_one="$rc_st_id $rc_st_service $rc_st_status $rc_st_health $rc_st_exit"
      rc_st_judge || { rc_st_explain $rc_st_one; return 1; }
    done <<RC_ALL
$rc_st_own
RC_ALL
    if [ "$rc_st_counts" = "$rc_st_seen" ]; then rc_st_calm=$((rc_st_calm + 1)); else rc_st_calm=0; fi
    [ -n "$rc_st_waiting" ] || { [ "$rc_st_lenient" != 0 ] && [ "$rc_st_calm" -lt 2 ]; } || return 0
    [ "$rc_st_age" -lt "$rc_timeout" ] || [ -z "$rc_st_waiting" ] || { rc_st_late $rc_st_waiting; return 1; }
    rc_st_seen=$rc_st_counts
    if [ "$rc_st_lenient" = 0 ] && [ "$rc_st_age" -lt "$rc_st_grace" ]; then sleep 0.3; else sleep 1; fi
  done
}

# Fails if the container that was just read has failed, and sets rc_st_waiting if it is not ready yet.
rc_st_judge() {
  case $rc_st_jobs in *" $rc_st_service "*)
    case "$rc_st_status $rc_st_exit" in
      'exited 0') return 0 ;;
      'running '* | 'restarting '*) rc_st_waiting=$rc_st_one && return 0 ;;
      *) return 1 ;;
    esac
    ;;
  esac
  if [ "$rc_st_age" -ge "$rc_st_lenient" ] && [ "$rc_st_restarts" != 0 ]; then
    case $rc_st_seen in *"$rc_st_id $rc_st_restarts"*) ;; *) rc_st_one="$rc_st_id $rc_st_service restarting - 1" && return 1 ;; esac
  fi
  case "$rc_st_status $rc_st_health" in
    'running starting') rc_st_waiting=$rc_st_one ;;
    'running unhealthy') return 1 ;;
    'running '*) ;;
    'restarting '*) rc_st_waiting=$rc_st_one && [ "$rc_st_age" -lt "$rc_st_lenient" ] ;;
    *) return 1 ;;
  esac
}

rc_st_late() {
  case $rc_st_jobs in
    *" $2 "*) rc_fail step-timeout "the job $2 is still running after $rc_timeout seconds; wait for it, or give the stack a longer timeout" ;;
    *) rc_st_explain "$@" ;;
  esac
}

# ID...: frees their names. Unlike a removal, that keeps their anonymous volumes for the next containers.
# They stop first, because Docker cannot rename a container that is about to restart.
rc_st_set_aside() {
  [ $# = 0 ] || rc_timed docker stop "$@" >/dev/null || rc_fail container-failed || return 1
  for rc_st_id; do
    rc_st_said=$(rc_ct rename "$rc_st_id" "$rc_st_name-aside-$(printf %.12s "$rc_st_id")" 2>&1) || rc_st_is_aside "$rc_st_id" || rc_st_refused || return 1
  done
}

rc_st_is_aside() {
  case $(rc_ct_ask "$1" '{{.Name}}' 2>/dev/null) in *"$rc_st_name-aside-"*) ;; *) return 1 ;; esac
}

# ID...: without -v, even their anonymous volumes stay.
rc_st_remove_containers() {
  [ $# = 0 ] || { rc_timed docker stop "$@" && rc_ct rm "$@"; } >/dev/null || rc_fail container-failed
}

# SERVICE [LINE]: replaces the service's line in the record, or removes it along with its storage.
rc_st_set_line() {
  rc_store "${rc_st_record##*/}" "$(
    awk -v name="$1" -v is_removed=$(($# == 1)) "$rc_st_service_fields"' !(service == name && (kind == "service" || (is_removed && kind == "storage")))' "$rc_st_record"
    printf '%s' "${2-}"
  )" || rc_fail write-failed
}
