# Sets rc_now to the seconds since the boot, or to nothing if they are unknown.
rc_clock() {
  rc_now=
  { read -r rc_now _ </proc/uptime; } 2>/dev/null
  rc_now=${rc_now%%.*}
}

# PROGRAM ARGUMENT...: sets rc_since to the time at which the program started.
rc_timed() {
  local status
  rc_clock
  rc_since=$rc_now
  timeout -k "$rc_kill_after_seconds" "$rc_timeout" "$@"
  status=$?
  case $status in 124 | 137) ;; *) return "$status" ;; esac
  rc_clock
  if [ -n "$rc_now" ]; then
    if [ $((rc_now - rc_since)) -lt "$rc_timeout" ]; then return "$status"; fi
  elif [ "$status" != 124 ]; then
    return "$status"
  fi
  rc_fail step-timeout "still running after $rc_timeout seconds: $1"
  return 124
}

rc_fail() {
  local code="$1" detail="${2-}"
  if [ "$code" = write-failed ] && rc_disk_full "$rc_state" 64; then code=disk-full; fi
  [ "$rc_code" = step-timeout ] || { rc_code=$code rc_detail=$detail; }
  return 1
}

# Prints the end of its input. A line or word that is cut is left out, because a part of a secret is not redacted.
rc_tail() {
  local bytes="$1"
  tail -c "$((bytes + 1))" | awk -v most="$bytes" '
    { lines[NR] = $0; size += length($0) + 1 }
    END {
      if (size > most && NR == 1) sub(/^[^ ]*/, "...", lines[1])
      for (at = size > most && NR > 1 ? 2 : 1; at <= NR; at++) print lines[at]
    }'
}
