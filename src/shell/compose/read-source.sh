# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# STACK DIGEST: prints where the stack's files came from. That is rollcall's list of them, or the labels of a project
# that rollcall has not recorded. It follows `rc_st_read`.
rc_st_print_source() {
  if rc_st_select "$1"; then rc_st_print_list "$2"; else rc_st_print_origin; fi
}

# DIGEST: the files are compared only if the list has other paths than the declaration.
rc_st_print_list() {
  if [ -f "$rc_st_record.shipped" ]; then
    rc_st_sum=$(cut -c66- "$rc_st_record.shipped" | sha256sum)
    echo "listed $rc_st_name ${rc_st_sum%% *}"
    [ "${rc_st_sum%% *}" != "$1" ] || return 0
    rc_st_paths=$(cut -c66- "$rc_st_record.shipped")
  else
    echo "listed $rc_st_name -"
    rc_st_paths=$(cut -d ' ' -f 3- "$rc_state/written" 2>/dev/null | sort -u)
  fi
  while IFS= read -r rc_st_file; do
    case $rc_st_file in "$rc_st_directory"/*) [ -f "$rc_st_file" ] && [ ! -L "$rc_st_file" ] || continue ;; *) continue ;; esac
    rc_st_state=edited
    ! rc_st_is_as_shipped "$rc_st_file" || rc_st_state=same
    printf 'former %s %s %s\n' "$rc_st_name" "$rc_st_state" "$rc_st_file"
  done <<RC_ALL
$rc_st_paths
RC_ALL
}

# PATH: succeeds if the list has its content, or if rollcall has written that since. See written-files.sh for that record.
rc_st_is_as_shipped() {
  set -- "$1" "$(sha256sum <"$1" | cut -c1-64)"
  grep -qsxF -e "$2 $1" -e "$2 - $1" -e "$2 $(stat -c %Y -- "$1") $1" "$rc_st_record.shipped" "$rc_state/written"
}

# The Compose files are printed only if all containers have the same ones, they exist, and the variables came from .env.
rc_st_print_origin() {
  set -- $(printf '%s\n' "$rc_st_found" | rc_st_containers_awk 'kind == "container" && stack == name { print id }' name="$rc_st_name")
  [ $# != 0 ] || return 0
  rc_st_lines=$(rc_ct container inspect -f '{{$l := .Config.Labels}}image {{index $l "com.docker.compose.service"}} {{.Config.Image}}
{{$own := printf "%s/.env" (index $l "com.docker.compose.project.working_dir") -}}
files {{if eq (or (index $l "com.docker.compose.project.environment_file") $own) $own}}{{index $l "com.docker.compose.project.config_files"}}{{end}}' "$@" 2>/dev/null | sort -u)
  printf '%s\n' "$rc_st_lines" | sed -n "s/^image /origin $rc_st_name image /p"
  rc_st_paths=$(printf '%s\n' "$rc_st_lines" | sed -n 's/^files /=/p')
  case ${rc_st_paths#=} in '' | *[!A-Za-z0-9_./,-]*) return 0 ;; esac
  for rc_st_file in $(printf '%s\n' "${rc_st_paths#=}" | tr , ' '); do [ -f "$rc_st_file" ] || return 0; done
  echo "origin $rc_st_name files ${rc_st_paths#=}"
}
