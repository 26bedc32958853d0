# shellcheck shell=sh disable=SC2154,SC2034
# STACK...: prints the records and containers of all stacks, and the logs of the named stacks' troubled containers.
# Compose's hash of a configuration covers secrets, so it is compared here and never printed.
rc_st_read() {
  rc_st_asked=" $* " rc_st_found=''
  rc_st_find_engine
  [ "$rc_st_engine" != running ] || rc_st_found=$(rc_st_inspect 2>/dev/null) || rc_st_engine=unreachable
  set --
  for rc_st_file in "$rc_state"/stack-*; do
    case ${rc_st_file##*/} in *.*) ;; *) [ ! -f "$rc_st_file" ] || set -- "$@" "$rc_st_file" ;; esac
  done
  printf '%s\n' "$rc_st_found" | awk '
    FILENAME ~ /\/stack-[^\/]*$/ {
      stack = FILENAME; sub(/.*\/stack-/, "", stack)
      if ($1 == "service") { recorded[stack " " $2] = $8; $8 = "" }
      print "record", stack, $0
      next
    }
    $1 == "container" { $12 = recorded[$3 " " $4] == $12 ? "same" : "other"; print }' "$@" - || rc_st_engine=unreachable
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
