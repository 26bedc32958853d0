# IS_PENDING JUDGE...: turns the restarts in rc_up_again into crashes. A process that has only ended on purpose counts as
# active, and rc_up_pid becomes `intended`, because its next process may have any id.
rc_up_count_crashes() {
  local is_pending="$1" exits="$((rc_up_again + $1))"
  shift
  rc_count_crashes "$rc_up_name" "$exits" "$@"
  if [ "$exits" != 0 ] && [ "$rc_crashes" = 0 ]; then
    rc_up_again=0 rc_up_pid=intended
    case $rc_up_state in activating | restarting) rc_up_state=active ;; esac
  else
    rc_up_again=$((rc_crashes - is_pending))
  fi
}

# Succeeds unless the process in rc_up_same has crashed.
rc_up_has_lasted() { [ "$rc_up_pid" = "$rc_up_same" ] || [ "$rc_up_pid" = intended ]; }
