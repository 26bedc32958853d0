# systemd stops the units that require a service together with it, and does not start them again with it.
# rc_up_note_dependents UNIT lists the running ones in the backup. After an interrupted upgrade it adds to the list.
rc_up_note_dependents() {
  local unit
  [ -e "$rc_up_folder/unwatched" ] || : >"$rc_up_folder/dependents"
  for unit in $(rc_follow_units "$rc_dependent_units" "$1" rc_my_briefly systemctl); do
    rc_my_briefly systemctl is-active -q -- "$unit" || continue
    printf '%s\n' "$unit" >>"$rc_up_folder/dependents" || return 1
    sync "$rc_up_folder/dependents" || return 1
  done
}

rc_up_start_dependents() {
  local status unit
  [ -s "$rc_up_folder/dependents" ] || return 0
  status=0
  for unit in $(cat "$rc_up_folder/dependents"); do
    rc_my_run '' start "$unit" || status=1
  done
  return "$status"
}
