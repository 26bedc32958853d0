# Prints the names of the data that has a backup in the node's repository. Only a list proves that there is none.
print_backed_up() {
  # A check asks this, and writes nothing to the disk.
  work=$(mktemp -d /run/rollcall-read.XXXXXX) || fail "/run cannot be written" || return
  trap 'rm -rf -- "$work"' EXIT
  need_restic && open_own_repository && need_repository_disk || return
  run_restic 120 snapshots --json --no-lock --no-cache --tag rollcall,complete || return
  [ -z "$(print_skipped_snapshots)" ] || fail "a snapshot cannot be read; run restic check on the repository" || return
  grep -oE '"data=[^"]+"' "$work/output" | tr -d '"' | sort -u | sed 's/=/ /'
}

# Takes the storage as it is, and starts a new ID, so that the backups so far are kept.
accept_storage() {
  abandon_restore || return
  if [ -f "$home/env" ] && open_own_repository && list_snapshots; then
    start_id || return
  elif [ -f "$home/env" ] && list_data | grep -qxF -- "$data"; then
    # Only a first start may do without the repository. It gets no ID, so it supersedes no backup that nobody has seen.
    return 1
  fi
  resume_writers
  rm -f -- "$own/request" "$own/restored" "$own/finished" "$own/handed-over"
  # A declared directory has had its first start, so no step would end the permission.
  case $data in directory:*) [ ! -f "$own/declared" ] || return 0 ;; esac
  store "$own/accepted" "$(date +%s)"
}

# A new repository would hide a wrong address or a missing disk from a restore.
may_create_repository() {
  [ -z "${is_reopening-}" ] || fail "found no repository, and a restore creates none: $problem"
}
