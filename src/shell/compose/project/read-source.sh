# Prints where the stack's files came from. That is rollcall's list of them, or the labels of a project that rollcall
# has not recorded. It follows `rc_st_read`.
rc_st_print_source() {
  local stack="$1" list_digest="$2"
  if rc_st_select "$stack"; then rc_st_print_list "$list_digest"; else rc_st_print_origin; fi
}

# The files are compared only if the list has other paths than the declaration.
rc_st_print_list() {
  local declared_digest="$1" sum paths path state
  if rc_st_has_sum list "$declared_digest"; then
    echo "listed $rc_st_name $declared_digest"
    return 0
  elif [ -f "$rc_st_record.shipped" ]; then
    sum=$(cut -c66- "$rc_st_record.shipped" | sha256sum)
    echo "listed $rc_st_name ${sum%% *}"
    [ "${sum%% *}" != "$declared_digest" ] || return 0
    paths=$(cut -c66- "$rc_st_record.shipped")
  else
    echo "listed $rc_st_name -"
    paths=$(cut -d ' ' -f 3- "$rc_state/written" 2>/dev/null | sort -u)
  fi
  while IFS= read -r path; do
    case $path in "$rc_st_directory"/*) ;; *) continue ;; esac
    if [ ! -f "$path" ] || [ -L "$path" ]; then continue; fi
    if rc_st_is_as_shipped "$rc_st_name" "$path"; then state=same; else state=edited; fi
    printf 'former %s %s %s\n' "$rc_st_name" "$state" "$path"
  done <<RC_ALL
$paths
RC_ALL
}

# Prints `STACK image SERVICE IMAGE` and `STACK files PATHS` for all projects.
# shellcheck disable=SC2046 # Ids contain no spaces.
rc_st_inspect_origins() {
  rc_ct container inspect -f '{{$l := .Config.Labels}}{{$stack := urlquery (index $l "com.docker.compose.project") -}}
{{$stack}} image {{urlquery (index $l "com.docker.compose.service")}} {{.Config.Image}}
{{$own := printf "%s/.env" (index $l "com.docker.compose.project.working_dir") -}}
{{$stack}} files {{if eq (or (index $l "com.docker.compose.project.environment_file") $own) $own}}{{json (index $l "com.docker.compose.project.config_files")}}{{end}}' \
    $(printf '%s\n' "$rc_st_found" | rc_st_containers_awk 'kind == "container" { print id }') 2>/dev/null | tr -d '"' | sort -u
}

# The Compose files are printed only if all containers have the same ones, they exist, and the variables came from .env.
rc_st_print_origin() {
  local lines paths path
  case $rc_st_found in *" $rc_st_name "*) ;; *) return 0 ;; esac
  [ -n "$rc_st_origins" ] || rc_st_origins=$(rc_st_inspect_origins)
  lines=$(printf '%s\n' "$rc_st_origins" | sed -n "s/^$rc_st_name //p")
  printf '%s\n' "$lines" | sed -n "s/^image /origin $rc_st_name image /p"
  paths=$(printf '%s\n' "$lines" | sed -n 's/^files /=/p')
  paths=${paths#=}
  case $paths in '' | *[!A-Za-z0-9_./,-]*) return 0 ;; esac
  for path in $(printf '%s\n' "$paths" | tr , ' '); do
    [ -f "$path" ] || return 0
  done
  echo "origin $rc_st_name files $paths"
}
