# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# HEADER ADOPTS: starts the record before any container exists, so that an interrupted install is not taken for someone
# else's project. An adoption keeps its record aside until `rc_st_commit`, so that it is repeated as a whole.
rc_st_begin() {
  if [ "$2" = yes ]; then
    rc_st_record=$rc_st_record.adopting
    rm -f -- "$rc_st_record"
  elif [ ! -e "$rc_st_record" ] && [ -n "$(rc_st_inspect "$rc_st_name")" ]; then
    rc_fail container-failed "the project $rc_st_name has containers that could not be read before this change; apply it again to take them over"
    return 1
  fi
  rc_store "${rc_st_record##*/}" "$1
$(grep -E '^(service|hash|hashed|source|storage) ' "$rc_st_record" 2>/dev/null)" || rc_fail write-failed
}

rc_st_commit() {
  [ "$rc_st_record" != "${rc_st_record%.adopting}" ] || return 0
  mv -f -- "$rc_st_record" "${rc_st_record%.adopting}" || rc_fail write-failed
}

# SERVICE FIRST_DIGEST SECRETS IMAGE DIGESTS: records what the service's containers were just created from.
rc_st_note() {
  set -- "$@" $(rc_st_containers "$1" | rc_st_containers_awk '{ print image, configuration; exit }')
  [ $# = 7 ] || rc_fail container-failed "$1 has no container" || return 1
  rc_st_served=$(rc_ct image inspect -f '{{range .RepoDigests}}{{println .}}{{end}}' "$6" | sed -n 's/.*@//p' | sort -u | paste -sd, -)
  rc_st_note_earlier "$1" "$6" || rc_fail write-failed || return 1
  rc_st_set_line "$1" "service $1 $2 $3 $4 $6 ${rc_st_served:--} $7 $5"
}

# SERVICE IMAGE_ID: keeps the service's line before it is replaced. The lines name its current and its previous image.
# Those of removed services are dropped, so that their images can be pruned.
rc_st_note_earlier() {
  rc_st_line=$(awk -v name="$1" "$rc_st_service_fields"' kind == "service" && service == name' "$rc_st_record")
  [ -n "$rc_st_line" ] || return 0
  rc_store "${rc_st_record##*/}.earlier" "$(
    { printf '%s\n' "$rc_st_line"; cat -- "$rc_st_record.earlier" 2>/dev/null; } | awk -v name="$1" -v new="$2" "$rc_st_service_fields"'
      NR == FNR { if (kind == "service") deployed[service] = 1; next }
      FNR == 1 { old = image_id }
      (service in deployed) && (service != name || ((old == new || image_id == old) && ++kept <= 10))' "$rc_st_record" -
  )"
}

# SERVICE FIRST_DIGEST RELEASE_DIGEST IMAGE: points the tag at the image that the service had with this definition. A service whose
# definition stays only follows the others of its tag. Lines of version 0.4.0 have only the first digest.
rc_st_return_image() {
  rc_st_file=$rc_st_record.earlier
  [ -e "$rc_st_file" ] || rc_st_file=/dev/null
  set -- "$1" $(awk -v name="$1" -v first="$2" -v wanted="$3" -v tag="$4" "$rc_st_service_fields"'
    kind != "service" || service != name { next }
    { is_wanted = NF > 8 ? $NF "" == wanted : $3 "" == first }
    NR == FNR { if (is_wanted) exit; current = image_id; is_unknown = image == tag }
    is_wanted { is_unknown = 0; print image, image_id, current; exit }
    END { if (is_unknown) print tag, "-" }' "$rc_st_record" "$rc_st_file" 2>/dev/null)
  case ${2-@} in *@*) return 0 ;; esac
  [ "$3" != - ] || rc_fail container-failed "the node has no record of which image $2 was before the release; merge a tag or digest that names it" || return 1
  rc_ct tag "$3" "$2" 2>/dev/null || [ "$(rc_ct image inspect -f '{{.ID}}' "$2")" != "${4-}" ] ||
    rc_fail container-failed "the previous image of $1 is no longer on the node, and $2 is that of the release; pull the previous one there by its digest and roll back again, or merge a tag that names it"
}

# SERVICE PATH
rc_st_need() {
  [ -e "$2" ] || rc_fail container-failed "$1 mounts $2, which does not exist; add the file to source, or declare it as a file or directory above the stack"
}

# SERVICE NAME: takes the container name from another service of the stack, which this change replaces or removes.
rc_st_claim_name() {
  set -- "$1" $(rc_ct_ask "$2" '{{.Id}} {{index .Config.Labels "com.docker.compose.project"}} {{index .Config.Labels "com.docker.compose.service"}}' 2>/dev/null)
  [ "${3-}" != "$rc_st_name" ] || [ "${4-}" = "$1" ] || rc_st_set_aside "$2"
}

# SERVICE...: a database that is stopped while it prepares an empty volume never finishes that, and still starts later.
rc_st_await_first_start() {
  rc_st_deadline=$(($(date +%s) + rc_st_grace))
  while [ "$(date +%s)" -lt "$rc_st_deadline" ] &&
    rc_st_containers "$@" | rc_st_containers_awk 'status == "running" && health ~ /^(-|starting)$/ && restarts == 0 { busy = 1 } END { exit !busy }'; do
    sleep 1
  done
}
