# Watches a switch until it has ended. While a change holds the stack's lock, this only keeps a rule from getting lost,
# from outliving its target, or from taking the requests of another container.
rc_sw_guard() {
  local record="$1" names free_since
  names=${record##*/stack-}
  rc_sw_select "${names%%.*}" "${names#*.switch-}"
  exec 5>>"$rc_state/stack-$rc_sw_stack.lock"
  free_since=$(date +%s)
  while [ -d "$rc_sw_record" ]; do
    rc_sw_repair_rules
    rc_sw_update_callers
    if flock -n 5; then
      rc_sw_recover "$free_since"
      flock -u 5
    else
      free_since=$(date +%s)
    fi
    sleep 0.5
  done
}

rc_state=$1
rc_sw_guard "$2"
