# STACKS SOURCE...: prints the state of these volumes and paths, and of those in the records of the stacks.
rc_st_print_storage() {
  local sources names volumes='' identities source identity
  [ "$rc_st_engine" = running ] || return 0
  sources=$(rc_st_list_sources "$@" | sort -u | grep .) || return 0

  # A client may stop at the first volume that does not exist.
  if names=$(printf '%s\n' "$sources" | grep -v '^/') && ! volumes=$(rc_st_inspect_volumes $names); then
    names=$(rc_ct volume ls -q 2>/dev/null | grep -xF -- "$names") && volumes=$(rc_st_inspect_volumes $names)
  fi
  identities=$(printf '%s\n' "$volumes" | sed -n 's|^[^ ]* local 0 /|/|p' | rc_st_identify_paths)

  while IFS= read -r source; do
    rc_st_locate_storage "$source" "$volumes"
    identity=''
    case $identities in *"<$rc_st_location> "*) identity=${identities#*"<$rc_st_location> "} ;; esac
    printf 'storage '
    rc_st_describe_storage "$rc_st_location" "${identity%%[[:space:]]*}"
    printf ' %s\n' "$source"
  done <<RC_ALL
$sources
RC_ALL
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

# Prints `<PATH> IDENTITY` for the paths of its input.
rc_st_identify_paths() { tr '\n' '\0' | xargs -0 -r timeout -k 5 20 stat -L -c '<%n> %i.%W' -- 2>/dev/null; }
