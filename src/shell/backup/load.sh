# ROOT KEY SNAPSHOT SERVICE COMMAND PATH: loads one dump. That counts only if a new container then finds the data in the storage,
# which shows in a dump that is larger than that of empty storage. A server such as Redis saves its own state over a loaded file
# when it stops, so a second attempt kills it instead.
load_dump() {
  local root="$1" key="$2" dump="$3" service="$4" command="$5" path="$6" dumper saved empty needed found ending began
  began=$(date +%s)
  dumper=$(declared_dump "$key" | cut -d ' ' -f 2)
  saved=$(values_of dump "$work/record" | awk -F "$tab" -v dump="$dump" '$3 == dump { printf "%.0f", $5; exit }')

  start_server "$root" "$service" || return
  empty=$saved
  [ -z "$dumper" ] || empty=$(measure_dump "$service" "$dumper" "$saved")
  needed=$(count_needed_bytes "$root" "${empty:-0}" "$saved")

  for ending in stop kill; do
    feed_dump "$dump" "$service" "$command" "$ending" || return
    has_files "$(root_of "$root" "$path")$path" || fail "the load has left $key empty; mount it where the image of $service keeps its data" || return
    [ "$needed" != 0 ] || return 0

    start_server "$root" "$service" || return
    found=$(measure_dump "$service" "$dumper" "$needed")
    # The loaded accounts may have earlier passwords, with which no dump succeeds.
    if [ -z "$found" ] && [ -n "$empty" ] && ! is_drill_root "$root"; then
      found=$needed
      note_result "unconfirmed $service"
    fi
    if [ -n "$found" ] && has_read_earlier_file "$service" "$began"; then found=$needed; fi
    [ "${found:-0}" -lt "$needed" ] || break
    # Only storage that is as empty as before can be loaded again.
    [ "${found:-0}" -lt "$(count_needed_bytes '' "${empty:-0}" "$saved")" ] || break
  done
  stop_server "$service"

  [ -n "$found" ] || fail "the dump of $service fails after its load and a restart; $home/dump-output on the node has its messages" || return
  [ "$found" -ge "$needed" ] ||
    fail "the load of $service does not last: after a restart, its dump has $found bytes instead of $saved; let load pass all data through the server, into $key, as in rollcall manual reference/dumps"
}

# No size tells expired records from lost ones. Redis and Valkey read their file either whole or not at all, and log its age.
# One from before the copy's first start can only be the dump.
has_read_earlier_file() {
  local service="$1" began="$2" logged age
  read -r logged age <<END
$(timeout 60 docker logs -t "rollcall-drill-$service" 2>&1 | sed -n 's/ .* RDB age \([0-9]*\) seconds.*/ \1/p')
END
  [ -n "$age" ] && logged=$(date -d "$logged" +%s) && [ $((logged - age)) -lt "$began" ]
}

is_drill_root() {
  local root="$1"
  [ "$root" = "$home/drill" ]
}

# Prints the size that a dump must reach after a load, or 0 if the saved one is that of empty storage, give or take its timestamps.
# A drill asks for half of the data. A restore asks for any, because records may have expired since the backup.
count_needed_bytes() {
  local root="$1" empty="$2" saved="$3" noise
  noise=$((empty / 50 + 4))
  if [ "$saved" -le $((empty + noise)) ]; then
    echo 0
  elif is_drill_root "$root"; then
    echo $(((empty + saved) / 2))
  else
    echo $((empty + noise / 2 + 1))
  fi
}

# Prints the size of a dump of the copy, up to a limit, or nothing if it fails before that.
measure_dump() {
  local service="$1" command="$2" limit="$3" bytes
  rm -f -- "$work/has-dumped"
  bytes=$(print_dump "rollcall-drill-$service" "$command" | head -c "$limit" | wc -c)
  if [ -f "$work/has-dumped" ] || [ "$bytes" = "$limit" ]; then echo "$bytes"; fi
}

# Passes a dump to the running copy, and then ends that with `stop` or `kill`.
feed_dump() {
  local dump="$1" service="$2" command="$3" ending="$4" status
  rm -f -- "$work/has-read"
  { $(print_hosts_frame) restic dump --no-lock "$dump" /dump 2>"$home/errors" 8>&- && : >"$work/has-read"; } |
    keep_output "$home/dump-output" run_in_container "rollcall-drill-$service" "$command" -i
  status=$?
  [ "$ending" = stop ] || docker kill "rollcall-drill-$service" >/dev/null 2>&1
  stop_server "$service"

  # Either end of the pipe makes the other fail, so restic comes first if it names a cause.
  if [ ! -f "$work/has-read" ]; then
    restic_cause=$(classify_failure 1 <"$home/errors")
    [ "$restic_cause" = other ] || fail "$(describe_cause dump 1 0); $home/errors on the node has restic's messages" || return
  fi
  [ "$status" = 0 ] || fail "the load of $service failed; $home/dump-output on the node has its messages" || return
  [ -f "$work/has-read" ] || fail "the dump of $service was not read to its end; $home/errors on the node has restic's messages"
}
