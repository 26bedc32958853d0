# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# STACK DIRECTORY FILE... [--profile=NAME]... [--has-timeout]: selects the stack for the other functions, and finds Compose.
rc_st_open() {
  local word
  rc_st_name=$1
  rc_st_directory=$2
  rc_st_record=$rc_state/stack-$rc_st_name
  rc_st_files='' rc_st_profiles='' rc_st_has_timeout='' rc_st_lacks_dependencies=''
  shift 2
  for word; do
    case $word in
      --profile=*) rc_st_profiles="$rc_st_profiles $word" ;;
      --has-timeout) rc_st_has_timeout=yes ;;
      *) rc_st_files="$rc_st_files -f $word" ;;
    esac
  done
  rc_st_await_engine || return
  rc_st_note_engine
  rc_st_find_compose
  case $rc_st_version in
    '') rc_fail no-compose "Compose is not installed; declare its package above the stack, such as docker-compose on Debian 13 or docker-compose-v2 on Ubuntu" ;;
    1.* | v1.*) rc_fail no-compose "Compose 1 is not supported; install version 2 or later, such as docker-compose-plugin from Docker's own packages" ;;
  esac
}

# A rollback after a boot may run before the engine is up.
rc_st_await_engine() {
  local tries=30 error
  command -v docker >/dev/null 2>&1 ||
    rc_fail no-compose "there is no docker command; declare its package above the stack" || return
  until error=$(rc_ct ps -q -n 1 2>&1); do
    tries=$((tries - 1))
    [ "$tries" != 0 ] || rc_fail no-compose "the container engine does not answer: $error" || return
    sleep 1
  done
}

rc_st_fail_engine() { rc_st_need_same_engine && rc_fail no-compose "the container engine stopped answering"; }

# A restart of Docker since `rc_st_open` is why containers have ended.
rc_st_need_same_engine() { rc_st_has_same_engine || rc_fail engine-restarted "$rc_st_engine_restarted"; }

rc_st_forget_failure() { rc_code='' rc_detail=''; }

# SUBCOMMAND ARGUMENT...: runs Compose, and sets rc_st_said to its last line.
rc_st_compose() {
  local subcommand="$1" log="$rc_st_record.log" status
  cd -- "$rc_st_directory" || return 1
  rc_st_run_compose rc_timed "$@" >"$log" 2>&1
  status=$?
  if [ "$status $rc_code" = '124 step-timeout' ]; then
    rc_detail="docker compose $subcommand is still running after $rc_timeout seconds; give the stack a timeout that is longer than its services need to stop and to start"
  fi
  rc_st_said=$(grep -v '^$' "$log" | tail -n 1)
  [ "$status" = 0 ] || cat -- "$log"
  rm -f -- "$log"
  cd / || return 1
  return "$status"
}

# Fails with the message in rc_st_said.
rc_st_refused() {
  rc_st_need_same_engine || return
  case $rc_st_said in
    *'no space left'*) rc_fail disk-full "$rc_st_said" ;;
    *'address already in use'* | *'port is already allocated'*) rc_fail container-failed "$rc_st_said$(rc_st_name_listener "$rc_st_said")" ;;
    *) rc_fail container-failed "$rc_st_said" ;;
  esac
}

# Prints which container or program has the port that an error of the engine names.
rc_st_name_listener() {
  local error="$1" port program
  port=$(printf '%s\n' "$error" | grep -oE '[]0-9:]:[0-9]+[:/ ]' | head -n 1 | cut -c3- | tr -d ':/ ')
  [ -n "$port" ] || return 0
  program=$(rc_ct ps --format '{{.Names}} {{.Ports}}' | grep -m 1 -F -- ":$port->" | sed 's/ .*//; s/^/the container /')
  [ -n "$program" ] || program=$(ss -Hltunp "sport = :$port" 2>/dev/null | sed -n '1s/.*(("\([^"]*\)",pid=\([0-9]*\).*/\1 (process \2)/p')
  [ -z "$program" ] || printf '; stop %s, which has port %s' "$program" "$port"
}

