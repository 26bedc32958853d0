# STACK...: prints the records and containers of all stacks, and the logs of the named stacks' troubled containers.
# Compose's hash of a configuration covers secrets, so it is compared here and never printed.
rc_st_read() {
  rc_st_asked=" $* " rc_st_found='' rc_st_program=''
  rc_st_find_engine
  [ "$rc_st_engine" != running ] || rc_st_found=$(rc_st_inspect 2>/dev/null) || rc_st_engine=unreachable
  set --
  for rc_st_file in "$rc_state"/stack-*; do
    case ${rc_st_file##*/} in
      *.switch-*) echo "switch ${rc_st_file##*/stack-}" ;;
      *.*) ;;
      *) [ ! -f "$rc_st_file" ] || set -- "$@" "$rc_st_file" ;;
    esac
  done
  printf '%s\n' "$rc_st_found" | awk '
    FILENAME !~ /\/stack-[^\/]*$/ { is_container = 1 }
    !is_container '"$rc_st_service_fields"'
    is_container '"$rc_st_container_fields"'
    !is_container && kind !~ /^(hash|hashed|source)$/ {
      stack = FILENAME; sub(/.*\/stack-/, "", stack)
      if (kind == "service") { recorded[stack " " service] = configuration; $8 = "-" }
      print "record", stack, $0
    }
    kind == "container" { $12 = recorded[stack " " service] == configuration ? "same" : "other"; print }' "$@" - || rc_st_engine=unreachable
  printf 'engine %s %s\n' "$rc_st_engine" "$(date +%s)"
  while read -r rc_st_kind rc_st_id rc_st_stack rc_st_service rc_st_status rc_st_health rc_st_restarts rc_st_exit rc_st_rest; do
    case $rc_st_asked in *" $rc_st_stack "*) ;; *) continue ;; esac
    case "$rc_st_status $rc_st_health $rc_st_restarts $rc_st_exit" in
      'running '*' 0 0' | 'exited '*' 0 0') [ "$rc_st_status $rc_st_health" = 'running unhealthy' ] || continue ;;
    esac
    rc_st_log "$rc_st_id" 2>/dev/null | sed "s/^/log $rc_st_id /"
  done <<RC_ALL
$rc_st_found
RC_ALL
}

# STACK FILE...: prints the services that Compose now reads differently, or nothing if it cannot tell.
rc_st_print_reread() {
  [ "$rc_st_engine" = running ] && rc_st_select "$1" && [ -n "$rc_st_hashed_by" ] || return 0
  [ -n "$rc_st_program" ] || rc_st_find_compose
  [ "$rc_st_hashed_by" = "$rc_st_version" ] || return 0
  shift
  rc_st_files=$(printf ' -f %s' "$@")
  if [ "$(rc_st_sum_sources)" != "$rc_st_hashed_sum" ]; then
    rc_st_hashes=$(rc_st_ask_compose config --hash '*') || return 0
    rc_st_reread | sed "s/^/record $rc_st_name reread /"
  fi
  echo "record $rc_st_name compared"
}
