# Writes one line for each mount of each container to $work/mounts, with tabs between the fields:
# CONTAINER PID STACK SERVICE TYPE IS_WRITABLE VOLUME SOURCE TARGET. A one-off container has no stack. $work/subpaths gets VOLUME SUBPATH.
list_mounts() {
  local ids template
  template='{{$c := .}}{{$l := .Config.Labels}}{{range .Mounts}}{{$c.ID}}{{"\t"}}{{$c.State.Pid}}{{"\t" -}}
{{if eq (index $l "com.docker.compose.oneoff") "False"}}{{index $l "com.docker.compose.project"}}{{else}}-{{end}}{{"\t" -}}
{{or (index $l "com.docker.compose.service") "-"}}{{"\t"}}{{.Type}}{{"\t"}}{{.RW}}{{"\t"}}{{or .Name "-"}}{{"\t" -}}
{{or .Source "-"}}{{"\t"}}{{.Destination}}{{"\n"}}{{end}}{{range .HostConfig.Mounts}}{{json .}}{{"\n"}}{{end}}'
  : >"$work/mounts"
  : >"$work/subpaths"
  if [ -z "$stack" ] && ! systemctl -q is-active docker.service; then return 0; fi
  # A container may be removed between the two calls.
  for _ in 1 2 3; do
    ids=$(timeout 60 docker ps -aq) || break
    [ -n "$ids" ] || return 0
    # shellcheck disable=SC2086 # One word for each container.
    timeout 60 docker container inspect -f "$template" $ids >"$work/listed" 2>/dev/null || continue
    sort -t "$tab" -k3,4 -k9,9 "$work/listed" | sed '/^$/d; /^{/d' >"$work/mounts"
    sed -n 's/^{.*"Source":"\([^"]*\)".*"Subpath":"\([^"]*\)".*/\1\t\2/p' "$work/listed" >"$work/subpaths"
    return 0
  done
  fail "Docker does not answer"
}

# Writes the selected data's storage to $work/storage, as KEY MOUNT SOURCE PATH with tabs between them. What lies inside
# it and is no part of it goes to $work/excluded, as patterns. The keys of mounts that nothing covers go to $work/uncovered.
list_storage() {
  : >"$work/covered"
  : >"$work/uncovered"
  list_mounts || return
  list_shares >"$work/shares"
  values_of exclude "$own/declared" >"$work/others"
  list_other_data >>"$work/others"
  if is_local_repository; then printf '%s\n' "${repositories#local:}" >>"$work/others"; fi
  if [ -n "$stack" ]; then
    classify_mounts && cover_without_containers && cover_added_storage || return
  else
    cover "${data#directory:}" - - "${data#directory:}" || return
  fi
  list_skipped_subdirectories >>"$work/others"
  exclude_shares
  awk -F "$tab" '
    NR == FNR { paths[NR] = $4; count = NR; next }
    { for (i = 1; i <= count; i++) if (index($4, paths[i] "/") == 1 || (paths[i] == $4 && i < FNR)) next; print }
  ' "$work/covered" "$work/covered" >"$work/storage"
  tr '\n' '\0' <"$work/others" | xargs -0 -r readlink -m -- | awk -F "$tab" '
    FILENAME != "-" { paths[$4]; next }
    { is_inside = 0 }
    { for (path in paths) if (index(path "/", $0 "/") == 1) next; else if (index($0, path "/") == 1) is_inside = 1 }
    is_inside' "$work/covered" - | escape_patterns >"$work/excluded" || fail_to_write || return
  echo "*/$swap_name" >>"$work/excluded" || fail_to_write
}

# Prints the paths of the keys that `data` leaves out below a covered one, such as VOLUME/cache. A link there is saved,
# because leaving out its target would lose other data.
list_skipped_subdirectories() {
  local path
  values_of skip "$own/declared" | awk -F "$tab" '
    FILENAME != "-" { paths[$1] = $4; next }
    { for (key in paths) if (index($0, key "/") == 1) print paths[key] substr($0, length(key) + 1) }' "$work/covered" - |
    while IFS= read -r path; do
      [ "$(readlink -m -- "$path")" != "$path" ] || printf '%s\n' "$path"
    done
}

