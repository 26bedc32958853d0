# systemd stops the units that require a service together with it, and does not start them again with it.
# rc_up_note_dependents UNIT lists the running ones in the backup. After an interrupted upgrade it adds to the list.
rc_up_note_dependents() {
  [ -e "$rc_up_folder/unwatched" ] || : >"$rc_up_folder/dependents"
  rc_up_known=" $1 "
  while [ $# -gt 0 ]; do
    rc_up_units=$(rc_my_briefly systemctl show --value -p RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo -- "$1")
    shift
    for rc_up_unit in $rc_up_units; do
      # A name with a backslash is printed in quotes, with the backslash doubled.
      case $rc_up_unit in \"*) rc_up_unit=$(printf '%s\n' "$rc_up_unit" | sed 's/"//g; s/\\\\/\\/g') ;; esac
      case $rc_up_known in *" $rc_up_unit "*) continue ;; esac
      rc_up_known="$rc_up_known$rc_up_unit "
      set -- "$@" "$rc_up_unit"
      rc_my_briefly systemctl is-active -q -- "$rc_up_unit" || continue
      printf '%s\n' "$rc_up_unit" >>"$rc_up_folder/dependents" && sync "$rc_up_folder/dependents" || return 1
    done
  done
}

rc_up_start_dependents() {
  [ -s "$rc_up_folder/dependents" ] || return 0
  rc_up_left_out=0
  for rc_up_unit in $(cat "$rc_up_folder/dependents"); do
    rc_my_run '' start "$rc_up_unit" || rc_up_left_out=1
  done
  return "$rc_up_left_out"
}
