# Reads the list of one data's snapshots, and prints those that have expired. A backup must be old by the clock and by the
# number of later ones, so that neither a wrong clock nor many manual backups remove it. Earlier IDs stay until this one has
# passed a drill and is itself older than the retention. A dump goes with the snapshot that follows it.
select_expired() {
  local own_id="$1" drilled="$2" oldest_time
  oldest_time=$(($(date +%s) - $(values_of retention "$home/settings")))
  awk -v own_id="$own_id" -v drilled="$drilled" -v oldest_time="$oldest_time" -v kept="$(values_of keep "$home/settings")" '
    { snapshot = $1; id = $3; label = $5; is_old = $6 < oldest_time }
    label == "dump" { if (id in latest) owners[snapshot] = latest[id]; next }
    label != "unfinished" { latest[id] = snapshot }
    id != own_id && id + 0 >= own_id + 0 { is_superseded = 1; next }
    id != own_id { if (is_old) earlier[snapshot]; next }
    label == "complete" { backups++; if (snapshot == drilled) has_drill = 1 }
    label == "unfinished" { if (backups > 0) expired[snapshot]; next }
    is_old && backups > kept { has_lasted = 1; if (snapshot != drilled) expired[snapshot] }
    END {
      if (is_superseded) exit
      if (has_drill && has_lasted) for (snapshot in earlier) expired[snapshot]
      for (snapshot in owners) if (owners[snapshot] in expired) print snapshot
      for (snapshot in expired) print snapshot
    }'
}

note_expired() {
  select_expired "$(cat -- "$own/id")" "$(cut -d ' ' -f 2 "$own/drilled" 2>/dev/null)" <"$work/snapshots" >>"$work/expired"
}

# Snapshots usually expire after a backup, but a full repository takes none until some have gone.
note_full_disk() {
  true >"$work/is-full"
  [ -s "$own/id" ] && list_snapshots && note_expired
}

# A repository that only accepts additions keeps them, which costs space and loses nothing. Pruning reads a lot, so it is weekly.
forget_expired() {
  local expired
  expired=$(cat -- "$work/expired")
  # shellcheck disable=SC2086 # One word for each snapshot.
  [ -z "$expired" ] || run_restic 3600 forget $expired || return

  # Repacking needs room, so whole packs go first.
  if [ -f "$work/is-full" ]; then
    run_restic 0 prune --max-repack-size 0 && run_restic 0 prune
    return
  fi

  [ -n "$expired" ] || return 0
  [ -f "$home/pruned" ] || touch -- "$home/pruned"
  [ -n "$(find "$home/pruned" -mmin +9600)" ] || return 0
  run_restic 0 prune && touch -- "$home/pruned"
}
