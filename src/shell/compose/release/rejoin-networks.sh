# With `network_mode: container:NAME`, a container of any stack keeps the network that NAME had at its start, and knows
# NAME only by the id that it had then.

# Joins the containers again that have lost the network of one in the selected stack. It never fails, because the check
# after the steps names a container that is still cut off.
rc_st_rejoin_followers() {
  local owner_stack="$rc_st_name" all id stack service
  rc_st_may_have_followers || return 0
  all=$(rc_st_inspect) || return 0
  printf '%s\n' "$all" | rc_st_list_followers | while read -r id stack service; do
    case "${rc_st_rejoined-} " in *" $stack/$service "*) continue ;; esac
    rc_st_is_meant_to_run "$id" || continue
    rc_st_has_outlived_owner "$id" || continue
    rc_st_select "$stack" || continue
    rc_st_rejoin "$id" "$service" "$owner_stack" </dev/null
  done
  return 0
}

# Fails if no container uses another's network. That is fixed at its creation, so a run asks about each only once.
rc_st_may_have_followers() {
  local note="$rc_state/runs/${rc_run:--}/unjoined" ids known id modes
  ids=$(rc_ct ps -aq --filter label=com.docker.compose.project) || return 0
  known=$(cat -- "$note" 2>/dev/null)
  set --
  for id in $ids; do
    case $known in *"$id"*) ;; *) set -- "$@" "$id" ;; esac
  done
  [ $# != 0 ] || return 1

  modes=$(rc_ct container inspect -f '{{.HostConfig.NetworkMode}}' "$@" 2>/dev/null) || return 0
  case $modes in *container:*) return 0 ;; esac
  { printf '%s\n' "$@" >>"$note"; } 2>/dev/null
  return 1
}

# A container has an error if the engine or a restore has tried to start it while its network's owner was gone.
rc_st_is_meant_to_run() {
  local id="$1"
  case $(rc_ct_ask "$id" '{{.State.Status}} {{.State.Error}}' 2>/dev/null) in
    running* | restarting* | 'exited '?*) return 0 ;;
    *) return 1 ;;
  esac
}

rc_st_rejoin() {
  local id="$1" service="$2" owner_stack="$3"
  [ "$(rc_st_print_owner_stack "$service")" = "$owner_stack" ] || return 0
  rc_st_is_as_recorded "$service" || return
  rc_st_need_recorded_storage "$service" || return

  if rc_st_has_lost_owner "$id"; then
    rc_st_pin_image "$service" || return
    rc_st_create --force-recreate "$service" || return
    rc_st_note_configurations "$service" || return
  else
    rc_st_compose stop "$service" || return
  fi
  rc_st_start "$service" || return
  # After a failure of the owner, the service may never become healthy.
  [ -n "$rc_code" ] || rc_st_settle 0 '' "$service" || return

  # Others may have joined this service in turn. Each gets one attempt, because an owner may keep restarting.
  rc_st_rejoined="${rc_st_rejoined-} $rc_st_name/$service"
  rc_st_rejoin_followers
}

# Prints the stack whose network the service would join now, or nothing if the named container does not run.
rc_st_print_owner_stack() {
  local service="$1" mode
  mode=$(rc_st_ask_compose config "$service" | awk -v wanted="$service" '
    /^  [^ ]/ { name = $0; gsub(/[ ":]/, "", name) }
    name == wanted && /^    network_mode: / { print $2; exit }')
  case $mode in
    service:*) echo "$rc_st_name" ;;
    container:*) rc_ct_ask "${mode#*:}" '{{if .State.Running}}{{index .Config.Labels "com.docker.compose.project"}}{{end}}' 2>/dev/null ;;
  esac
}

# Joining a network must neither deploy an edit of the stack's files, nor undo a container that someone has replaced.
rc_st_is_as_recorded() {
  local service="$1" found hashes
  found=$(rc_st_containers "$service" | rc_st_containers_awk '{ print image, configuration }' | sort -u)
  [ "$found" = "$(rc_st_service_awk "$service" '{ print image_id, configuration }')" ] || return 1
  [ -n "$rc_st_hashed_sum" ] || return 1
  [ "$(rc_st_sum_sources)" != "$rc_st_hashed_sum" ] || return 0

  hashes=$(rc_st_ask_compose config --hash '*') || return 1
  ! rc_st_reread "$hashes" | grep -qxF -- "$service"
}
