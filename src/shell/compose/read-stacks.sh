# STACK...: prints the records and containers of all stacks, and the logs of the named stacks' troubled containers. It
# keeps the containers in rc_st_found.
rc_st_read() {
  rc_st_found='' rc_st_program='' rc_st_sums='' rc_st_origins=''
  rc_st_find_engine
  if [ "$rc_st_engine" = running ]; then
    rc_st_found=$(rc_st_inspect 2>/dev/null) || rc_st_engine=unreachable
  fi
  rc_st_print_records || rc_st_engine=unreachable
  printf 'engine %s %s\n' "$rc_st_engine" "$(date +%s)"
  [ ! -e /snap/bin/docker ] || echo snap
  rc_st_print_logs "$@"
  [ -z "$rc_st_found" ] || rc_st_print_servers
  case $rc_st_found in *' follower'*) rc_st_print_cut_off ;; esac
}

rc_st_print_cut_off() {
  local id
  printf '%s\n' "$rc_st_found" | rc_st_list_followers | while read -r id _; do
    if rc_st_has_outlived_owner "$id"; then echo "cut-off $id"; fi
  done
}

rc_st_print_servers() {
  local id pid
  rc_list_container_servers | while read -r id pid; do
    if rc_select_server "$pid"; then rc_print_server "$id" "$pid"; fi
  done
}

# Compose's hash of a configuration covers secrets, so it is compared here and never printed. A restart policy that
# `state: stopped` has turned off is no difference.
rc_st_print_records() {
  local path stopped=''
  set --
  for path in "$rc_state"/stack-*; do
    case ${path##*/} in
      *.switch-*) echo "switch ${path##*/stack-}" ;;
      *.hidden) rc_st_list_hidden "$path" | sed "s/^/record $(basename "${path##*/stack-}" .hidden) hidden /" ;;
      *.stopped)
        path=${path%.stopped}
        echo "stopped ${path##*/stack-}"
        stopped="$stopped ${path##*/stack-} "
        ;;
      *.*) ;;
      *) [ ! -f "$path" ] || set -- "$@" "$path" ;;
    esac
  done
  printf '%s\n' "$rc_st_found" | awk -v stopped="$stopped" '
    FILENAME !~ /\/stack-[^\/]*$/ { is_container = 1 }
    !is_container '"$rc_st_service_fields"'
    is_container '"$rc_st_container_fields"'
    !is_container && kind !~ /^(hash|hashed|source)$/ {
      stack = FILENAME; sub(/.*\/stack-/, "", stack)
      if (kind == "service") { recorded[stack " " service] = configuration; $8 = "-" }
      print "record", stack, $0
    }
    kind == "container" && index(stopped, " " stack " ") && configuration ~ /\/(no)?\// {
      print "restart-off", id
      split(recorded[stack " " service], settings, "/")
      sub(/\/(no)?\//, "/" settings[2] "/", configuration)
    }
    kind == "container" { $12 = recorded[stack " " service] == configuration ? "same" : "other"; print }' "$@" -
}

# STACK...: prints how their restarted containers have ended, and the logs of the troubled ones.
rc_st_print_logs() {
  local id stack status health restarts exit_status verdict
  while read -r _ id stack _ status health restarts exit_status _; do
    case " $* " in *" $stack "*) ;; *) continue ;; esac
    verdict=''
    [ "$restarts" = 0 ] || verdict=$(rc_judge_container_exit docker "$id")
    [ -z "$verdict" ] || echo "exit $id $verdict"
    case "$status $health $restarts $exit_status $verdict" in
      'running unhealthy '*) ;;
      'running '*' 0 0 ' | *' intended') continue ;;
      # Only a change has to explain such an exit.
      'exited '*' 0 0 ') [ -n "${rc_began-}" ] || continue ;;
    esac
    rc_st_log "$id" 2>/dev/null | sed "s/^/log $id /"
  done <<RC_ALL
$rc_st_found
RC_ALL
}

# Succeeds if `rc_st_sum_stacks` has found this checksum for the selected stack's list or sources.
rc_st_has_sum() {
  local kind="$1" sum="$2"
  [ "${#sum}" = 64 ] || return 1
  case $rc_st_sums in *"$sum  $rc_st_name.$kind"*) ;; *) return 1 ;; esac
}

# STACK FILE...: prints the services that Compose now reads differently, or nothing if it cannot tell.
rc_st_print_reread() {
  local stack="$1" file hashes
  shift
  [ "$rc_st_engine" = running ] || return 0
  rc_st_select "$stack" || return 0
  [ -n "$rc_st_hashed_by" ] || return 0
  [ -n "$rc_st_program" ] || rc_st_find_compose
  [ "$rc_st_hashed_by" = "$rc_st_version" ] || return 0
  rc_st_files=''
  for file; do rc_st_files="$rc_st_files -f $file"; done
  if ! rc_st_has_sum sources "$rc_st_hashed_sum" && [ "$(rc_st_sum_sources)" != "$rc_st_hashed_sum" ]; then
    hashes=$(rc_st_ask_compose config --hash '*') || return 0
    rc_st_reread "$hashes" | sed "s/^/record $stack reread /"
  fi
  echo "record $stack compared"
}
