# A restore has these files: `request` says what to restore, `begun` that the storage holds a part of it, and `restored`
# that only the start is left. `stopped` lists the writers that it has stopped, and `held` keeps services from starting.

# Stops the stack and every other writer. The containers of others lose their restart policy, so that no boot starts them.
stop_writers() {
  local id pid project unit containers='' policy
  list_mounts || return
  [ -z "$stack" ] || containers=$(timeout 60 docker ps -q --no-trunc --filter "label=com.docker.compose.project=$stack")
  for id in $containers; do echo "own $id" >>"$own/stopped"; done
  list_writers | cut -d ' ' -f 1-3 | sort -u >"$work/writers"
  while read -r id pid project; do
    [ "$project" != "$stack" ] && ! grep -qs " $id" "$own/stopped" || continue
    policy=$(timeout 60 docker container inspect -f '{{.HostConfig.RestartPolicy.Name}}{{with .HostConfig.RestartPolicy.MaximumRetryCount}}:{{.}}{{end}}' "$id")
    echo "other $id $pid ${policy:-no}" >>"$own/stopped"
  done <"$work/writers"
  for unit in $(values_of writer "$own/declared"); do note_active_units "$unit"; done
  [ ! -f "$own/stopped" ] || sync -- "$own/stopped" "$own"
  for id in $(values_of other "$own/stopped" | cut -d ' ' -f 1); do
    timeout 60 docker update --restart no "$id" >/dev/null 2>&1 && containers="$containers $id"
  done
  [ -z "$stack" ] || [ "$(echo "$containers" | wc -w)" -lt 2 ] || stop_in_order
  # shellcheck disable=SC2086 # One word for each container.
  [ -z "$containers" ] || docker stop $containers >/dev/null || fail "its containers do not stop" || return
  hold_services || return
  for unit in $(values_of unit "$own/stopped" | cut -d ' ' -f 1) $(values_of writer "$own/declared"); do
    systemctl stop -- "$unit" 2>/dev/null || ! systemctl -q is-active -- "$unit" || fail "$unit does not stop" || return
  done
  need_no_other_writer
}

# A service may still write to its database while it stops. Compose knows the dependencies, and what it leaves is stopped next.
stop_in_order() {
  local kind value directory=/
  set --
  while read -r kind value; do
    case $kind in
      path) directory=$value ;;
      file) set -- "$@" -f "$value" ;;
      profile) set -- "$@" "--profile=$value" ;;
    esac
  done <"$state/stack-$stack"
  set -- -p "$stack" --project-directory . "$@"
  (
    cd -- "$directory" && run_compose "$@" config --services >"$work/services" || exit
    # A release has already replaced the files. The services that it removes or renames stop first.
    timeout 60 docker ps --filter "label=com.docker.compose.project=$stack" --format '{{.Label "com.docker.compose.service"}} {{.ID}}' |
      awk 'FILENAME != "-" { named[$0]; next } !($1 in named) { print $2 }' "$work/services" - | xargs -r docker stop
    run_compose "$@" stop
  ) >/dev/null 2>&1 </dev/null
}

# Lists a writer for the next start, with the units that systemd stops with it. The sockets and timers that would start any
# of them come first, which is also the order in which they can start.
note_active_units() {
  local writer="$1" units triggers unit
  units="$writer $(rc_follow_units "$rc_dependent_units" "$writer" systemctl)"
  triggers=$(for unit in $units; do rc_follow_units TriggeredBy "$unit" systemctl; done)
  units="$units $(for unit in $triggers; do rc_follow_units "$rc_dependent_units" "$unit" systemctl; done)"
  for unit in $triggers $units; do
    systemctl -q is-active -- "$unit" && ! grep -qsxF "unit $unit $writer" "$own/stopped" || continue
    printf '%s\n' "unit $unit $writer" >>"$own/stopped"
  done
}

