{ read -r rc_boot </proc/sys/kernel/random/boot_id; } 2>/dev/null
while read -r rc_word; do rc_known="$rc_known $rc_word "; done <"$rc_attempt/begun"
case $rc_known in " $rc_boot "*) ;; *) rc_known='' ;; esac

# INDEX...: succeeds if one of these steps may have started.
rc_begun() {
  local index
  [ -n "$rc_known" ] || return 0
  for index; do
    case $rc_known in *" $index "*) return 0 ;; esac
  done
  return 1
}

rc_need() {
  rc_my_can_revert "$@" || exit 3
}

# NUMBER INDEX...: runs one part of the rollback, if one of its steps may have started.
rc_back() {
  local number="$1"
  shift
  rc_begun "$@" || return 0
  rc_code='' rc_detail=''
  "rc_undo_$number" >&2 && return 0
  if [ "$rc_code" = stays ]; then
    printf '%s\n' "$rc_detail"
    exit 3
  fi
  rc_bad=1
  printf '%s\n' "${rc_code:-command-failed}${rc_detail:+: $rc_detail}"
}
