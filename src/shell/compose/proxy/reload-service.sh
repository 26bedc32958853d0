# Reloads a service under `reload_with`. Its commands run in its own containers, which see the new files.

# Sets rc_st_ids to the service's running containers, and fails if it has none.
rc_st_find_running() {
  local service="$1" own
  own=$(rc_st_containers "$service") || rc_st_fail_engine || return
  rc_st_ids=$(printf '%s\n' "$own" | rc_st_containers_awk 'status == "running" { print id }')
  [ -n "$rc_st_ids" ] || rc_fail container-failed "$service cannot be reloaded, because it does not run"
}

# SERVICE PATH...: with an outdated mount of a single file, a reload would succeed, and change nothing.
rc_st_need_current_files() {
  local service="$1" id path
  shift
  rc_st_find_running "$service" || return
  for id in $rc_st_ids; do
    for path; do
      rc_st_sees_files "$id" "$path" && continue
      rc_fail container-failed "$service still sees an earlier $path, because that file was replaced on the node; run docker restart $id there once, and retry"
      return
    done
  done
}

# SERVICE PATH...: succeeds if a running container of the service still sees an earlier one of these files.
rc_st_has_stale_file() {
  local service="$1" id path
  shift
  for id in $(rc_sw_list_running "$rc_st_name" "$service"); do
    for path; do
      rc_st_sees_files "$id" "$path" || return 0
    done
  done
  return 1
}

# SERVICE: restarts a service in place of its reload, which mounts its files again.
rc_st_remount_files() {
  local service="$1"
  rc_st_note_reload "$service" || return
  echo "$service is restarted, because a file that it mounts was replaced on the node"
  rc_st_compose stop "$service" || rc_st_refused || return
  rc_st_start "$service" || return
  rc_st_settle 0 '' "$service"
}

# CODE WHAT ID WORD...: runs a command in a container.
rc_st_exec() {
  local code="$1" what="$2"
  shift 2
  rc_st_quote_failure "$code" "$what" rc_timed docker exec "$@"
}

# CODE WHAT COMMAND...: fails with this code and the end of the command's output.
rc_st_quote_failure() {
  local code="$1" what="$2" log="$rc_st_record.log" status output
  shift 2
  rc_my_bounded "$@" >"$log" 2>&1
  status=$? rc_st_last_status=$?
  output=$(rc_excerpt 3 <"$log" | rc_tail 1500)
  [ "$status" = 0 ] || cat -- "$log"
  rm -f -- "$log"
  if [ "$status $rc_code" = '124 step-timeout' ]; then
    rc_detail="$what is still running after $rc_timeout seconds; its command must end, and not serve"
  fi
  [ "$status" = 0 ] || rc_fail "$code" "$what failed with status $status
$output"
}

# SERVICE WORD...
rc_st_validate_files() {
  local service="$1" id
  shift
  rc_st_find_running "$service" || return
  for id in $rc_st_ids; do
    rc_st_exec config-refused "the validation of $service" "$id" "$@" || return
  done
}

# SERVICE WORD...: validates the files that its containers would get from a restart.
rc_st_validate_for_restart() {
  local service="$1" id
  shift
  rc_st_find_running "$service" || return
  for id in $rc_st_ids; do
    if rc_st_sees_files "$id"; then
      rc_st_exec config-refused "the validation of $service" "$id" "$@"
    else
      rc_st_quote_failure config-refused "the validation of $service" rc_st_run_as_restarted "$id" "$@"
    fi || return
  done
}

# CHECK SERVICE WORD...: validates restored files with the function CHECK. The words may belong to the version that was
# just removed, so those that the node has kept of the earlier one overrule them. A command that cannot start refuses nothing.
rc_st_check_restored() {
  local check="$1" service="$2" kept
  shift
  rc_st_last_status=''
  "$check" "$@" && return 0
  [ "$rc_code" = config-refused ] || return 1
  if kept=$(rc_st_read_validation "$rc_st_name" "$service"); then
    rc_st_forget_failure
    eval "set -- $kept"
    "$check" "$service" "$@" && return 0
  fi
  case $rc_st_last_status in 126 | 127) rc_st_forget_failure ;; *) return 1 ;; esac
}

# SERVICE OTHERS WORD...: validates the files of a service that runs and is about to be restarted, because it would not
# start with files that it refuses. They may name one of the OTHERS, which the same step is going to start.
rc_st_check_restart() {
  local service="$1" others="$2" running
  shift 2
  running=$(rc_sw_list_running "$rc_st_name" "$service") || rc_st_fail_engine || return
  [ -n "$running" ] || return 0
  rc_st_validate_for_restart "$service" "$@" && return 0
  if [ -n "$others" ]; then
    rc_st_forget_failure
    rc_st_start $others || return
    rc_st_validate_for_restart "$service" "$@" && return 0
  fi
  rc_fail config-refused "$service keeps running, and is not restarted: $rc_detail"
}

# SERVICE [refused]: records that this run may have loaded new files, so that only then its rollback reloads the service.
rc_st_note_reload() {
  rc_st_store .reloads "$(tail -n 50 "$rc_st_record.reloads" 2>/dev/null; echo "$rc_run $*")"
}

# SERVICE [refused]
rc_st_was_reloaded() {
  grep -qsxF -- "$rc_run $*" "$rc_st_record.reloads"
}

