# UNITS DATA...: takes the last backups of data that moves to another node. Of its writers, only the UNITS run again.
# Unless all of it is saved, everything runs as before.
hand_over() {
  local cause name all
  shared_units=$1
  shift
  all=$*
  for name; do
    shift
    select_data "$name" || return
    [ -f "$own/handed-over" ] || set -- "$@" "$name"
  done
  if ! for_each take_last_backup "$@"; then
    cause=$problem
    for_each release_services "$@"
    for_each resume_writers "$@"
    fail "$cause; nothing was changed" || return
  fi
  # An earlier attempt may have ended between these two.
  # shellcheck disable=SC2086 # The names contain no spaces.
  for_each retire_writers "$@" && for_each finish_hand_over $all
}

# A stack may turn out to have only settings, or storage that no backup covers. Without its containers, that is unknown.
take_last_backup() {
  back_up stop || return
  [ ! -s "$own/saved" ] || return 0
  cut -f 3 "$work/mounts" | grep -qxF -- "$stack" || fail "it has no storage here" || return
  stop_writers || return
  # A service may write its first file when it stops.
  ! has_data || back_up stop
}

retire_writers() {
  local unit
  [ -z "$stack" ] || docker ps -aq --filter "label=com.docker.compose.project=$stack" | xargs -r docker rm -f >/dev/null ||
    fail "its containers cannot be removed" || return
  store "$own/handed-over" "$(cut -d ' ' -f 2 "$own/saved" 2>/dev/null || echo none)" || return
  rm -f -- "$own/request" "$own/restored" "$own/finished"
  for unit in $shared_units; do rm -f -- "$(hold_file "$unit")"; done
  systemctl daemon-reload
}

finish_hand_over() {
  local unit
  resume_other_containers
  for unit in $shared_units; do start_stopped_units "$unit"; done
  rm -f -- "$own/stopped"
}