# SERVICE...: prints the lines of `rc_st_inspect` for these services.
rc_st_containers() {
  local all
  all=$(rc_st_inspect "$rc_st_name") || return 1
  printf '%s\n' "$all" | rc_st_containers_awk 'kind == "container" && index(names, " " service " ")' names=" $* "
}

# Runs an action of awk on the service's line in the record.
rc_st_service_awk() {
  local service="$1" action="$2"
  awk -v name="$service" "$rc_st_service_fields"' kind == "service" && service == name '"$action" "$rc_st_record" 2>/dev/null
}

# Points the tag at the recorded image, because the tag may have moved since.
rc_st_pin_image() {
  local service="$1" recorded
  recorded=$(rc_st_service_awk "$service" '{ print image, image_id }')
  [ -n "$recorded" ] || return 1
  rc_st_point_tag "${recorded% *}" "${recorded#* }"
}

# The tag of a build ends in its hash. Compose knows that image by the name before it, which therefore moves too.
rc_st_point_tag() {
  local image="$1" image_id="$2"
  case $image in *@*) return 0 ;; esac
  case $image in
    *-rollcall-????????????)
      # A container that was taken over may run an image that is gone, for which the tag of its build then stands.
      rc_ct tag "$image_id" "$image" 2>/dev/null || :
      rc_ct tag "$image" "${image%-rollcall-*}" 2>/dev/null
      ;;
    *) rc_ct tag "$image_id" "$image" 2>/dev/null ;;
  esac
}

# [OPTION] SERVICE...
rc_st_create() {
  local selection=--no-deps
  if rc_st_hashes_dependencies && rc_st_spares_dependencies "$@"; then selection=''; fi
  # Compose skips `pre_stop` for a container that it replaces.
  if [ "$1" = --force-recreate ] && [ -e "$rc_st_record.hooks" ]; then
    rc_st_run_earlier_hooks $(rc_st_containers "$@" | rc_st_containers_awk '{ print id }')
  fi
  rc_st_compose up --no-start $selection --no-build --pull never "$@" || rc_st_refused
}

# Before 2.29.3, Compose's hash of a service covers its depends_on, from which --no-deps removes the services that are not
# named. `docker compose up` by hand would then recreate the container.
rc_st_hashes_dependencies() {
  case ${rc_st_version#v} in
    2.29.[012] | 2.29.[012][!0-9]* | 2.1[89].* | 2.2[0-8].*) return 0 ;;
    *) return 1 ;;
  esac
}

