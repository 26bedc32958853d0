# shellcheck disable=SC2046,SC2086 # The names of services and the fields of containers contain no spaces.
# While a stack is closed, its containers have no ports and only networks of their own.

rc_st_need_overrides() {
  case ${rc_st_version#v} in
    2.[0-9].* | 2.1[0-9].* | 2.2[0-3].* | 2.24.[0-3] | 2.24.[0-3][!0-9]*)
      rc_fail no-compose "a stack can start closed only with Compose 2.24.4 or later, and the node has $rc_st_version"
      ;;
  esac
}

# The engine would notice a taken port only when the stack opens, and nothing goes back then.
rc_st_need_free_port() {
  local protocol="$1" port="$2" address="$3" listeners
  listeners=$(ss -Hln "--$protocol" "sport = :$port" 2>/dev/null | awk '{ print $4 }')
  case $address in
    '' | 0.0.0.0) ;;
    *) listeners=$(printf '%s\n' "$listeners" | grep -xF -e "$address:$port" -e "0.0.0.0:$port" -e "*:$port") ;;
  esac
  [ -z "$listeners" ] || rc_fail container-failed "port $port is in use, so the release has not begun$(rc_st_name_listener "0:$port ")"
}

rc_st_use_closed_files() {
  rc_st_open_files=$rc_st_files
  rc_st_files="$rc_st_files -f $rc_st_record.closed"
}

rc_st_use_open_files() { rc_st_files=$rc_st_open_files; }

# SERVICE...: the second guard, besides the override file. It asks the engine.
rc_st_need_closed() {
  local template='{{range $port, $_ := .HostConfig.PortBindings}}{{println $port}}{{end}}{{range $name, $_ := .NetworkSettings.Networks}}{{println $name}}{{end}}' found
  found=$(rc_ct container inspect -f "$template" $(rc_st_containers "$@" | rc_st_containers_awk '{ print id }')) || rc_st_fail_engine || return
  found=$(printf '%s\n' "$found" | grep -vE -- '-closed$|^(bridge|none|)$' | paste -sd ' ' -)
  [ -z "$found" ] || rc_fail container-failed "the stack could be reached through $found, so it was not started"
}

# SERVICE...: until they are created again, their containers differ from the record, so the next run opens them.
rc_st_note_closed() {
  local service
  for service; do rc_st_set_line "$service" "$(rc_st_service_awk "$service" '{ $8 = "closed"; print }')" || return; done
}

# UNIT NOTE: from here on, no rollback of the unit runs.
rc_st_end_rollbacks() {
  local unit="$1" note="$2" notes
  for notes in "$rc_state/undo/$unit"/[0-9]*/notes; do
    [ -f "$notes" ] || continue
    printf ' %s' "$note" >>"$notes" && sync -- "$notes" || rc_fail write-failed || return
  done
}

# SERVICE...: Compose leaves a service stopped if its database cannot start, as on a full disk. Docker keeps trying both.
rc_st_resume_stopped() {
  local service image_id id
  [ -n "$rc_st_lost" ] || return 0
  for service; do
    image_id=$(rc_st_service_awk "$service" '{ print image_id }')
    for id in $(rc_st_containers "$service" | rc_st_containers_awk 'image == wanted { print id }' wanted="$image_id"); do
      rc_run_hooks "$rc_state" start "$id"
      rc_ct start "$id" >/dev/null 2>&1
    done
  done
  return 0
}

rc_st_is_closed() { grep -qsx 'closed yes' "$rc_state/data/compose:$rc_st_name/request"; }

# SERVICE...: restores the snapshot from before a closed release, and starts these services. The record and the files are the
# earlier ones again. No boot starts the new containers while the data is on its way.
rc_st_return_data() {
  local starts="$*" data="compose:$rc_st_name" service recorded
  recorded=$(awk "$rc_st_service_fields"' kind == "service" { print service }' "$rc_st_record" | paste -sd ' ' -)
  rc_my_backup prepare-restore "$data" || return
  rc_st_remove_containers $(rc_st_inspect "$rc_st_name" | rc_st_containers_awk '!index(names, " " service " ") { print id }' names=" $recorded ") || return
  for service in $recorded; do
    rc_st_fetch_recorded "$service"
    rc_st_pin_image "$service" || rc_fail backup-missing "the image that $service ran is no longer on the node" || return
  done
  rc_st_stops='' rc_st_creates=$recorded rc_st_starts=''
  rc_st_restore yes && rc_my_backup put-back "$data" && rc_my_backup finish-restore "$data" || return
  rc_st_creates='' rc_st_starts=$starts
  rc_st_restore no
}
