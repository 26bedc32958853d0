# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# Starts the record before any container exists, so that an interrupted install is not taken for someone else's
# project. An adoption keeps its record aside until `rc_st_commit`, so that it is repeated as a whole.
rc_st_begin() {
  local header="$1" adopts="$2" kept='service|hash|hashed|source|storage'
  if [ "$adopts" = yes ]; then
    rc_st_record=$rc_st_record.adopting
    kept=moving
  elif [ ! -e "$rc_st_record" ] && [ -n "$(rc_st_inspect "$rc_st_name")" ]; then
    rc_fail container-failed "the project $rc_st_name has containers that could not be read before this change; apply it again to take them over"
    return
  fi
  rc_st_store '' "$header
$(grep -E "^($kept) " "$rc_st_record" 2>/dev/null)"
}

rc_st_commit() {
  rm -f -- "$rc_st_record.hooks"
  [ "$rc_st_record" != "${rc_st_record%.adopting}" ] || return 0
  mv -f -- "$rc_st_record" "${rc_st_record%.adopting}" || rc_fail write-failed
}

# Records what the service's containers were just created from.
rc_st_note() {
  local service="$1" replicas="$2" secrets="$3" image="$4" digests="$5" found image_id configuration served
  found=$(rc_st_containers "$service" | rc_st_containers_awk '{ print image, configuration; exit }')
  [ -n "$found" ] || rc_fail container-failed "$service has no container" || return
  image_id=${found% *}
  configuration=${found#* }
  served=$(rc_ct image inspect -f '{{range .RepoDigests}}{{println .}}{{end}}' "$image_id" |
    sed -n 's/.*@//p' | sort -u | paste -sd, -)
  rc_st_note_earlier "$service" "$image_id" || return
  rc_st_set_line "$service" "service $service $replicas $secrets $image $image_id ${served:--} $configuration $digests"
}

# Keeps the service's line before it is replaced. The lines name its current and its previous image. Those of removed
# services are dropped, so that their images can be pruned.
rc_st_note_earlier() {
  local service="$1" new_image_id="$2" line kept
  line=$(rc_st_service_awk "$service" '{ print }')
  [ -n "$line" ] || return 0
  kept=$({ printf '%s\n' "$line"; cat -- "$rc_st_record.earlier" 2>/dev/null; } |
    awk -v name="$service" -v new="$new_image_id" "$rc_st_service_fields"'
      NR == FNR { if (kind == "service") deployed[service] = 1; next }
      FNR == 1 { old = image_id }
      (service in deployed) && (service != name || ((old == new || image_id == old) && ++kept <= 10))' "$rc_st_record" -)
  rc_st_store .earlier "$kept"
}

# Points the tag at the image that the service had with this definition. A service whose definition stays only follows
# the others of its tag. A line without a release digest is found by the alias.
rc_st_return_image() {
  local service="$1" alias="$2" release_digest="$3" image="$4" earlier="$rc_st_record.earlier"
  local tag previous_id current_id
  [ -e "$earlier" ] || earlier=/dev/null
  set -- $(awk -v name="$service" -v alias="$alias" -v wanted="$release_digest" -v tag="$image" "$rc_st_service_fields"'
    kind != "service" || service != name { next }
    { is_wanted = NF > 8 ? $10 "" == wanted : $3 "" == alias }
    NR == FNR { if (is_wanted) exit; current = image_id; is_unknown = image == tag }
    is_wanted { is_unknown = 0; print image, image_id, current; exit }
    END { if (is_unknown) print tag, "-" }' "$rc_st_record" "$earlier" 2>/dev/null)
  tag=${1-} previous_id=${2-} current_id=${3-}
  case $tag in '' | *@*) return 0 ;; esac
  if [ "$previous_id" = - ]; then
    rc_fail container-failed "the node has no record of which image $tag was before the release; merge a tag or digest that names it"
    return
  fi
  rc_ct tag "$previous_id" "$tag" 2>/dev/null && return 0
  [ "$(rc_ct image inspect -f '{{.ID}}' "$tag")" != "$current_id" ] ||
    rc_fail container-failed "the previous image of $service is no longer on the node, and $tag is that of the release; pull the previous one there by its digest and roll back again, or merge a tag that names it"
}

# Gives a build the name that Compose uses. In a takeover, the image that runs counts as that build, unless the node has it.
rc_st_use_build() {
  local image="$1" running_id="$2"
  if ! rc_ct image inspect "$image" >/dev/null 2>&1; then
    running_id=$(rc_st_found_image "$running_id" "${image%-rollcall-*}") || return
    rc_ct tag "$running_id" "$image" || return
    printf '%s %s\n' "$running_id" "$image" >>"$rc_state/stack-$rc_st_name.pulled"
  fi
  rc_st_point_tag "$image" "$image"
}

# ID NAME: prints the id of the image that a takeover adopts. The containerd store drops an image when its name is built
# again, even if a container uses it.
rc_st_found_image() {
  local id="$1" name="$2"
  rc_ct image inspect -f '{{.ID}}' "$id" 2>/dev/null | grep . || rc_ct image inspect -f '{{.ID}}' "$name"
}

# NAME ID: points a name at the image that a container had before its takeover.
rc_st_use_found() {
  local name="$1" id="$2"
  id=$(rc_st_found_image "$id" "$name") || return
  rc_st_point_tag "$name" "$id"
}

rc_st_need() {
  local service="$1" path="$2"
  [ -e "$path" ] ||
    rc_fail container-failed "$service mounts $path, which does not exist; add the file to source, or declare it as a file or directory above the stack"
}

# Takes the container name from another service of the stack, which this change replaces or removes.
rc_st_claim_name() {
  local service="$1" name="$2" id holder_stack holder_service
  local template='{{.Id}} {{index .Config.Labels "com.docker.compose.project"}} {{index .Config.Labels "com.docker.compose.service"}}'
  set -- $(rc_ct_ask "$name" "$template" 2>/dev/null)
  id=${1-} holder_stack=${2-} holder_service=${3-}
  if [ "$holder_stack" = "$rc_st_name" ] && [ "$holder_service" != "$service" ]; then
    rc_st_set_aside "$id"
  fi
}

# Succeeds if all of the service's containers already ran at the last call of `rc_st_note_restarts`.
rc_st_has_kept_running() {
  local service="$1" id
  for id in $(rc_st_containers "$service" | rc_st_containers_awk '{ print id }'); do
    case ${rc_st_earlier_restarts-} in *"$id "*) ;; *) return 1 ;; esac
  done
}

# SERVICE...: a database that is stopped while it prepares an empty volume never finishes that, and still starts later.
rc_st_await_first_start() {
  local deadline
  deadline=$(($(date +%s) + rc_st_grace))
  while [ "$(date +%s)" -lt "$deadline" ]; do
    rc_st_containers "$@" | rc_st_containers_awk '
      status == "running" && health ~ /^(-|starting)$/ && restarts == 0 { busy = 1 }
      END { exit !busy }' || return 0
    sleep 1
  done
}

# ID...: stops containers that were created from the earlier files, after the hooks that those had.
rc_st_stop_outdated() {
  rc_st_run_earlier_hooks "$@"
  rc_timed docker stop "$@" >/dev/null
}

# Succeeds if every container of the job has exited with status 0.
rc_st_has_finished() {
  local job="$1"
  rc_st_containers "$job" | rc_st_containers_awk '
    { if (status == "exited" && exit_status == 0) finished++ }
    END { exit NR == 0 || finished != NR }'
}