# SERVICE WORD...: reloads a service in a change.
rc_st_load_files() {
  local service="$1"
  rc_st_note_reload "$service" || return
  rc_st_has_loaded=''
  rc_st_reload "$@" && return 0
  [ -n "$rc_st_has_loaded" ] || rc_st_note_reload "$service" refused
  return 1
}

# SERVICE WORD...: sets rc_st_has_loaded once one of the service's containers has loaded the files.
rc_st_reload() {
  local service="$1" id
  shift
  rc_st_find_running "$service" || return
  for id in $rc_st_ids; do
    rc_st_reload_container "$service" "$id" "$@" || return
    rc_st_has_loaded=yes
  done
}

# STACK SERVICE WORD...: reloads a proxy of any stack, and prints why it has refused.
rc_st_try_reload() {
  local stack="$1" service="$2" rc_st_record="$rc_state/stack-$1" id
  shift 2
  for id in $(rc_sw_list_running "$stack" "$service"); do
    rc_st_reload_container "$service" "$id" "$@" >/dev/null && continue
    printf '%s\n' "$rc_detail"
    return 1
  done
}

# SERVICE ID WORD...: a reload is often only a signal, whose sender learns nothing, so a server must start a new worker.
rc_st_reload_container() {
  local service="$1" id="$2" pid master workers='' since
  shift 2
  rc_sw_keep_connections "$(rc_ct_ask "$id" '{{.State.Pid}}')"
  for pid in $(rc_list_container_servers | sed -n "s/^$id //p"); do
    rc_select_server "$pid" && [ -n "$rc_server_command" ] || continue
    printf '%s\n' "$*" | grep -qE -- "$rc_server_command" || continue
    master=$pid workers=$(rc_list_workers "$pid")
    [ -z "$workers" ] || break
  done
  since=$(date +%s.%N)
  rc_st_exec container-failed "the reload of $service" "$id" "$@" || return
  [ -n "$workers" ] || return 0
  rc_st_await_worker "$id" "$since" "$master" "$workers" && return 0
  rc_fail config-refused "$rc_server_name in $service has not loaded its new files
$(rc_st_logged "$id" "$since" "$rc_server_cause" || rc_st_logged "$id" "$since" "$rc_server_gave_up" ||
    echo "it has started no new worker, and logged no cause; read its error log, and check that run reloads $rc_server_name too")"
}

# Waits for a worker that is not among the old ones. It must be seen twice, because HAProxy 3.1 and later start it before
# they read the files. The command may also have replaced the whole server.
rc_st_await_worker() {
  local id="$1" since="$2" master="$3" old="$4" deadline earlier fresh='' pid
  deadline=$(($(date +%s) + rc_st_grace))
  while [ "$(date +%s)" -lt "$deadline" ]; do
    earlier=$fresh
    [ -d "/proc/$master" ] || [ -n "$(rc_ct ps -q --filter "id=$id" --filter status=running)" ] || return 1
    fresh=$(for pid in $(rc_list_container_servers | sed -n "s/^$id //p"); do rc_list_workers "$pid"; done | grep -vxF -- "$old")
    if [ -n "$earlier" ] && printf '%s\n' "$fresh" | grep -qxF -- "$earlier"; then return 0; fi
    if [ -z "$fresh" ]; then
      ! rc_st_logged "$id" "$since" "$rc_server_resumed" >/dev/null || return 0
      ! rc_st_logged "$id" "$since" "$rc_server_gave_up" >/dev/null || return 1
    fi
    sleep 0.2
  done
  return 1
}

# Prints the first line that a container has logged since then and that matches, and fails if there is none.
rc_st_logged() {
  local id="$1" since="$2" pattern="$3"
  [ -n "$pattern" ] || return 1
  rc_ct logs --since "$since" "$id" 2>&1 | grep -aE -m 1 -- "$pattern" | rc_tail 1500 | grep -a .
}

# SERVICE RELOAD: runs the shell RELOAD in a rollback. Only a service that does not run is left for `rc_st_restore` to
# start. One that refuses the restored files would not start with them, and still serves what it has loaded.
rc_st_reload_restored() {
  local service="$1" reload="$2" running refusal
  eval "$reload" && return 0
  refusal=$rc_detail
  rc_st_forget_failure
  running=$(rc_sw_list_running "$rc_st_name" "$service") || rc_st_fail_engine || return
  if [ -z "$running" ]; then
    rc_st_stops="$rc_st_stops $service"
    rc_st_starts="$rc_st_starts $service"
  elif ! rc_st_was_reloaded "$service" refused; then
    rc_st_keep_reload_due "$service"
    rc_st_defer_refusal "$service" "$refusal"
  fi
}

rc_st_defer_refusal() {
  local service="$1" refusal
  refusal=$(printf '%s\n' "$2" | awk 'NF { printf "%s%s", (lines++ ? " | " : ""), $0 }')
  rc_fail config-refused "$service keeps running with the change, because it refuses its earlier files: $refusal" ||
    rc_st_defer_failure
}

# Removes the digest of the service's files from its line in the record, so that its next change reloads it. The digest
# of the rest stays, without which that change would recreate it.
rc_st_keep_reload_due() {
  local service="$1" line
  line=$(rc_st_service_awk "$service" '{ base = $11; if (base != "" && base != "-") { $9 = "-"; print } }')
  [ -z "$line" ] || rc_st_set_line "$service" "$line"
}
