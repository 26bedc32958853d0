# restic uploads nothing that its index lists, so even a new snapshot may be unreadable. Only reading it proves that it is not.

# Reads a path of a snapshot to its end, and leaves the names of its files in $work/output.
read_back() {
  local snapshot="$1" path="$2"
  with_empty_cache run_dump "$snapshot" "$path"
}

run_dump() { restic_frame="/bin/sh $home/backup names-only" run_restic 0 dump --no-lock "$@"; }

# The snapshot's dumps must have been paired.
read_back_with_dumps() {
  local snapshot="$1" dump
  for dump in $(cut -f 2 "$work/loads"); do read_back "$dump" / || return; done
  read_back "$snapshot" /
}

# COMMAND...: the usual cache could still have directories that the repository has lost.
with_empty_cache() {
  local usual="$RESTIC_CACHE_DIR" status
  rm -rf -- "$home/cache"
  export RESTIC_CACHE_DIR="$home/cache"
  "$@"
  status=$?
  export RESTIC_CACHE_DIR="$usual"
  rm -rf -- "$home/cache"
  return "$status"
}

# COMMAND...: prints the names in the archive that it writes, and exits with its status.
print_archive_names() {
  local status
  {
    status=$({ { "$@" 3>&- 4>&-; echo "$?" >&3; } | { tar -t --quoting-style=literal -f - >&4 2>/dev/null; cat >/dev/null; }; } 3>&1)
  } 4>&1
  exit "${status:-1}"
}