# A file belongs to one stack or directory only, so that no restore reverts it under the writers of another.
list_other_data() {
  local name
  set --
  for name in $(list_data); do
    case $name in
      "$data") ;;
      directory:*) echo "${name#directory:}" ;;
      *) set -- "$@" "${name#compose:}" ;;
    esac
  done
  list_shipped "$@"
  list_own_binds "$@"
}

# STACK...: prints the name and the directory of each, with a tab between them. It starts no process, because a node may have a hundred.
list_stack_directories() {
  local name line directory
  for name; do
    directory=''
    while IFS= read -r line; do
      case $line in 'path '*) directory=${line#path } && break ;; esac
    done <"$state/stack-$name"
    printf '%s\t%s\n' "$name" "$directory"
  done 2>/dev/null
}

# STACK...: prints the paths in their directories to which they write.
list_own_binds() {
  list_stack_directories "$@" | awk -F "$tab" '
    FILENAME == "-" { directory[$1] = $2; next }
    ($3 in directory) && $5 == "bind" && $6 == "true" && index($8 "/", directory[$3] "/") == 1 { print $8 }' - "$work/mounts"
}

# Prints the mount points of file systems that other machines may use too.
list_shares() {
  awk '$3 ~ /^(nfs4?|cifs|smb3|ceph|9p|virtiofs|lustre|gfs2|ocfs2|fuse\..*)$/ { print $2 }' /proc/self/mounts | sed 's/\\040/ /g'
}

exclude_shares() {
  local share
  cut -f 4 "$work/covered" >"$work/paths"
  while IFS= read -r share; do
    if grep -qxF -- "$share" "$work/paths" || ! is_within_any "$share" "$work/paths"; then continue; fi
    if list_skipped_subdirectories | grep -qxF -- "$share"; then continue; fi
    printf '%s\n' "$share" | tee -a "$work/uncovered" >>"$work/others"
  done <"$work/shares"
}

# Someone may have pruned a stopped container. Its service keeps the storage that it had in the last backup.
cover_without_containers() {
  local key mount path
  list_saved "$own/saved-record" >"$work/former"
  [ -s "$work/former" ] || list_saved "$own/record" >"$work/former"
  while IFS=$tab read -r key mount _ _ _ _ path; do
    values_of service "$state/stack-$stack" | cut -d ' ' -f 1 | grep -qxF -- "${mount%%:*}" || continue
    if cut -f 3,4 "$work/mounts" | grep -qxF -- "$stack$tab${mount%%:*}"; then continue; fi
    [ -z "$(live_container "${mount%%:*}" </dev/null)" ] || continue
    values_of skip "$own/declared" | grep -qxF -- "$key" || cover "$key" "$mount" "$path" "$path" || return
  done <"$work/former"
}

# A closed release also saves and restores the storage that only its new version mounts.
cover_added_storage() {
  local key path
  { values_of extra "$work/added" && values_of extra "$own/request"; } >"$work/extra"
  while IFS=$tab read -r key path; do cover "$key" - "$path" "$path" || return; done <"$work/extra"
}

escape_patterns() { sed 's/[][*?\\]/\\&/g'; }

cover() {
  local key="$1" mount="$2" source="$3" path="$4"
  path=$(readlink -m -- "$path")
  if is_within "$state" "$path"; then fail "$key contains $state, and cannot be backed up or restored" || return; fi
  printf '%s\t%s\t%s\t%s\n' "$key" "$mount" "$source" "$path" >>"$work/covered"
}

