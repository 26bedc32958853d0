# Reports a file that no container of some services can read. A key is `STACK SERVICE,… PATH`. The query of the stacks has
# left their containers in rc_st_found. A container that starts as root reads any file, also if it drops that right later.

# CONTAINER PATH: prints the container's uid if it is known not to read the file. The directories above it do not count.
rc_find_denied_uid() {
  local container="$1" path="$2" pid user name first rest uid='' gid='' groups=''
  read -r pid user <<RC_CONTAINER
$(rc_ct container inspect -f '{{.State.Pid}} {{.Config.User}}' "$container")
RC_CONTAINER
  case ${user%%:*} in '' | 0 | root) return ;; esac

  while read -r name first rest; do
    case $name in
      Uid:) uid=$first ;;
      Gid:) gid=$first ;;
      Groups:) groups=$(echo $first $rest | tr ' ' ,) ;;
    esac
  done <"/proc/$pid/status"
  [ -z "$uid" ] || setpriv --reuid="$uid" --regid="$gid" --groups="${groups:-$gid}" \
    /bin/sh -c 'test -r /proc/self/fd/0 || echo "$1"' sh "$uid:$gid" <"$path"
}

rc_check_container_file() {
  local stack="$1" services="$2" path="$3" id project service status denied=''
  [ -f "$path" ] || return 0
  while read -r _ id project service status _; do
    [ "$project $status" = "$stack running" ] || continue
    case ,$services, in *",$service,"*) ;; *) continue ;; esac
    denied=$(rc_find_denied_uid "$id" "$path")
    [ -n "$denied" ] || return 0
  done <<RC_ALL
${rc_st_found-}
RC_ALL
  [ -z "$denied" ] || rc_answer "$rc_key" "$denied"
}

for rc_key; do
  read -r rc_stack rc_services rc_path <<RC_KEY
$rc_key
RC_KEY
  rc_check_container_file "$rc_stack" "$rc_services" "$rc_path"
done
