# A prune removes the networks of stopped containers. These remember a network by its id, and so cannot start in the one
# that has replaced it. The same holds for another container whose network they have joined.

# SERVICE...: creates those again that have such a container, from the image that it has. It fails if there is none.
rc_st_recreate_stranded() {
  local status=1 service id image_id image
  for service; do
    read -r id image_id <<RC_ALL
$(rc_st_containers "$service" | rc_st_containers_awk 'status == "exited" || status == "created" { print id, image; exit }')
RC_ALL
    [ -n "$id" ] || continue
    rc_st_has_lost_network "$id" || rc_st_has_lost_owner "$id" || continue
    image=$(rc_st_service_awk "$service" '{ print image }')
    rc_st_point_tag "$image" "$image_id" || continue
    rc_st_create --force-recreate "$service" || return
    rc_st_note_configurations "$service" || return
    status=0
  done
  return "$status"
}

rc_st_has_lost_network() {
  local id="$1" existing
  existing=$(rc_ct network ls -q --no-trunc) || return 1
  rc_ct_ask "$id" '{{range .NetworkSettings.Networks}}{{println .NetworkID}}{{end}}' | grep . | grep -qvxF -- "$existing"
}

# A release that has started closed leaves its stand-ins for the networks.
rc_st_remove_closed_networks() {
  [ -e "$rc_st_record.closed" ] || return 0
  rc_ct network ls --format '{{.Name}}' --filter "label=com.docker.compose.project=$rc_st_name" --filter label=rollcall.closed |
    xargs -r timeout 60 docker network rm >/dev/null 2>&1
  rm -f -- "$rc_st_record.closed"
}