# STACK...: prints the paths of the files that rollcall has shipped to their directories.
list_shipped() {
  local name
  list_stack_directories "$@" | awk -F "$tab" '{ print $2 "/.env" }'
  for name; do
    shift
    [ ! -f "$state/stack-$name.shipped" ] || set -- "$@" "$state/stack-$name.shipped"
  done
  [ $# = 0 ] || cut -d ' ' -f 2- "$@"
}

# A key is a volume's name, a path, or SERVICE:TARGET for a volume without a name.
classify_mounts() {
  local directory project service type is_writable volume source target key path use
  directory=$(values_of path "$state/stack-$stack")
  list_shipped "$stack" >"$work/shipped"
  cat -- "$work/shipped" >>"$work/others"
  # What git, other data or the repository has.
  cp -- "$work/others" "$work/elsewhere" || fail_to_write || return
  awk -F "$tab" -v stack="$stack" '$3 == stack && $5 == "volume" && !seen[$7]++ { print $7 }' "$work/mounts" |
    locate_volumes >"$work/volume-paths" || fail "Docker does not answer" || return
  while IFS=$tab read -r _ _ project service type is_writable volume source target; do
    [ "$project" = "$stack" ] || continue
    key=$source path=$source use=uncovered
    case $type in
      volume)
        key=$volume
        if printf '%s\n' "$volume" | grep -qE '^[0-9a-f]{64}$'; then key=$service:$target; fi
        path=$(awk -F "$tab" -v volume="$volume" '$1 "" == volume { print $2 }' "$work/volume-paths")
        if [ "$path" = "$source" ]; then use=include; elif [ -n "$path" ]; then use=presumed; fi
        ;;
      bind)
        is_storage "$source" || continue
        path=$(readlink -m -- "$source")
        use=presumed
        if is_within "$path" "$(readlink -m -- "$directory")" && ! is_within_any "$path" "$work/shares"; then use=include; fi
        ;;
      *) continue ;;
    esac
    if [ "$is_writable" != true ]; then
      # No container's backup has what only the node or a job of its operator writes.
      use=none
      [ "$type" != volume ] || is_mounted_writable "$source" || use=uncovered
    fi
    case $target/ in /run/* | /var/run/*) use=none ;; esac
    if values_of include "$own/declared" | grep -qxF -- "$key"; then use=include; fi
    if values_of skip "$own/declared" | grep -qxF -- "$key"; then use=skip; fi
    if values_of saved "$work/added" | grep -qxF -- "$key"; then use=include; fi
    [ "$use" != presumed ] || use=$(presume_use "$key" "$path")
    case "$use $path" in
      'include /'*) cover "$key" "$service:$target" "$source" "$path" || return ;;
      'none '*) ;;
      'skip '*) printf '%s\n' "${path:-$source}" >>"$work/others" ;;
      *) printf '%s\n' "$key" >>"$work/uncovered" ;;
    esac
  done <"$work/mounts"
}

# Prints what becomes of a writable path outside the stack's directory, about which the role says nothing.
presume_use() {
  local key="$1" path="$2" real
  real=$(readlink -m -- "$path")
  if printf '%s\n' "$path" "$real" | grep -qE -- "$host_paths" || is_within "$state" "$real" || is_within_any "$real" "$work/shares"; then
    echo uncovered
  elif is_within_any "$path" "$work/elsewhere" || is_within_any "$real" "$work/elsewhere"; then
    echo none
  elif was_saved "$key" || ! is_too_large "$real"; then
    echo include
  else
    echo uncovered
  fi
}

# Succeeds if the last backup has files of it, or the snapshot that is being restored.
was_saved() {
  local key="$1"
  { list_filled_keys && values_of filled "$own/lists/$(values_of snapshot "$own/request").record"; } | grep -qxF -- "$key"
}

# It stops reading at the limit, because a disk of media may have millions of files.
is_too_large() {
  local path="$1"
  find "$path" -type f -printf '%s\n' 2>/dev/null |
    awk -v limit="$max_unasked_gib" '{ sum += $1 } sum > limit * 2 ^ 30 { is_over = 1; exit } END { exit !is_over }'
}

is_mounted_writable() {
  local source="$1"
  cut -f 6,8 "$work/mounts" | grep -qxF -- "true$tab$source"
}

# Reads the names of volumes, and prints NAME PATH. A share has no path on this node.
locate_volumes() {
  xargs -r timeout 60 docker volume inspect -f '{{.Name}}{{"\t"}}{{if eq .Driver "local"}}{{if not .Options}}{{.Mountpoint}}{{else if eq (index .Options "type") "none" "bind"}}{{index .Options "device"}}{{end}}{{end}}'
}

# Prints the part of a volume's path that a container has at a target. Docker lists a `subpath` only among the container's
# settings, and a template cannot name it before version 26.
find_mounted_path() {
  local container="$1" target="$2" path="$3" mounts='' subpath part
  [ -z "$container" ] ||
    mounts=$(timeout 60 docker container inspect -f '{{range .HostConfig.Mounts}}{{.Target}}{{"\t"}}{{json .}}{{"\n"}}{{end}}' "$container" </dev/null) || return
  subpath=$(printf '%s\n' "$mounts" | target=$target awk -F "$tab" '{ sub(/\/+$/, "", $1) } $1 == ENVIRON["target"]' |
    sed -n 's/.*"Subpath":"\([^"]*\)".*/\1/p')

  part=$(readlink -m -- "$path/$subpath")
  is_within "$part" "$path" && printf '%s\n' "$part"
}

