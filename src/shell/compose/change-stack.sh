# shellcheck shell=sh disable=SC2154,SC2034,SC2086,SC2046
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
$(grep '^service ' "$rc_st_record" 2>/dev/null)" || rc_fail write-failed
}

rc_st_commit() {
  [ "$rc_st_record" = "${rc_st_record%.adopting}" ] || mv -f -- "$rc_st_record" "${rc_st_record%.adopting}" || rc_fail write-failed
}

# SERVICE DIGEST SECRETS IMAGE: records what the service's containers were just created from.
rc_st_note() {
  set -- "$@" $(rc_st_containers "$1" | awk '{ print $10, $12; exit }')
  [ $# = 6 ] || rc_fail container-failed "$1 has no container" || return 1
  rc_st_served=$(rc_ct image inspect -f '{{range .RepoDigests}}{{println .}}{{end}}' "$5" | sed -n 's/.*@//p' | sort -u | paste -sd, -)
  rc_st_set_line "$1" "service $1 $2 $3 $4 $5 ${rc_st_served:--} $6"
}
