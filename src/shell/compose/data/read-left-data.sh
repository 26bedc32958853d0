# KEY...: a key is a declared stack, or `STACK SOURCE` for its storage. While one of them has no record, the key `-` gets the lists
# of all other stacks, each line after its stack's name, and without the mounts that have no data.
rc_st_read_left_data() {
  local key left='' is_starting='' stack line
  for key; do
    [ "$key" = - ] || [ -f "$rc_state/stack-${key%% *}" ] || is_starting=yes
  done
  [ -n "$is_starting" ] || return 0

  for stack in $(printf '%s\n' "$rc_state"/stack-* "$rc_state"/left-* | sed 's,.*/[a-z]*-,,; /[.*]/d' | sort -u); do
    printf '%s\n' "$@" | grep -qxF -- "$stack" || left="$left $stack"
  done
  [ -n "$left" ] || return 0
  # Asking a stopped Docker would start it through its socket.
  systemctl -q is-active docker.service || ! systemctl -q is-active docker.socket || return 0

  for stack in $left; do
    if [ -f "$rc_state/stack-$stack" ]; then rc_st_list_data "$stack"; else cat -- "$rc_state/left-$stack"; fi | while IFS= read -r line; do
      case $line in 'mount '*) rc_st_has_data "${line#* * * }" || continue ;; esac
      rc_answer - "$stack $line"
    done
  done
  for key; do
    case $key in *' '*) [ -f "$rc_state/stack-${key%% *}" ] || ! rc_st_has_data "${key#* }" || rc_answer "$key" filled ;; esac
  done
}

rc_st_has_data() {
  local path="$1"
  case $path in /*) ;; *) path=$(timeout 20 docker volume inspect -f '{{.Mountpoint}}' -- "$path" </dev/null) || return ;; esac
  [ "$(rc_print_filling "$path")" = filled ]
}