# [OPTION] SERVICE...: succeeds if they depend on other services, and a dry run leaves the containers of those as they are.
rc_st_spares_dependencies() {
  local label=com.docker.compose others service names events
  [ -z "${rc_st_lacks_dependencies-}" ] || return 1
  others=$(rc_st_ask_compose config $(printf '%s\n' "$@" | grep -v '^-') | awk -v named=" $* " '
    /^[^ ]/ { section = $0 }
    section == "services:" && /^  [^ ]/ { gsub(/[ ":]/, ""); if (!index(named, " " $0 " ")) print }')
  [ -n "$others" ] || return 1
  events=$(rc_st_try_create "$@") || return 1
  for service in $others; do
    names=$(rc_ct ps -a --format '{{.Names}}' --filter "label=$label.project=$rc_st_name" \
      --filter "label=$label.service=$service" --filter "label=$label.oneoff=False" | paste -sd ' ' -)
    printf '%s\n' "$events" | awk -v names=" $names " '
      NF > 2 && $(NF - 2) == "Container" && index(names, " " $(NF - 1) " ") { if ($NF ~ /^(Running|Created)$/) kept++; else changed++ }
      END { exit changed > 0 || kept == 0 || kept != split(names, all, " ") }' || return 1
  done
}

# [OPTION] SERVICE...: prints what Compose would do to create them.
rc_st_try_create() {
  (cd -- "$rc_st_directory" &&
    rc_st_run_compose 'timeout -k 5 60' --dry-run up --no-start --no-build --pull never "$@" 2>&1 </dev/null)
}

# Succeeds unless a dry run shows that `rc_st_create` keeps the service's containers.
rc_st_would_replace() {
  local service="$1" selection=--no-deps events
  if rc_st_hashes_dependencies && rc_st_spares_dependencies "$service"; then selection=''; fi
  events=$(rc_st_try_create $selection "$service") || return 0
  printf '%s\n' "$events" | grep -qE ' Recreated? *$'
}

# SERVICE...: Compose waits for the health of those on which others depend.
rc_st_up() {
  local step_timeout="$rc_timeout" status
  [ $# = 1 ] || rc_timeout=$(rc_st_health_limit $(rc_st_containers "$@" | rc_st_list_unjudged))
  rc_st_compose up -d --no-deps --no-build --pull never --no-recreate "$@"
  status=$?
  rc_timeout=$step_timeout
  return "$status"
}

# SERVICE...: none of them is a job.
rc_st_start() { rc_st_start_with_jobs '' '' "$@"; }

# JOBS AWAITED SERVICE...: Compose starts them in the order of `depends_on`. If a container is why it gives up, that one
# is quoted. JOBS are those that end, and AWAITED the jobs on which another of them depends.
rc_st_start_with_jobs() {
  local jobs="$1" awaited="$2" failed began
  shift 2
  began=$(date +%s)
  # shellcheck disable=SC2086 # One word for each job.
  rc_st_bound_logs $jobs
  rc_st_up "$@" && return 0
  rc_st_recreate_stranded $(rc_st_omit_begun_jobs "$jobs" "$@") && rc_st_up_again "$jobs" "$awaited" "$@" && return 0
  # Compose gives up on a dependency as soon as that is unhealthy.
  while rc_st_await_recovery "$began"; do
    rc_st_up_again "$jobs" "$awaited" "$@" && return 0
  done
  [ -n "$rc_st_said" ] || [ -z "$rc_code" ] || return 1
  # A container that the engine refuses to start still has the status of its last run.
  case $rc_st_said in *'Error response from daemon'*) rc_st_is_about_owner "$rc_st_said" || rc_st_refused || return ;; esac
  failed=$(rc_st_containers "$@" | rc_st_containers_awk '
    status == "restarting" || health == "unhealthy" || (status == "exited" && exit_status != 0) {
      print id, service, status, health, exit_status
      exit
    }')
  [ -n "$failed" ] || failed=$(rc_st_crashed_owner "$rc_st_said")
  if [ -n "$failed" ]; then rc_st_explain $failed; else rc_st_refused; fi
}

# JOBS SERVICE...: prints the services, except for the jobs that have been started. Each job has a new container.
rc_st_omit_begun_jobs() {
  local jobs="$1" service
  shift
  for service; do
    case " $jobs " in
      *" $service "*) rc_st_containers "$service" | rc_st_containers_awk 'status == "created" { print service; exit }' ;;
      *) echo "$service" ;;
    esac
  done
}

# JOBS AWAITED SERVICE...: Compose would run a finished job again. It does not wait for one that it is not given, so
# this does.
rc_st_up_again() {
  local jobs="$1" awaited="$2" job
  shift 2
  rc_st_said=''
  for job in $awaited; do
    [ -n "$(rc_st_omit_begun_jobs "$job" "$job")" ] || rc_st_settle 0 "$job" "$job" || return
  done
  set -- $(rc_st_omit_begun_jobs "$jobs" "$@")
  [ $# = 0 ] || rc_st_up "$@"
}

# Succeeds once the container that Compose has called unhealthy is healthy, if that happens while the role is patient.
rc_st_await_recovery() {
  local began="$1" name
  name=$(printf '%s\n' "$rc_st_said" | sed -n 's/.*container \([^ ]*\) is unhealthy.*/\1/p')
  [ -n "$name" ] || return 1
  while rc_st_is_patient "$began"; do
    sleep 1
    case $(rc_ct_ask "$name" '{{.State.Status}} {{.State.Health.Status}}' 2>/dev/null) in
      'running healthy') return 0 ;;
      'running '*) ;;
      *) return 1 ;;
    esac
  done
  return 1
}

# Succeeds while a container that was started at this time may still crash or be unhealthy.
rc_st_is_patient() {
  local began="$1"
  [ $(($(date +%s) - began)) -lt "${rc_start_patience:-0}" ]
}

# A container cannot join the namespaces of one that crashes, which may be running again by now. If that is what
# Compose's error says, this prints the arguments of `rc_st_explain` for it.
rc_st_crashed_owner() {
  local error="$1" named
  rc_st_is_about_owner "$error" || return 0
  named=$(printf '%s\n' "$error" | grep -oE '[0-9a-f]{64}' | tail -n 1 | cut -c1-12)
  rc_st_inspect "$rc_st_name" | rc_st_containers_awk '
    restarts > 0 && (named == "" || id == named) { print id, service, "restarting", health, exit_status; exit }' named="$named"
}

rc_st_is_about_owner() {
  local error="$1"
  case $error in *'is restarting'* | *'non running container'* | *namespace* | */ns/*) ;; *) return 1 ;; esac
}

# Fails with the state of a container and the end of its log.
rc_st_explain() {
  local id="$1" service="$2" status="$3" health="$4" exit_status="$5" problem
  rc_st_need_same_engine || return
  case "$status $health $exit_status" in
    'running unhealthy '*) problem="is unhealthy; if it only starts slowly, raise the start_period of its healthcheck or its role's health_timeout" ;;
    'running starting '*) problem="did not become healthy in time; compare the interval and start_period of its healthcheck with the stack's timeout" ;;
    'running '* | 'restarting '*)
      problem='keeps crashing'
      [ "${rc_start_patience:-0}" != 0 ] || problem="$problem; the wait ended early, so set health_timeout if it needs time to settle"
      [ "$(rc_judge_container_exit docker "$id")" != early ] ||
        problem="keeps exiting with status 0 within $rc_least_run_seconds seconds; if it is meant to end, give the stack oneshots: [$service]"
      ;;
    'exited '*' 0') problem="exited with status 0; if it is meant to end, give the stack oneshots: [$service]" ;;
    'exited '*' 137') problem='was killed with status 137, perhaps for lack of memory' ;;
    'exited '*) problem="exited with status $exit_status" ;;
    *) problem="is $status" ;;
  esac
  rc_fail container-failed "$service $problem
$(rc_st_log "$id" | rc_tail 1500)"
}

# SERVICE...: notes how often their running containers have crashed so far, which `rc_st_settle` must not blame on the change.
rc_st_note_restarts() {
  rc_st_before_start=$(rc_st_containers "$@")
  rc_st_earlier_restarts=$(printf '%s\n' "$rc_st_before_start" | rc_st_containers_awk 'status == "running" { print id, restarts }')
}

# SERVICE...: succeeds if each had containers at the last call of `rc_st_note_restarts`, and all of those ran.
rc_st_were_running() {
  local service
  for service; do
    printf '%s\n' "${rc_st_before_start-}" | rc_st_containers_awk '
      service == name { count++; if (status == "running") running++ }
      END { exit count == 0 || running != count }' name="$service" || return 1
  done
}

# LENIENT_SECONDS JOBS SERVICE...: waits until the jobs have succeeded, and the other services run and are healthy. At
# first a service may crash and be restarted, because another one that it needs may still be starting. While the role is
# patient, one that has never been healthy may also be unhealthy.
rc_st_settle() {
  local lenient_seconds="$1" jobs="$2" seen="${rc_st_earlier_restarts-}" calm_rounds=0 limit='' began age own counts is_lenient
  shift 2
  began=$(date +%s)
  rc_seen_exits='' rc_st_once_healthy=''
  while :; do
    own=$(rc_st_containers "$@") || rc_st_fail_engine || return
    rc_st_count_crashes "$own"
    own=$rc_st_counted
    age=$(($(date +%s) - began))
    is_lenient=no
    if [ "$age" -lt "$lenient_seconds" ] && rc_st_has_survivor "$own"; then is_lenient=yes; fi
    if rc_st_is_patient "$began"; then is_lenient=patient; fi
    rc_st_judge "$own" "$jobs" "$is_lenient" "$seen" || return
    counts=$(printf '%s\n' "$own" | rc_st_containers_awk '{ print id, restarts }')
    if [ "$counts" = "$seen" ]; then calm_rounds=$((calm_rounds + 1)); else calm_rounds=0; fi
    # Containers that all ran before, as in a takeover, have nothing to settle.
    [ "$counts" != "${rc_st_earlier_restarts-}" ] || calm_rounds=2
    seen=$counts
    if [ -n "$rc_st_waiting" ]; then
      if [ -z "$limit" ] && [ "$age" -ge "$rc_timeout" ]; then
        limit=$(rc_st_health_limit $(printf '%s\n' "$own" | rc_st_list_unjudged))
      fi
      [ "$age" -lt "${limit:-$rc_timeout}" ] || [ "$is_lenient" = patient ] || rc_st_fail_late "$jobs" $rc_st_waiting || return
    elif [ "$lenient_seconds" = 0 ] || [ "$calm_rounds" -ge 2 ]; then
      return 0
    fi
    if [ "$lenient_seconds" = 0 ] && [ "$age" -lt "$rc_st_grace" ]; then sleep 0.3; else sleep 1; fi
  done
}

# Sets rc_st_counted to these containers, with their crashes in place of their restarts. One that has ended on purpose
# counts as running, and has yet to pass its health check.
rc_st_count_crashes() {
  local containers="$1" kind id stack service status health restarts rest lines=''
  while read -r kind id stack service status health restarts rest; do
    [ -n "$id" ] || continue
    rc_count_crashes "$id" "$restarts" rc_judge_container_exit docker "$id"
    if [ "$status $rc_crashes" = 'restarting 0' ]; then
      status=running
      [ "$health" = - ] || health=starting
    fi
    lines="$lines$kind $id $stack $service $status $health $rc_crashes $rest
"
  done <<RC_ALL
$containers
RC_ALL
  rc_st_counted=${lines%?}
}

# Containers that all keep crashing are not waiting for each other.
rc_st_has_survivor() {
  local containers="$1"
  printf '%s\n' "$containers" | rc_st_containers_awk 'status != "exited" && restarts < 3 { found = 1 } END { exit !found }'
}

# Fails if one of these containers has failed. Sets rc_st_waiting to the arguments of `rc_st_explain` for the last one
# that is not ready yet. IS_LENIENT is no, yes or patient.
rc_st_judge() {
  local containers="$1" jobs="$2" is_lenient="$3" seen_restarts="$4" id service status health restarts exit_status kind
  rc_st_waiting=''
  while read -r _ id _ service status health restarts exit_status _; do
    [ -n "$id" ] || continue
    case " $jobs " in *" $service "*) kind=job ;; *) kind=service ;; esac
    if [ "$kind $is_lenient" = 'service no' ] && [ "$restarts" != 0 ]; then
      case $seen_restarts in *"$id $restarts"*) ;; *) rc_st_explain "$id" "$service" restarting - 1 || return ;; esac
    fi
    case "$health $is_lenient $rc_st_once_healthy" in
      healthy*) rc_st_once_healthy="$rc_st_once_healthy $id" ;;
      *" $id"*) ;;
      'unhealthy patient '*) health=starting ;;
    esac
    case "$kind $status $health $exit_status $is_lenient" in
      'job exited '*' 0 '*) ;;
      'job running '* | 'job restarting '* | 'service running starting '* | 'service restarting '*' yes' | 'service restarting '*' patient')
        rc_st_waiting="$id $service $status $health $exit_status"
        ;;
      'service running unhealthy '*) rc_st_explain "$id" "$service" "$status" "$health" "$exit_status" || return ;;
      'service running '*) ;;
      *) rc_st_explain "$id" "$service" "$status" "$health" "$exit_status" || return ;;
    esac
  done <<RC_ALL
$containers
RC_ALL
}

# JOBS ID SERVICE STATUS HEALTH EXIT
rc_st_fail_late() {
  local jobs="$1" service="$3"
  shift
  case " $jobs " in
    *" $service "*) rc_fail step-timeout "the job $service is still running after $rc_timeout seconds; wait for it, or give the stack a longer timeout$(rc_st_name_unstarted "$service")" ;;
    *) rc_st_explain "$@" ;;
  esac
}

# Prints the services without a container, for which a job may be waiting.
rc_st_name_unstarted() {
  local job="$1" service names=''
  for service in $(rc_st_ask_compose config --services | sort); do
    [ -n "$(rc_st_containers "$service")" ] || names="${names:+$names, }$service"
  done
  [ -z "$names" ] || printf '. If it needs a service that has not been started (%s), move it from jobs to oneshots: [%s]' "$names" "$job"
}

# ID...: runs the `pre_stop` that these containers had before the change replaced the stack's files.
rc_st_run_earlier_hooks() {
  [ ! -e "$rc_st_record.hooks" ] || rc_run_hooks_of "$rc_st_name" "$(cat -- "$rc_st_record.hooks")" stop "$@"
}

# ID...
rc_st_stop() {
  rc_run_hooks "$rc_state" stop "$@"
  rc_timed docker stop "$@" >/dev/null || rc_fail container-failed
}

# ID...: frees their names. Unlike a removal, that keeps their anonymous volumes for the next containers.
# They stop first, because Docker cannot rename a container that is about to restart.
rc_st_set_aside() {
  local id
  [ $# != 0 ] || return 0
  rc_st_stop "$@" || return
  for id; do
    rc_st_said=$(rc_ct rename "$id" "$rc_st_name-aside-$(printf %.12s "$id")" 2>&1) && continue
    rc_st_is_aside "$id" || rc_st_refused || return
  done
}

rc_st_is_aside() {
  local id="$1"
  case $(rc_ct_ask "$id" '{{.Name}}' 2>/dev/null) in *"$rc_st_name-aside-"*) ;; *) return 1 ;; esac
}

# ID...: without -v, even their anonymous volumes stay.
rc_st_remove_containers() {
  [ $# != 0 ] || return 0
  rc_st_stop "$@" || return
  rc_ct rm "$@" >/dev/null || rc_fail container-failed
}

# Prints the quoted words of the `validate` that the node has kept for a service, and fails if it has none.
rc_st_read_validation() {
  local stack="$1" service="$2"
  set -- "$rc_state/validate/compose:$stack:$service,"*
  grep -s '' -- "$1"
}

# Replaces the stack's record, or the file beside it that has this extension.
rc_st_store() {
  local extension="$1" text="$2"
  rc_store "${rc_st_record##*/}$extension" "$text" || rc_fail write-failed
}

# SERVICE...: Compose's hash of the same files can differ from the recorded one, for example after its upgrade.
rc_st_note_configurations() {
  local service found containers
  containers=$(rc_st_containers "$@")
  for service; do
    found=$(printf '%s\n' "$containers" | rc_st_containers_awk 'service == name { print image, configuration; exit }' name="$service")
    [ -n "$found" ] || continue
    rc_st_set_line "$service" "$(rc_st_service_awk "$service" '{ $6 = "'"${found% *}"'"; $8 = "'"${found#* }"'"; print }')" || return
  done
}

# Replaces the service's line in the record. Without a line, it removes the service and its storage.
rc_st_set_line() {
  local service="$1" line="${2-}"
  rc_st_store '' "$(
    awk -v name="$service" -v is_removed=$(($# == 1)) "$rc_st_service_fields"'
      !(service == name && (kind == "service" || (is_removed && kind == "storage")))' "$rc_st_record"
    printf '%s' "$line"
  )"
}
