{
  grep -H '' "$@"
  find "$@" -maxdepth 0 -type f ! -perm -400 -printf '%p:(write-only)\n'
} | while IFS= read -r rc_line; do
  rc_answer "${rc_line%%:*}" "${rc_line#*:}"
done
