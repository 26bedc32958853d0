# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# LINES: a project that was not taken over after all has no record, so its rollback uses a temporary one.
rc_st_assume_record() {
  rc_st_record=$rc_st_record.adopting
  rc_store "${rc_st_record##*/}" "$1" || rc_fail write-failed
}

# SERVICE WAS_RUNNING: starting a service with its earlier files also restores the number of its containers.
rc_st_review_scale() {
  rc_st_pin_image "$1" || :
  [ "$2" = no ] || rc_st_starts="$rc_st_starts $1"
}

# SERVICE INVOCATION IS_JOB WAS_RUNNING HOLDS_DATA: sorts a changed service by what its rollback needs. The record and the files are
# those from before the change again.
rc_st_review() {
  rc_st_own=$(rc_st_containers "$1") || rc_fail no-compose "the container engine stopped answering" || return 1
  rc_st_invocations=$(printf '%s\n' "$rc_st_own" | rc_st_containers_awk 'NF { gsub(/"/, "", started); printf " %s@%s %s ", id, started, status }')
  if ! grep -q "^service $1 " "$rc_st_record"; then
    [ -n "$2" ] || rc_st_remove_containers $(printf '%s\n' "$rc_st_own" | rc_st_containers_awk '{ print id }')
    return
  fi
  [ "$3" = no ] || return 0
  # A container that has lost its name gets it back by being created again.
  [ -z "$2" ] || ! rc_st_is_aside "${2%@*}" || rc_st_invocations=''
  # A recreation that was cut off has left the replacement unstarted, and the engine may still be stopping the old container.
  # A switch notes that itself, which covers a restart too.
  rc_st_unstarted=$(printf '%s\n' "$rc_st_own" | rc_st_containers_awk 'status == "created" && id != old { print id }' old="${2%@*}")
  case $rc_st_invocations in *" $2 running "*)
    [ -n "$rc_st_unstarted" ] || [ -s "$rc_state/stack-$rc_st_name.switch-$1/stopping" ] || return 0
    rc_st_remove_containers $rc_st_unstarted || return 1
    ;;
  esac
  # Even a container that is only created would get a new volume. The other services are still restored.
  if [ "$5" = yes ] && ! rc_st_need_recorded_storage "$1"; then
    [ "$4" = no ] || rc_st_defer_failure
    rc_code='' rc_detail=''
    return 0
  fi
  case $rc_st_invocations in
    *" ${2%@*}@"*) rc_st_stops="$rc_st_stops $1" ;;
    *)
      rc_st_fetch_recorded "$1"
      rc_st_pin_image "$1" || rc_fail backup-missing "the image that $1 ran is no longer on the node" || return 1
      rc_st_creates="$rc_st_creates $1"
      ;;
  esac
  [ "$4" = no ] || rc_st_starts="$rc_st_starts $1"
}

# SERVICE: a prune may have removed the image since its container went. Only root's own logins are at hand here.
rc_st_fetch_recorded() {
  set -- $(awk -v name="$1" "$rc_st_service_fields"' kind == "service" && service == name { sub(/@.*/, "", image); sub(/:[^:\/]*$/, "", image); print image, image_id, served }' "$rc_st_record")
  [ "${3:--}" != - ] && ! rc_ct image inspect "$2" >/dev/null 2>&1 || return 0
  rc_timed docker pull -q "$1@${3%%,*}" >/dev/null 2>&1 || rc_code='' rc_detail=''
}

# MOVES_NAMES: whether the services are healthy again is judged afterwards, together with the role's health checks.
rc_st_restore() {
  [ "$1" = no ] || rc_st_set_aside $(rc_st_containers $rc_st_creates | rc_st_containers_awk '{ print id }') || rc_code='' rc_detail=''
  [ -z "$rc_st_stops" ] || rc_st_compose stop $rc_st_stops || rc_st_refused || return 1
  [ -z "$rc_st_creates" ] || rc_st_create --force-recreate $rc_st_creates || return 1
  [ -n "$rc_st_starts" ] || return 0
  rc_st_note_restarts $rc_st_starts
  rc_st_start $rc_st_starts || return 1
  rc_st_settle 0 '' $rc_st_starts || rc_code='' rc_detail=''
}

# Keeps the first failure for `rc_st_report_failure`, so that the other services are still restored.
rc_st_defer_failure() {
  [ -n "$rc_st_lost" ] || rc_st_lost="${rc_code:-container-failed} $rc_detail"
  rc_code='' rc_detail=''
}

rc_st_report_failure() {
  [ -z "$rc_st_lost" ] || rc_fail "${rc_st_lost%% *}" "${rc_st_lost#* }"
}
