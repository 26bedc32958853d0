# A record that cannot be written is emptied. It then counts as missing, and never as a visit that did less.

rc_start_release_record() {
  local role="$1" line="$2"
  printf '%s\n' "$line" >"$rc_state/release-$role" || printf '' >"$rc_state/release-$role"
}

rc_extend_release_record() {
  local role="$1" line="$2"
  printf '%s\n' "$line" >>"$rc_state/release-$role" || printf '' >"$rc_state/release-$role"
}

rc_record_writer() {
  local role="$1" line="$2"
  rc_extend_release_record "$role" "$line" && sync "$rc_state/release-$role" && return
  rc_fail write-failed "$rc_state/release-$role"
}

rc_finish_release_record() {
  local role="$1" line="$2" number="$3"
  [ -z "$rc_lost" ] || return 0
  case " $rc_failed " in *" $number "*) return 0 ;; esac
  rc_extend_release_record "$role" "$line"
}

# Ends the undo script of $rc_attempt. The node has its earlier release only if every later attempt has been undone too.
rc_restore_release_record() {
  local role="$1" release="$2" writers="$3" newest notes='' note commands=0
  for newest in "${rc_attempt%/*}"/[0-9]*/do; do :; done
  [ "$rc_bad" = 0 ] && [ "$newest" = "$rc_attempt/do" ] || return 0
  rc_extend_release_record "$role" "$release"

  # The guard or a person may have run this script although a command without undo had run.
  read -r notes <"$rc_attempt/notes"
  for note in $notes; do
    case $note in
      ran:*) commands=$((commands + 1)) ;;
      skipped:*) commands=$((commands - 1)) ;;
    esac
  done
  [ "$commands" -gt 0 ] || rc_extend_release_record "$role" "$writers"
}
