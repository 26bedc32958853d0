# shellcheck disable=SC2046,SC2086 # The fields of records and of containers contain no spaces.
# These functions need the stack's files and Compose only for hooks. Its `.stopped` file has a line `ID POLICY` for each container.

rc_st_open_containers() {
  rc_st_name=$1
  rc_st_record=$rc_state/stack-$rc_st_name
  rc_st_await_engine
}

# Docker would start a stopped container with `restart: always` at the next boot. Each policy is on disk before it changes.
rc_st_turn_restarts_off() {
  local containers ids policies=''
  local template='{{printf "%.12s" .ID}} {{with .HostConfig.RestartPolicy}}{{or .Name "no"}}{{with .MaximumRetryCount}}:{{.}}{{end}}{{end}}'
  containers=$(rc_st_inspect "$rc_st_name") || rc_st_fail_engine || return
  ids=$(printf '%s\n' "$containers" | rc_st_containers_awk 'NF { print id }')
  [ -z "$ids" ] || policies=$(rc_ct container inspect -f "$template" $ids) || rc_st_fail_engine || return

  # A repeated stop must keep the policies that the first one found.
  rc_st_store .stopped "$({
    cat -- "$rc_st_record.stopped" 2>/dev/null
    printf '%s\n' "$policies"
  } | awk 'NF && !seen[$1]++')" || return
  rc_flush_disks
  [ -z "$ids" ] || rc_st_said=$(rc_ct update --restart no $ids 2>&1 >/dev/null) || rc_st_refused
}

# SERVICE...: stops all containers of the stack except theirs.
rc_st_stop_all_but() {
  local containers ids
  containers=$(rc_st_inspect "$rc_st_name") || rc_st_fail_engine || return
  ids=$(printf '%s\n' "$containers" | rc_st_containers_awk 'NF && !index(spared, " " service " ") { print id }' spared=" $* ")
  [ -z "$ids" ] || rc_st_stop $ids
}

# A prune may have removed some of the containers.
rc_st_restore_restarts() {
  local containers id policy
  [ -e "$rc_st_record.stopped" ] || return 0
  containers=$(rc_st_inspect "$rc_st_name") || rc_st_fail_engine || return
  while read -r id policy; do
    case $containers in *"container $id "*) ;; *) continue ;; esac
    rc_st_said=$(rc_ct update --restart "$policy" "$id" 2>&1 >/dev/null </dev/null) || rc_st_refused || return
  done <"$rc_st_record.stopped"
  rc_flush_disks
  rm -f -- "$rc_st_record.stopped"
}

# ID...: starts them one after the other.
rc_st_start_again() {
  local id
  for id; do
    rc_run_hooks "$rc_state" start "$id"
    rc_timed docker start "$id" >/dev/null || rc_fail container-failed || return
  done
}
