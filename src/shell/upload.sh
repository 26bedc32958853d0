# Receives an upload from descriptor 7, and prints the result.
rc_receive() {
  local upload="$rc_state/uploads/$1" bytes="$2" part="$rc_state/uploads/$1.$$" result
  umask 077
  # A controller that was killed could not remove its uploads.
  find "$rc_state/uploads" -type f -mmin +1440 -exec rm -f {} + 2>/dev/null
  rm -f -- "$upload"
  if mkdir -p -- "$rc_state/uploads" && cat <&7 >"$part" && [ "$(wc -c <"$part")" -eq "$bytes" ] &&
    mv -f -- "$part" "$upload"; then
    result=received
  elif rc_disk_full "$rc_state" 1024; then
    result=full
  else
    result=unwritable
  fi
  rm -f -- "$part"
  echo "$result"
}
