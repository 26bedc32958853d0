# STACKS SOURCE...: prints the state of these volumes and paths, and of those in the records of the stacks.
rc_st_print_storage() {
  local sources names volumes='' known source
  [ "$rc_st_engine" = running ] || return 0
  sources=$(rc_st_list_sources "$@" | sort -u | grep .) || return 0

  # A client may stop at the first volume that does not exist.
  if names=$(printf '%s\n' "$sources" | grep -v '^/') && ! volumes=$(rc_st_inspect_volumes $names); then
    names=$(rc_ct volume ls -q 2>/dev/null | grep -xF -- "$names") && volumes=$(rc_st_inspect_volumes $names)
  fi
  known=$(printf '%s\n' "$sources" "$volumes" | sed -n 's|^[^/ ]* local 0 /|/|; /^\//p' | rc_st_describe_directories)

  while IFS= read -r source; do
    rc_st_locate_storage "$source" "$volumes"
    rc_st_print_state "$source" "$known"
  done <<RC_ALL
$sources
RC_ALL
}

rc_st_print_state() {
  local source="$1" known="$2" IFS line
  IFS='
'
  for line in $known; do
    [ "${line#* * }" = "$rc_st_location/" ] || continue
    printf 'storage %s %s\n' "${line%% /*}" "$source"
    return 0
  done
  printf 'storage %s %s\n' "$(rc_st_describe_storage "$rc_st_location")" "$source"
}

# STACKS SOURCE...
rc_st_list_sources() {
  local stacks="$1" stack
  shift
  printf '%s\n' "$@"
  set --
  for stack in $stacks; do
    [ ! -f "$rc_state/stack-$stack" ] || set -- "$@" "$rc_state/stack-$stack"
  done
  [ $# = 0 ] || sed -n 's/^storage [^ ]* [^ ]* [^ ]* //p' "$@"
}

# Prints STATE IDENTITY PATH/ for those directories of its input whose first level shows their state. It gives up on
# very large ones.
rc_st_describe_directories() {
  local path
  set --
  while IFS= read -r path; do set -- "$@" "$path/"; done
  [ $# != 0 ] || return 0
  {
    timeout -k 1 5 stat -L -c '%i.%W %n' -- "$@"
    timeout -k 1 5 find "$@" -maxdepth 0 -type d -empty -printf 'empty %H\n'
    timeout -k 1 5 find "$@" -mindepth 1 -maxdepth 1 ! -name pgsql_tmp_rollcall ! -type d -printf 'filled %H\n' | head -n 5000
  } 2>/dev/null | awk '
    { word = $1; path = substr($0, length(word) + 2) }
    word !~ /^(empty|filled)$/ { identities[path] = word; next }
    (path in identities) && !seen[path]++ { print word, identities[path], path }'
}
