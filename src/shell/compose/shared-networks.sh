# Reads lines of `rc_st_inspect`, and prints "ID STACK SERVICE" for the containers that use another's network.
rc_st_list_followers() { rc_st_containers_awk 'kind == "container" && $NF == "follower" { print id, stack, service }'; }

# Prints the process id of the container whose network this one has joined: 0 if that is stopped, and "gone" if it was
# removed. It fails for a container with a network of its own.
rc_st_print_owner_pid() {
  local id="$1" mode answer
  mode=$(rc_ct_ask "$id" '{{.HostConfig.NetworkMode}}' 2>/dev/null)
  case $mode in container:*) ;; *) return 1 ;; esac
  answer=$(rc_ct_ask "${mode#*:}" '{{.State.Pid}}' 2>&1)
  case $answer in
    *[Nn]'o such container'*) echo gone ;;
    '' | *[!0-9]*) return 1 ;;
    *) echo "$answer" ;;
  esac
}

rc_st_has_lost_owner() {
  local id="$1"
  [ "$(rc_st_print_owner_pid "$id")" = gone ]
}

# Succeeds if the owner of the container's network is gone, or runs without it. A stopped one is a fault of its own stack.
rc_st_has_outlived_owner() {
  local id="$1" owner_pid pid
  owner_pid=$(rc_st_print_owner_pid "$id") || return 1
  [ "$owner_pid" != 0 ] || return 1
  [ "$owner_pid" != gone ] || return 0
  pid=$(rc_ct_ask "$id" '{{.State.Pid}}' 2>/dev/null) || return 1
  [ "$(readlink "/proc/$pid/ns/net")" != "$(readlink "/proc/$owner_pid/ns/net")" ]
}
