# KEY...: a key is a stack, or `STACK SOURCE` for its storage. While one of them has no record, the key `-` gets the lists of all
# recorded and removed stacks, each line after its stack's name, and without the mounts that have no data. A key does not show
# that a stack is still declared, because a leaving role shares the reading. For `STACK ~SUFFIX`, see `rc_st_answer_twins`.
rc_st_read_left_data() {
  local key is_starting='' stacks stack mounts volumes line
  for key; do
    [ "$key" = - ] || [ -f "$rc_state/stack-${key%% *}" ] || is_starting=yes
  done
  [ -n "$is_starting" ] || return 0

  stacks=$(printf '%s\n' "$rc_state"/stack-* "$rc_state"/left-* | sed 's,.*/[a-z]*-,,; /[.*]/d' | sort -u)
  [ -n "$stacks" ] || return 0
  # Asking a stopped Docker would start it through its socket.
  systemctl -q is-active docker.service || ! systemctl -q is-active docker.socket || return 0
  mounts=$(rc_st_list_mounts)
  volumes=$(timeout 20 docker volume ls --format '{{.Name}} {{.Mountpoint}}')

  for stack in $stacks; do
    if [ -f "$rc_state/stack-$stack" ]; then printf '%s\n' "$mounts" | rc_st_list_data "$stack"; else cat -- "$rc_state/left-$stack"; fi |
      while IFS= read -r line; do
        case $line in 'mount '*) rc_st_has_data "${line#* * * }" "$volumes" || continue ;; esac
        rc_answer - "$stack $line"
      done
  done
  for key; do
    [ "$key" != "${key#* }" ] && [ ! -f "$rc_state/stack-${key%% *}" ] || continue
    case ${key#* } in
      '~'*) rc_st_answer_twins "$key" "$stacks" "$mounts" "$volumes" ;;
      *) if rc_st_has_data "${key#* }" "$volumes"; then rc_answer "$key" filled; fi ;;
    esac
  done
}

# Without containers, nothing may list a stack's mounts. Answers `STACK SOURCE` for each such stack that has data where it would
# keep this storage: a suffix such as /data follows its directory, and one such as _data its name.
rc_st_answer_twins() {
  local key="$1" stacks="$2" mounts="$3" volumes="$4" suffix="${1#* ?}" stack prefix
  for stack in $stacks; do
    ! printf '%s\n' "$mounts" | grep -q "^$stack " || continue
    prefix=$stack
    case $suffix in /*) prefix=$(sed -n 's/^path //p' "$rc_state/stack-$stack") ;; esac
    if [ -n "$prefix" ] && rc_st_has_data "$prefix$suffix" "$volumes"; then rc_answer "$key" "$stack $prefix$suffix"; fi
  done
}

rc_st_has_data() {
  local path="$1" volumes="$2"
  case $path in /*) ;; *) path=$(printf '%s\n' "$volumes" | awk -v name="$path" '$1 "" == name { print substr($0, length(name) + 2) }') ;; esac
  [ "$(rc_print_filling "$path")" = filled ]
}
