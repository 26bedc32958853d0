rc_roll_back() {
  local attempts='' attempt
  rc_undone=undone rc_why=''
  rm -f -- "${rc_stack%/*}"/*/[0-9]*/reserve
  for attempt in "$rc_stack"/[0-9]*/do; do [ ! -e "$attempt" ] || attempts="${attempt%/do} $attempts"; done
  for attempt in $attempts; do
    /bin/sh "$attempt/do" >"$attempt/why" 2>"$attempt/log" 3>&- 7>&- 8>&- 9>&-
    case $? in
      0)
        if rc_flush_disks; then
          rc_drop_rollback "$attempt"
          continue
        fi
        rc_undone=undo-failed rc_why=${rc_why:-flush-failed: $rc_detail}
        ;;
      3) rc_undone=stays ;;
      *) rc_undone=undo-failed ;;
    esac
    [ -n "$rc_why" ] || { IFS= read -r rc_why <"$attempt/why"; } 2>/dev/null
    [ "$rc_why" != command-failed ] || rc_why=$(tail -n 1 "$attempt/log")
    [ "$rc_undone" != stays ] || return 1
  done
  [ "$rc_undone" = undone ] && rm -rf -- "$rc_stack/before" "$rc_stack/.record"
}
