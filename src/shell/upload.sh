# Receives $2 bytes from descriptor 7 as the upload named $1, and prints the result.
rc_receive() {
  umask 077
  rc_part=$rc_state/uploads/$1.$$
  # A controller that was killed could not remove its uploads.
  find "$rc_state/uploads" -type f -mmin +1440 -exec rm -f {} + 2>/dev/null
  rm -f -- "$rc_state/uploads/$1"
  if mkdir -p -- "$rc_state/uploads" && cat <&7 >"$rc_part" && [ "$(wc -c <"$rc_part")" -eq "$2" ] &&
    mv -f -- "$rc_part" "$rc_state/uploads/$1"; then
    rc_result=received
  elif rc_disk_full "$rc_state" 1024; then
    rc_result=full
  else
    rc_result=unwritable
  fi
  rm -f -- "$rc_part"
  echo "$rc_result"
}
