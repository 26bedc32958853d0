# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# The reviews collect services in rc_st_stops, rc_st_creates and rc_st_starts, and `rc_st_restore` acts on them.

# A project that was not taken over after all has no record, so its rollback uses a temporary one.
rc_st_assume_record() {
  local lines="$1"
  rc_st_record=$rc_st_record.adopting
  rc_st_store '' "$lines"
}

# Starting a service with its earlier files also restores the number of its containers.
rc_st_review_scale() {
  local service="$1" was_running="$2"
  rc_st_pin_image "$service" || :
  [ "$was_running" = no ] || rc_st_starts="$rc_st_starts $service"
}

# Sorts a changed service by what its rollback needs. The record and the files are those from before the change again.
rc_st_review() {
  local service="$1" invocation="$2" is_job="$3" was_running="$4" holds_data="$5"
  local old_id="${invocation%@*}" own invocations unstarted
  own=$(rc_st_containers "$service") || rc_st_fail_engine || return
  if ! grep -q "^service $service " "$rc_st_record"; then
    [ -n "$invocation" ] || rc_st_remove_containers $(printf '%s\n' "$own" | rc_st_containers_awk '{ print id }')
    return
  fi
  [ "$is_job" = no ] || return 0
  invocations=$(printf '%s\n' "$own" | rc_st_containers_awk 'NF { gsub(/"/, "", started); printf " %s@%s %s ", id, started, status }')
  # A container that has lost its name or its network gets it back by being created again.
  if [ -n "$invocation" ] && { rc_st_is_aside "$old_id" || rc_st_is_cut_off "$old_id"; }; then invocations=''; fi
  # A recreation that was cut off has left the replacement unstarted, and the engine may still be stopping the old container.
  # A switch notes that itself, which covers a restart too.
  unstarted=$(printf '%s\n' "$own" | rc_st_containers_awk 'status == "created" && id != old { print id }' old="$old_id")
  case $invocations in *" $invocation running "*)
    if [ -z "$unstarted" ] && [ ! -s "$rc_state/stack-$rc_st_name.switch-$service/stopping" ]; then return 0; fi
    rc_st_remove_containers $unstarted || return
    ;;
  esac
  # Even a container that is only created would get a new volume. The other services are still restored.
  if [ "$holds_data" = yes ] && ! rc_st_need_recorded_storage "$service"; then
    [ "$was_running" = no ] || rc_st_defer_failure
    rc_st_forget_failure
    return 0
  fi
  case $invocations in
    *" $old_id@"*) rc_st_stops="$rc_st_stops $service" ;;
    *)
      rc_st_fetch_recorded "$service"
      rc_st_pin_image "$service" || rc_fail backup-missing "the image that $service ran is no longer on the node" || return
      rc_st_creates="$rc_st_creates $service"
      ;;
  esac
  [ "$was_running" = no ] || rc_st_starts="$rc_st_starts $service"
}

# Succeeds if a running container shares the network of another, which has started again since, or is gone.
rc_st_is_cut_off() {
  local own owner
  own=$(rc_ct_ask "$1" '{{.State.Pid}} {{.HostConfig.NetworkMode}}' 2>/dev/null)
  case $own in [1-9]*' container:'*) ;; *) return 1 ;; esac
  owner=$(rc_ct_ask "${own#*:}" '{{.State.Pid}}' 2>/dev/null)
  [ "$(readlink "/proc/${own%% *}/ns/net")" != "$(readlink "/proc/${owner:-0}/ns/net")" ]
}

# SERVICE REVIEW WORD...: runs the shell REVIEW, unless that would stop a running service whose validation refuses the
# restored files. It then sets rc_st_refusal, and fails.
rc_st_review_validated() {
  local service="$1" review="$2" stops="$rc_st_stops" creates="$rc_st_creates" starts="$rc_st_starts"
  shift 2
  rc_st_refusal=''
  eval "$review" || return
  [ "$rc_st_stops/$rc_st_creates" != "$stops/$creates" ] || return 0
  rc_st_check_restored rc_st_check_recreation "$service" "$@" && return 0
  rc_st_stops=$stops rc_st_creates=$creates rc_st_starts=$starts rc_st_refusal=${rc_detail#*: }
  rc_st_forget_failure
  return 1
}

# A prune may have removed the image since its container went. Only root's own logins are at hand here.
rc_st_fetch_recorded() {
  local service="$1" repository image_id served
  set -- $(rc_st_service_awk "$service" '{ sub(/@.*/, "", image); sub(/:[^:\/]*$/, "", image); print image, image_id, served }')
  repository=${1-} image_id=${2-} served=${3:--}
  [ "$served" != - ] || return 0
  rc_ct image inspect "$image_id" >/dev/null 2>&1 && return 0
  rc_timed docker pull -q "$repository@${served%%,*}" >/dev/null 2>&1 || rc_st_forget_failure
}

# Whether the services are healthy again is judged afterwards, together with the role's health checks.
rc_st_restore() {
  local moves_names="$1"
  if [ "$moves_names" = yes ]; then
    rc_st_set_aside $(rc_st_containers $rc_st_creates | rc_st_containers_awk '{ print id }') || rc_st_forget_failure
  fi
  if [ -n "$rc_st_stops" ]; then
    rc_st_compose stop $rc_st_stops || rc_st_refused || return
  fi
  if [ -n "$rc_st_creates" ]; then
    rc_st_create --force-recreate $rc_st_creates || return
    rc_st_note_configurations $rc_st_creates || return
  fi
  [ -n "$rc_st_starts" ] || return 0
  rc_st_note_restarts $rc_st_starts
  rc_st_start $rc_st_starts || return
  rc_st_settle 0 '' $rc_st_starts || rc_st_forget_failure
}

# Keeps the first failure in rc_st_lost for `rc_st_report_failure`, so that the other services are still restored.
rc_st_defer_failure() {
  [ -n "$rc_st_lost" ] || rc_st_lost="${rc_code:-container-failed} $rc_detail"
  rc_st_forget_failure
}

rc_st_report_failure() {
  [ -z "$rc_st_lost" ] || rc_fail "${rc_st_lost%% *}" "${rc_st_lost#* }"
}
