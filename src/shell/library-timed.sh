rc_clock() {
  rc_now=
  { read -r rc_now rc_rest </proc/uptime; } 2>/dev/null
  rc_now=${rc_now%%.*}
}

rc_timed() {
  rc_clock
  rc_since=$rc_now
  timeout -k "$rc_kill_after_seconds" "$rc_timeout" "$@"
  rc_left=$?
  case $rc_left in 124 | 137) ;; *) return "$rc_left" ;; esac
  rc_clock
  if [ -n "$rc_now" ]; then
    if [ $((rc_now - rc_since)) -lt "$rc_timeout" ]; then return "$rc_left"; fi
  elif [ "$rc_left" != 124 ]; then
    return "$rc_left"
  fi
  rc_fail step-timeout "still running after $rc_timeout seconds: $1"
  return 124
}

rc_fail() {
  if [ "$1" = write-failed ] && rc_disk_full "$rc_state" 64; then set -- disk-full "${2-}"; fi
  [ "$rc_code" = step-timeout ] || { rc_code=$1 rc_detail=${2-}; }
  return 1
}

# BYTES: prints the end of its input. A line or word that is cut is left out, because a part of a secret is not redacted.
rc_tail() {
  tail -c "$(($1 + 1))" | awk -v most="$1" '
    { lines[NR] = $0; size += length($0) + 1 }
    END {
      if (size > most && NR == 1) sub(/^[^ ]*/, "...", lines[1])
      for (at = size > most && NR > 1 ? 2 : 1; at <= NR; at++) print lines[at]
    }'
}
