# A drill is due weekly, after a failed one, and when the checks have changed.
is_drill_due() {
  [ -s "$own/saved" ] || return 1
  [ -f "$own/drill-failure" ] || [ ! -f "$own/drilled" ] || [ -n "$(find "$own/drilled" -mmin +9600)" ] ||
    [ "$(cut -d ' ' -f 4 "$own/drilled")" != "$(sum_checks)" ]
}

sum_checks() { values_of check "$own/declared" | sha256sum | cut -c 1-12; }

# Restores the newest backup beside the live data, and records the result.
drill() {
  local status skipped='' proof=drilled
  restic_cause=''
  with_empty_cache run_drill
  status=$?
  remove_drill
  rm -f -- "$own/drill-skipped"
  if [ "$status" != 0 ]; then
    if [ "$restic_cause" = damaged ]; then note_damage; fi
    store "$own/drill-failure" "$(date +%s) $problem"
    return 1
  fi
  if [ -n "$skipped" ]; then
    store "$own/drill-skipped" "$(date +%s) $skipped"
    return
  fi
  rm -f -- "$own/drill-failure"
  store "$own/drilled" "$(date +%s) $snapshot $proof $(sum_checks)"
}

# No closed release begins until a drill has read all of a backup again.
note_damage() {
  store "$own/damaged" "$(date +%s)"
  problem="content is missing or corrupt in the repository; run restic's check and repair, as in rollcall manual reference/data"
}

# Sets snapshot and proof, or else skipped.
run_drill() {
  local root="$home/drill" key files bytes path
  list_storage && list_snapshots || return
  # Directly after a restore, the newest backup has an earlier ID.
  snapshot=$(awk -v id="$(cat -- "$own/id" 2>/dev/null)" '($3 == id || $3 + 0 < id + 0) && $5 == "complete" { print $1; exit }' "$work/snapshots")
  [ -n "$snapshot" ] || fail "the repository has no backup of it" || return
  read_record "$snapshot" && pair_storage || return

  skipped=$(describe_lacking_room)
  if [ -n "$skipped" ]; then
    [ -f "$own/damaged" ] || return 0
    read_back_with_dumps "$snapshot" || return
    rm -f -- "$own/damaged" "$own/drill-failure" "$own/drilled"
    skipped="$skipped; it has read the whole backup instead, and found no damage"
    return 0
  fi

  : >"$work/excluded"
  root=$root awk -F "$tab" -v OFS="$tab" '{ print $2, $6, ENVIRON["root"] $7 }' "$work/pairs" >"$work/places" || fail_to_write || return
  extract "$snapshot" || return
  while IFS=$tab read -r key _ files bytes _ _ path; do
    [ "$(measure "$root$path" | cut -f 1,2)" = "$files$tab$bytes" ] ||
      fail "$key was restored with other files than the $files that were saved" || return
  done <"$work/pairs"
  while IFS=$tab read -r _ _ _ _ _ _ path; do create_empty_like "$path" "$root$path"; done <"$work/loads"
  load_dumps "$root" || return
  rm -f -- "$own/damaged"

  grep -qs '^check ' "$own/declared" || return 0
  need_failing_checks || return
  start_checked_services "$root" || return
  run_checks pass && proof=checked
}

# A fifth more, and 200 MB, leave room for the live data to grow meanwhile.
describe_lacking_room() {
  local needed
  needed=$(awk -F "$tab" '{ sum += $5 } END { printf "%.0f", sum * 1.2 + 204800 }' "$work/pairs" "$work/loads")
  if [ "$(free_kilobytes "$home")" -lt "$needed" ]; then
    echo "it needs $((needed / 1024)) MB free in $state"
    return
  fi
  # shellcheck disable=SC2046 # The names contain no spaces.
  describe_lacking_memory $(values_of start "$own/declared")
}

# SERVICE...: a copy is taken to need a fifth more than the running service.
describe_lacking_memory() {
  local needed service
  needed=$(for service; do
    sed -n 's/^0:://p' "/proc/$(docker container inspect -f '{{.State.Pid}}' "$(live_container "$service")")/cgroup" |
      xargs -r -I GROUP cat /sys/fs/cgroupGROUP/cgroup.procs | xargs -r -I PID grep -s '^Pss:' /proc/PID/smaps_rollup
  done 2>/dev/null | awk '{ sum += $2 } END { printf "%.0f", sum * 1.2 }')
  [ "$(awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo)" -ge "$needed" ] || echo "it needs $((needed / 1024)) MB of free memory"
}

# shellcheck disable=SC2046 # The names contain no spaces.
start_checked_services() {
  local root="$1"
  start_copy "$root" $(values_of start "$own/declared")
}

# A check that passes on empty storage proves nothing, so a new one is tried there first.
need_failing_checks() {
  local root="$home/drill-empty" path
  [ "$(cat -- "$own/checks-can-fail" 2>/dev/null)" != "$(sum_checks)" ] || return 0
  while IFS=$tab read -r _ _ _ _ _ _ path; do create_empty_like "$home/drill$path" "$root$path"; done <"$work/pairs"
  if start_checked_services "$root"; then run_checks fail || return; fi
  remove_copy
  rm -rf -- "$root"
  store "$own/checks-can-fail" "$(sum_checks)"
}

create_empty_like() {
  local model="$1" path="$2"
  mkdir -p -- "$(dirname -- "$path")"
  if [ -f "$model" ]; then : >"$path"; else mkdir -p -- "$path"; fi
  chown --reference "$model" -- "$path" && chmod --reference "$model" -- "$path"
}

# Each check is a line `check SERVICE WORDS`, whose words are quoted for the shell and encoded in base64. A service
# without a health check may not be ready yet, so a check gets 30 seconds, or on empty storage must fail for 10.
run_checks() {
  local expected="$1" service words deadline
  values_of check "$own/declared" >"$work/checks"
  while read -r service words; do
    eval "set -- $(printf %s "$words" | base64 -d)"
    deadline=$(($(date +%s) + 30))
    [ "$expected" = pass ] || deadline=$((deadline - 20))
    while :; do
      if keep_output "$home/check-output" timeout -k 5 3600 docker exec "rollcall-drill-$service" "$@" </dev/null; then
        [ "$expected" = pass ] || fail "the data_check of $service also passes on empty storage; let it read a record" || return
        break
      fi
      if [ "$(date +%s)" -ge "$deadline" ]; then
        [ "$expected" = fail ] || fail "the data_check of $service failed; $home/check-output on the node has its output" || return
        break
      fi
      sleep 2
    done
  done <"$work/checks"
}

remove_drill() {
  remove_copy
  rm -rf --one-file-system -- "$home/drill" "$home/drill-empty" "$staging_root"
}
