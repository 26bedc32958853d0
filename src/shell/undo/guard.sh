# Rolls back the change in $rc_stack unless it is confirmed within $rc_seconds. $rc_guard names the service that runs this.
rc_say() { rc_store "undo/${rc_stack##*/}/state" "$1"; }
exec 8>>"$rc_state/lock" 7>>"$rc_stack/lock"
rc_left=$rc_seconds
while
  rc_read_state
  [ "$rc_word" = armed ]
do
  if ! flock -n 8; then
    flock 8
    rc_left=$rc_seconds
  fi
  flock -u 8
  if [ "$rc_left" -le 0 ]; then
    if rc_is_needed; then rc_next=undoing; else rc_next=confirmed; fi
    flock 7
    rc_read_state
    [ "$rc_word" != armed ] || rc_say "$rc_next $rc_whose"
    flock -u 7
    # On a full disk, the state stays as it is until there is room.
    rc_read_state
    [ "$rc_word" != armed ] || sleep 1 7>&- 8>&-
    continue
  fi
  sleep 1 7>&- 8>&-
  # The controller confirms only after the boot has finished, so that time does not count.
  if [ "$rc_booting" -gt 0 ] && rc_is_booting; then
    rc_booting=$((rc_booting - 1))
    continue
  fi
  rc_booting=0
  rc_left=$((rc_left - 1))
done
flock 8
rc_read_state
if [ "$rc_word" = undoing ]; then
  rc_sweep
  rc_roll_back
  rc_say "$rc_undone $rc_whose $rc_why"
  rc_settle_drains
fi
[ "$rc_word" != armed ] || exit 0
rm -f /etc/systemd/system/"$rc_guard".service /etc/systemd/system/multi-user.target.wants/"$rc_guard".service
[ "$rc_word" != confirmed ] || rm -f -- "$rc_stack/guard" "$rc_stack/lock" "$rc_stack/state"
rmdir -- "$rc_stack" 2>/dev/null || :
