# Storage with a `dump` is saved as a stream, in a snapshot of its own, which the record of the stack's snapshot names.
# It is declared as `dump SERVICE DUMP LOAD KEY`. A command is a list of words in base64, with commas between them.

# Prints SERVICE DUMP LOAD for a key, or fails.
declared_dump() {
  local key="$1"
  values_of dump "$own/declared" | key=$key awk '
    { commands = $1 " " $2 " " $3 }
    substr($0, length(commands) + 2) == ENVIRON["key"] { print commands; found = 1; exit }
    END { exit !found }'
}

# CONTAINER COMMAND [OPTION]: a daemon that stops can end `docker exec` with status 0, so the container must still be running.
run_in_container() {
  local container="$1" command="$2" option="${3-}" before word
  before=$(timeout 60 docker container inspect -f '{{.State.Pid}}' "$container" </dev/null) || return
  set --
  for word in $(printf %s "$command" | tr , ' '); do set -- "$@" "$(printf %s "$word" | base64 -d)"; done
  docker exec ${option:+"$option"} "$container" "$@" || return
  [ "$(timeout 60 docker container inspect -f '{{.State.Pid}}' "$container" </dev/null)" = "$before" ]
}

# Writes the storage that can be dumped to $work/dumpable, as KEY MOUNT SERVICE COMMANDS PATH with tabs between them. A service that does not
# run writes nothing, so its files are saved.
list_dumpable() {
  local key mount path service commands
  while IFS=$tab read -r key mount _ path; do
    read -r service commands <<END
$(declared_dump "$key")
END
    [ "$service" = "${mount%%:*}" ] || continue
    awk -F "$tab" -v stack="$stack" -v service="$service" '$3 == stack && $4 == service && $2 != 0 { runs = 1 } END { exit !runs }' "$work/mounts" || continue
    find_dumped_path "$key" "$service"
    case $? in 1) return 1 ;; 2) continue ;; esac
    path=$(cat -- "$work/dumped-path")
    printf '%s\t%s\t%s\t%s\t%s\n' "$key" "$mount" "$service" "$commands" "$path"
  done <"$work/covered" >"$work/dump-mounts"
  awk -F "$tab" '!seen[$1]++' "$work/dump-mounts" >"$work/dumpable" || fail_to_write
}

is_dumpable() {
  local key="$1"
  cut -f 1 "$work/dumpable" 2>/dev/null | grep -qxF -- "$key"
}

# Prints the paths at which a service has a key's storage. If it mounts only a part of a volume, the rest is saved as files.
list_mounted_parts() {
  local key="$1" service="$2" mount path
  key=$key awk -F "$tab" -v service="$service" '$1 == ENVIRON["key"] && index($2, service ":") == 1' "$work/covered" |
    while IFS=$tab read -r _ mount _ path; do
      find_mounted_path "$(live_container "$service" </dev/null)" "${mount#*:}" "$path" || exit
    done >"$work/mounted-parts" || fail "Docker does not answer" || return
  select_uppermost <"$work/mounted-parts"
}

# Writes the path for which a service's dump stands to $work/dumped-path. Returns 2 if there are several, because the dump
# may hold only one of them.
find_dumped_path() {
  local key="$1" service="$2"
  list_mounted_parts "$key" "$service" >"$work/dumped-path" || return 1
  [ "$(wc -l <"$work/dumped-path")" -le 1 ] ||
    fail "$service mounts several subpaths of $key, and a dump can replace only one; give its data a volume of its own" || return 2
}

choose_dumps() {
  local list="$1"
  cat -- "$list" >"$work/dumps" || fail_to_write || return
  leave_out_dumps
}

leave_out_dumps() {
  [ -s "$work/dumps" ] || return 0
  cut -f 5 "$work/dumps" | escape_patterns >>"$work/excluded"
  awk -F "$tab" 'NR == FNR { dumped[$5]; next } !($4 in dumped)' "$work/dumps" "$work/storage" >"$work/kept"
  mv -f -- "$work/kept" "$work/storage"
}

forget_dumps() { rm -f -- "$work/dumpable" "$work/dumps" "$work/dumped"; }

# Takes the chosen dumps, and lists them in $work/dumped for the record. With `stop`, the stack is stopped, so a copy serves each.
take_dumps() {
  local how="$1" key mount service commands path container status
  [ -s "$work/dumps" ] || return 0
  while IFS=$tab read -r key mount service commands path; do
    if [ "$how" = stop ]; then start_server '' "$service" || return; fi
    container=rollcall-drill-$service
    [ "$how" = stop ] || container=$(live_container "$service" </dev/null)
    save_dump "$service" "$container" "${commands% *}" </dev/null ||
      { [ "$restic_cause" = locked ] && remove_stale_locks && save_dump "$service" "$container" "${commands% *}" </dev/null; }
    status=$?
    stop_server "$service"
    [ "$status" = 0 ] || return 1
    printf 'dump %s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$key" "$mount" "$snapshot" "${commands#* }" "$(dumped_bytes)" \
      "$(du -sk -- "$path" 2>/dev/null | cut -f 1)" "$path" >>"$work/dumped"
    stat -c "owner $snapshot %u:%g %a" -- "$path" >>"$work/dumped"
  done <"$work/dumps"
  number_snapshot
}

dumped_bytes() { awk '/ bytes/ { print $1; exit }' "$work/counted"; }