# Prints the parts of covered volumes that containers mount, like the lines of $work/covered.
list_subpaths() {
  awk -F "$tab" -v OFS="$tab" 'FILENAME == ARGV[1] { paths[$1] = $4; next }
    { gsub(/^\.\/|\/+$/, "", $2) }
    $1 in paths { print $1 "/" $2, "-", "-", paths[$1] "/" $2 }' "$work/covered" "$work/subpaths"
}

is_storage() {
  local path="$1"
  case $path/ in /run/* | /var/run/* | /dev/* | /proc/* | /sys/* | /etc/localtime/ | /etc/timezone/) return 1 ;; esac
  if [ -e "$path" ] && [ ! -d "$path" ] && [ ! -f "$path" ]; then return 1; fi
  ! grep -qxF -- "$path" "$work/shipped"
}

# PATH EXPRESSION...: runs find on one path, without what is excluded.
walk() {
  local path="$1" pattern
  shift
  while IFS= read -r pattern; do set -- -path "$pattern" -prune -o "$@"; done <"$work/excluded"
  find "$path" "$@"
}

# EXPRESSION...: the same for all storage that exists.
walk_storage() {
  local path status=0
  while IFS=$tab read -r _ _ _ path; do
    [ ! -e "$path" ] || walk "$path" "$@" || status=1
  done <"$work/storage"
  return "$status"
}

# Prints the files, the bytes and the kilobytes on disk below a path. restic saves no socket.
measure() {
  local path="$1"
  { [ ! -e "$path" ] || walk "$path" ! -type s -printf '%y %s %k %n %D:%i\n' 2>/dev/null; } |
    awk '$1 == "d" || $4 == 1 || !seen[$5]++ { used += $3 } $1 != "d" { files++ } $1 == "f" { bytes += $2 } END { printf "%.0f\t%.0f\t%.0f\n", files, bytes, used }'
}

has_files() {
  local path="$1"
  [ -e "$path" ] && [ -n "$(walk "$path" ! -type d ! -type s -print -quit)" ]
}

# Prints CONTAINER PID STACK KEY for each container that can write to the storage, whatever stack it belongs to.
list_writers() {
  local id pid project source real key used path
  awk -F "$tab" '$6 == "true" && $8 != "-"' "$work/mounts" | while IFS=$tab read -r id pid project _ _ _ _ source _; do
    real=$(readlink -m -- "$source")
    while IFS=$tab read -r key _ used path; do
      if [ "$source" = "$used" ] || is_within "$real" "$path" || is_within "$path" "$real"; then echo "$id $pid $project $key"; fi
    done <"$work/storage"
  done
}