# Starts the units that were stopped with a writer, or with any if its name is empty.
start_stopped_units() {
  local writer="$1" unit status=0
  for unit in $(values_of unit "$own/stopped" | awk -v writer="$writer" '(writer == "" || $2 == writer) && !seen[$1]++ { print $1 }'); do
    systemctl reset-failed -- "$unit" 2>/dev/null
    systemctl start -- "$unit" 2>/dev/null || fail "$unit does not start" || status=1
  done
  return "$status"
}

# The second guard, besides the list of writers. A process would go on writing to a file that a restore has deleted.
need_no_other_writer() {
  local process path
  cut -f 4 "$work/storage" | escape_patterns | while IFS= read -r path; do
    find /proc/[0-9]*/fd -maxdepth 1 -perm -u+w '(' -lname "$path" -o -lname "$path/*" ')' -printf '%h %l\n' 2>/dev/null
  done >"$work/open"
  while read -r process path; do
    [ -f "$path" ] && ! is_within_any "$path" "$work/others" || continue
    fail "$(cat -- "${process%/fd}/comm") still has a file of it open; stop that program, or name its service under written_by" || return
  done <"$work/open"
}

# A condition keeps a service from starting at boot and by its package, and fails neither.
hold_services() {
  local unit
  [ -n "$(values_of writer "$own/declared")" ] || return 0
  store "$own/held" "$(values_of writer "$own/declared")" || return
  for unit in $(cat -- "$own/held"); do
    (umask 022 && mkdir -p -- "/etc/systemd/system/$unit.d" && store "$(hold_file "$unit")" "[Unit]
ConditionPathExists=!$(printf %s "$own/held" | sed 's/%/%%/g')") || fail "$unit cannot be kept from starting" || return
  done
  systemctl daemon-reload
}

hold_file() {
  local unit="$1"
  echo "/etc/systemd/system/$unit.d/rollcall-${own##*/}.conf" | tr '%:' '--'
}

release_services() {
  local unit
  [ -f "$own/held" ] || return 0
  for unit in $(cat -- "$own/held"); do rm -f -- "$(hold_file "$unit")"; done
  rm -f -- "$own/held"
  systemctl daemon-reload
}

resume_other_containers() {
  local id pid policy
  values_of other "$own/stopped" | while read -r id pid policy; do
    timeout 60 docker update --restart "$policy" "$id" >/dev/null 2>&1
    [ "$pid" = 0 ] || docker start "$id" >/dev/null
  done
}

# Starts what was stopped, after a failure that has left the data as it was.
resume_writers() {
  local name
  release_services
  for name in $(values_of own "$own/stopped" | tac); do docker start "$name" >/dev/null; done
  start_stopped_units ''
  resume_other_containers
  rm -f -- "$own/stopped"
}

open_source() {
  wanted=$(values_of snapshot "$own/request")
  [ -n "$wanted" ] || fail "nobody has asked for a restore" || return
  RESTIC_REPOSITORY=$repositories/$(values_of repository "$own/request")
  read_record "$wanted"
}

# DATA...: stops the writers of all, and saves their present data. If that fails before any has been replaced, everything
# runs as before, and the requests are withdrawn.
prepare_restore() {
  local cause name
  for name; do
    select_data "$name" && prepare_one && continue
    cause=$problem
    # A new machine has nothing to return to, and must not start empty.
    for_each is_untouched "$@" || fail "$cause" || return
    for_each release_services "$@"
    for_each withdraw_request "$@"
    fail "$cause; nothing was changed" || return
  done
  [ $# = 1 ] || for_each begin_together "$@"
}

# Once one of several may have been replaced, none can be canceled, and the next run finishes all.
begin_together() { [ -f "$own/restored" ] || store "$own/begun" "$(values_of snapshot "$own/request")"; }

prepare_one() {
  [ ! -f "$own/restored" ] || return 0
  [ -f "$own/begun" ] || rm -f -- "$own/progress"
  # The earlier version may not count the storage of a failed release as data.
  values_of fresh "$own/request" | sed "s/.*/extra &$tab&/" >"$work/added"
  list_storage || return
  if is_closed; then
    { [ -f "$own/begun" ] || save_failed_release; } && stop_writers && empty_fresh_storage
  elif [ -f "$own/begun" ]; then
    stop_writers
  else
    save_before_restore && { ! is_rollback || store "$own/begun" "$wanted"; }
  fi
}

is_untouched() {
  [ "$(values_of overwrites "$own/request")" = yes ] && [ ! -f "$own/begun" ] && [ ! -f "$own/restored" ] && ! is_closed
}

# A request that belongs to a rollback stays, because the earlier release must wait for its data.
withdraw_request() {
  resume_writers
  is_rollback || rm -f -- "$own/request" "$own/replaced"
}

save_before_restore() {
  open_source || return
  # In a rollback, the containers are still those of the later version, whose storage need not fit the snapshot.
  if [ -s "$work/storage" ] && ! is_rollback; then pair_storage && need_space || return; fi
  open_own_repository
  if storage_has_files; then save_replaced && store "$own/replaced" "$snapshot"; else stop_writers; fi
}

save_replaced() { list_snapshots && number_snapshot && take_snapshot stop && label_snapshot replaced; }

# What the storage holds now makes room for the snapshot.
need_space() {
  local kilobytes path lacking
  lacking=$(cat -- "$work/pairs" "$work/loads" | while IFS=$tab read -r _ _ _ _ kilobytes _ path; do
    echo "$(free_kilobytes "$path") $((kilobytes - $(measure "$path" | cut -f 3)))"
  done | awk '{ needed[$1] += $2 } END { for (free in needed) if (needed[free] > free + 0) print int((needed[free] - free) / 1024) + 1 }')
  [ -z "$lacking" ] || fail "the disk lacks ${lacking%%[!0-9]*} MB for the snapshot"
}

# Replaces the content of the storage. The stack's containers must exist, and must not have started since they were created.
put_back() {
  local key files path
  [ ! -f "$own/restored" ] || return 0
  open_source || return
  # The earlier version may not declare all the data that the release has saved.
  if is_rollback; then list_saved "$work/record" | cut -f 1 | sed 's/^/saved /'; fi >"$work/added"
  list_storage && stop_writers && pair_storage || return
  if is_rollback; then save_other_storage || return; fi
  # What the snapshot has left out stays, even if it counts as data by now.
  cut -f 6 "$work/loads" | escape_patterns >"$work/loaded"
  values_of exclude "$work/record" | grep -vxFf "$work/loaded" >>"$work/excluded"
  list_declared keep | tee -- "$work/kept-files" | escape_patterns >>"$work/excluded"
  spare_shared_storage
  need_space || return
  store "$own/begun" "$wanted" || return
  awk -F "$tab" '{ print $5, $7 }' "$work/pairs" "$work/loads" >"$own/progress"
  while IFS=$tab read -r _ _ _ _ _ _ path; do empty_path "$path" || return; done <"$work/pairs"
  while IFS=$tab read -r _ _ _ _ _ _ path; do empty_path "$path" || return; done <"$work/loads"
  extract "$wanted" '' || return
  while IFS=$tab read -r key _ files _ _ _ path; do
    [ "$files" -le "$(grep -cF -- "$path/" "$work/kept-files")" ] || has_files "$path" || fail "restic has restored no file of $key" || return
  done <"$work/pairs"
  [ -z "$(values_of writer "$own/declared")" ] || map_owners || return
  load_dumps '' || return
  flush_storage
  # After a failed release, the snapshot is still the newest backup.
  is_closed || { open_own_repository && list_snapshots && start_id && forget_later_releases; } || return
  store "$own/filled" "$(cut -f 7 "$work/pairs" "$work/loads")" || return
  store "$own/restored" "$wanted" || return
  rm -f -- "$work/added" "$own/begun" "$own/progress" "$own/mark" "$own/handed-over"
}

# Prints the real places of paths that roles declare in the storage. Backups have them too, but in an earlier version.
list_declared() {
  local kind="$1" path
  values_of "$kind" "$own/request" | while IFS= read -r path; do
    # A directory in the place of a declared file holds data.
    [ "$kind" = directory ] || [ -L "$path" ] || [ ! -d "$path" ] || continue
    printf '%s\n' "$(readlink -m -- "${path%/*}")/${path##*/}"
  done
}

# On a new machine, another stack may have restored the storage that both share, and may have written to it since.
spare_shared_storage() {
  local file path
  [ "$(values_of overwrites "$own/request")" != yes ] || return 0
  for file in "$state"/data/*/filled; do
    [ -f "$file" ] && [ "$file" != "$own/filled" ] || continue
    while IFS= read -r path; do ! has_files "$path" || printf '%s\n' "$path"; done <"$file" |
      awk -F "$tab" -v unused="$work/unused" 'FILENAME == "-" { filled[$0]; next } $7 in filled { print $6 >>unused; next } { print }' \
        - "$work/pairs" >"$work/kept"
    mv -f -- "$work/kept" "$work/pairs"
  done
}

# The path and declared directories stay, and so does what a container has mounted from it, because that one would not see a new file.
empty_path() {
  local path="$1" pattern
  [ -d "$path" ] || return 0
  cut -f 8 "$work/mounts" | tr '\n' '\0' | xargs -0 -r readlink -m -- | { cat && printf '%s\n' "$path" && list_declared directory; } |
    escape_patterns >"$work/mounted"
  set -- -false
  while IFS= read -r pattern; do set -- "$@" -o -path "$pattern"; done <"$work/mounted"
  walk "$path" ! -type d ! '(' -type f -links 1 '(' "$@" ')' ')' -exec rm -f -- {} + &&
    walk "$path" -type f -links 1 '(' "$@" ')' -exec truncate -s 0 -- {} + || fail "$path cannot be emptied" || return
  walk "$path" -type d ! '(' "$@" ')' -print0 | sort -rz | xargs -0 -r rmdir -- 2>/dev/null
  return 0
}

# A package gives a service's account whatever number is free, while a container keeps its numbers.
# All files are listed first, because two accounts may have swapped.
map_owners() {
  local kind number name present
  grep -E '^(user|group) [0-9]+ [A-Za-z_][A-Za-z0-9_.-]*$' "$work/record" | while read -r kind number name; do
    if [ "$kind" = user ]; then present=$(id -u -- "$name" 2>/dev/null); else present=$(getent group "$name" | cut -d : -f 3); fi
    [ "${present:-$number}" != "$number" ] || continue
    if [ "$kind" = user ]; then
      walk_storage -uid "$number" -print0 >"$work/owned-$number"
      echo "$present $work/owned-$number"
    else
      walk_storage -gid "$number" -print0 >"$work/owned-group-$number"
      echo ":$present $work/owned-group-$number"
    fi
  done >"$work/owners"
  while read -r present name; do
    xargs -0 -r chown -h -- "$present" <"$name" || fail "the restored files cannot be given to their accounts" || return
    rm -f -- "$name"
  done <"$work/owners"
}

# DATA...: no writer starts unless all of it is restored.
finish_restore() {
  for_each need_restored "$@" && for_each release_services "$@" && for_each start_writers "$@"
}

need_restored() { [ ! -f "$own/begun" ] && { [ -f "$own/restored" ] || [ ! -f "$own/request" ]; } || fail "its restore has not finished"; }

# Starts the writers that ran before. On a new machine they still lack their settings, so their role starts those that it declares.
start_writers() {
  local unit status=0
  resume_other_containers
  start_stopped_units '' || status=1
  for unit in $(values_of undeclared "$own/declared"); do
    if systemctl -q is-enabled -- "$unit"; then systemctl start -- "$unit"; fi
  done 2>/dev/null
  rm -f -- "$own/stopped" "$own/request" "$own/restored"
  return "$status"
}

# Takes the storage as it is, and starts a new ID, so that the backups so far are kept.
accept_storage() {
  [ ! -f "$own/begun" ] || fail "it holds half a restore, which has to be finished" || return
  if [ -f "$home/env" ]; then open_own_repository && list_snapshots && start_id || return; fi
  resume_writers
  rm -f -- "$own/request" "$own/restored" "$own/handed-over"
  store "$own/accepted" "$(date +%s)"
}