# restic saves half a dump without an error, so it gets its label only once the command has succeeded. Sets snapshot.
save_dump() {
  local service="$1" container="$2" command="$3" status
  number_snapshot || return
  rm -f -- "$work/has-dumped" "$work/stream"
  mkfifo -- "$work/stream" || fail "$state cannot be written; is its disk full?" || return
  print_dump "$container" "$command" 8>&- |
    dd bs=64K of="$work/stream" 2>"$work/counted" 8>&- &
  save_stream "$!"
  status=$?
  wait
  # restic calls an empty stream unreadable.
  [ "$status" = 0 ] || [ "$status" = 3 ] || return 1
  [ -f "$work/has-dumped" ] || fail "the dump of $service failed; $home/dump-output on the node has its messages" || return
  [ "$(dumped_bytes)" -gt 0 ] || fail "the dump of $service is empty; its command must print the data" || return
  [ "$status" = 0 ] && note_saved_snapshot "$work/snapshot" && label_snapshot dump
}

# CONTAINER COMMAND: prints a dump, keeps the end of its messages, and notes its success.
print_dump() { keep_output "$home/dump-output" run_dump_command "$@" 7>&1 && : >"$work/has-dumped"; }

# The dump goes to descriptor 7, so that the output has only its messages.
run_dump_command() { run_in_container "$@" >&7; }

save_stream() {
  local restic_feeder="$1" restic_input="$work/stream"
  run_restic 0 backup --host "$host" --stdin --stdin-filename dump --tag "$(cat -- "$work/tags"),time=$(date +%s)"
}

# Pairs the record's dumps with the present storage, by their key or else by the dump that their service declares. Writes
# $work/loads, with tabs between KEY SNAPSHOT SERVICE COMMAND KILOBYTES FORMER_PATH PATH. A declared load replaces the recorded one.
pair_dumps() {
  local key mount dump command kilobytes former present path part service declared
  values_of dump "$work/record" | head -n 50 >"$work/recorded-dumps"
  while IFS=$tab read -r key mount dump command _ kilobytes former; do
    present=$key
    cut -f 1 "$work/covered" | grep -qxF -- "$key" ||
      present=$(values_of dump "$own/declared" | awk -v service="${mount%%:*}" '$1 == service' | cut -d ' ' -f 4-)
    path=$(present=$present awk -F "$tab" '$1 == ENVIRON["present"] { print $4; exit }' "$work/covered")
    [ -n "$path" ] || fail "the snapshot has a dump of $key, and the stack has no storage for it" || return
    read -r service _ declared <<END
$(declared_dump "$present")
END
    service=${service:-${mount%%:*}}
    find_dumped_path "$present" "$service" || grep -qxF -- "$former" "$work/dumped-path" || return 1
    part=$(grep -xF -- "$former" "$work/dumped-path" || cat -- "$work/dumped-path")
    printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$present" "$dump" "$service" "${declared:-$command}" "$kilobytes" "$former" "${part:-$path}"
  done <"$work/recorded-dumps" >"$work/loads"
  ! cut -f 2,3 "$work/loads" | grep -qvE "^[0-9a-f]{64}${tab}[A-Za-z0-9][A-Za-z0-9._-]*\$" || fail "the snapshot's record is damaged"
}

# Loads the paired dumps into the storage below a root, which must be empty.
load_dumps() {
  local root="$1" key dump service command path
  while IFS=$tab read -r key dump service command _ _ path; do
    [ -n "$root" ] || [ -e "$path" ] || create_for_dump "$dump" "$path" || fail "$path cannot be created" || return
    load_dump "$root" "$key" "$dump" "$service" "$command" "$path" </dev/null || return
  done <"$work/loads"
}

# Docker creates the directory of a bind mount only when its own container starts, and gives it to root.
create_for_dump() {
  local dump="$1" path="$2" recorded
  (umask 022 && mkdir -p -- "$path") || return
  recorded=$(values_of "owner $dump" "$work/record" | grep -m 1 -xE '[0-9]+:[0-9]+ [0-7]+') || return 0
  chown -- "${recorded% *}" "$path" && chmod -- "${recorded#* }" "$path"
}

# Starts an isolated copy of a service. While an image initializes its storage, it often runs a server that passes the health
# check, and listens on no address of the network.
start_server() {
  local root="$1" service="$2" pid
  case $root in '' | "$staging_root") tie_copy_to_script || return ;; esac
  start_copy "$root" "$service" || return
  pid=$(timeout 60 docker container inspect -f '{{.State.Pid}}' "rollcall-drill-$service")
  for _ in $(seq 300); do
    [ -d "/proc/$pid" ] || break
    cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null |
      awk '$4 == "0A" && $2 !~ /^(......7F|0+01000000):/ { listens = 1 } END { exit !listens }' && break
    sleep 0.2
  done
  for _ in $(seq 60); do
    sleep 1.2
    [ "$(timeout 60 docker container inspect -f '{{with .State.Health}}{{.FailingStreak}}{{else}}0{{end}}' "rollcall-drill-$service")" != 0 ] || break
  done
}

# Two servers on one storage would damage it, so systemd removes the copy when this script dies.
tie_copy_to_script() {
  systemd-run --quiet --collect --unit rollcall-backup-copy -p "ExecStopPost=/bin/sh $home/backup remove-copy" \
    tail --pid "$$" -s 0.1 -f /dev/null 8>&- </dev/null || fail "systemd does not start a unit"
}

stop_server() {
  local service="$1"
  [ -f "$work/copy.yaml" ] || return 0
  docker stop "rollcall-drill-$service" >/dev/null 2>&1 </dev/null
  systemctl stop rollcall-backup-copy.service 2>/dev/null
  remove_copy
}
