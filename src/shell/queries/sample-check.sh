# Sets rc_time to the hundredths of a second since the boot, or to nothing if they are unknown.
rc_hundredths() {
  rc_time=
  { read -r rc_time _ </proc/uptime; } 2>/dev/null
  rc_time=${rc_time%.*}${rc_time#*.}
}

# INDEX RUNS HUNDREDTHS: repeats rc_check_INDEX within those limits, and prints the status of its last failure.
# The line is a single write, so that those of concurrent checks do not mix.
rc_sample_check() {
  local index="$1" runs="$2" end status=0 passes=0
  rc_hundredths
  end=$((${rc_time:-0} + $3))
  while [ "$runs" -gt 0 ]; do
    if "rc_check_$index" >/dev/null 2>&1; then passes=$((passes + 1)); else status=$?; fi
    runs=$((runs - 1))
    rc_hundredths
    [ "${rc_time:-$end}" -lt "$end" ] || break
  done
  printf 'check %s %s passed %s\n' "$index" "$status" "$passes"
}
