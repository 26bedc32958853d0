# Prints why the storage does not continue the last backup, or nothing.
describe_loss() {
  local key advice='restore one with restore --snapshot, or accept the present data with restore --as-is'
  if key=$({ find_emptied; find_unmounted; } | head -n 1 | grep .); then
    echo "$key is missing or has become empty, so this snapshot is no backup; if that is right, mark it disposable, or accept it with restore --as-is"
  elif key=$(find_recreated | head -n 1 | grep .); then
    echo "$key has been created again since its last backup, so this snapshot is no backup; $advice"
  elif is_behind_repository; then
    echo "the repository has later backups than this disk knows of, as after a return to a disk image, so this snapshot is no backup; $advice"
  fi
}

# Storage can also be lost between a restore and the next backup, so that one is compared with what was restored.
note_restored_storage() {
  local filled
  filled=$(list_filled)
  [ -n "$filled" ] || return 0
  store "$own/saved-record" "$(printf '%s\n' "$filled"; list_identities; list_disks | sed 's/^/disk /')"
}

# Prints the storage that had data in the last backup, is still in use, and has none now.
find_emptied() {
  local key
  list_filled_keys | while IFS= read -r key; do
    cut -f 1 "$work/storage" | grep -qxF -- "$key" && ! is_dumpable "$key" || continue
    grep -qxF -- "filled $key" "$own/record" || printf '%s\n' "$key"
  done
}

# Prints the mount points in the storage that have files.
list_disks() {
  local path
  cut -f 4 "$work/storage" >"$work/disk-roots"
  cut -d ' ' -f 2 /proc/self/mounts | sed 's/\\040/ /g' | while IFS= read -r path; do
    if is_within_any "$path" "$work/disk-roots" && has_files "$path"; then printf '%s\n' "$path"; fi
  done
}

# Prints those of the last backup that are gone or empty. A service may have written to the directory below a missing disk.
find_unmounted() {
  local path
  values_of disk "$own/saved-record" | while IFS= read -r path; do
    is_within_any "$path" "$work/disk-roots" && ! is_within_any "$path" "$work/others" || continue
    values_of disk "$own/record" | grep -qxF -- "$path" || printf '%s\n' "$path"
  done
}

list_filled_keys() {
  values_of filled "$own/saved-record"
  values_of dump "$own/saved-record" | cut -f 1
}

# Prints `identity INODE.BIRTH KEY` for each directory with data.
list_identities() {
  local key path
  list_subpaths | cat -- "$work/covered" - | while IFS=$tab read -r key _ _ path; do
    has_identity "$path" || continue
    is_filled "$path" || is_dumpable "$key" || cut -f 5 "$work/dumpable" 2>/dev/null | grep -qxF -- "$path" || continue
    printf 'identity %s %s\n' "$(print_identity "$path")" "$key"
  done | sort -u
}

# An overlay may number a directory again at any time, so only its birth time counts there.
print_identity() {
  local path="$1" inode='%i'
  [ "$(stat -f -c %T -- "$path")" != overlayfs ] || inode=0
  stat -c "$inode.%W" -- "$path"
}

# An editor replaces a single file, and some file systems number their directories again at each mount.
has_identity() {
  local path="$1"
  [ -d "$path" ] && ! is_within_any "$path" "$work/shares" || return 1
  case $(stat -f -c %T -- "$path") in msdos | exfat | fuse*) return 1 ;; esac
}

# Prints the storage whose directory is no longer that of the last backup. A database fills a new volume with files at once.
# What is only read gets a new directory from any tool that builds or renews it.
find_recreated() {
  local key path former
  list_subpaths | cat -- "$work/covered" - | select_written | while IFS=$tab read -r key _ _ path; do
    has_identity "$path" || continue
    former=$(values_of identity "$own/saved-record" | key=$key awk 'substr($0, length($1) + 2) == ENVIRON["key"] { print $1; exit }')
    if [ -n "$former" ]; then
      [ "$former" = "$(print_identity "$path")" ] || printf '%s\n' "$key"
    elif list_filled_keys | grep -qxF -- "$key"; then
      # Without an identity, the birth time decides. A copy of the whole machine renews the record's ctime too, unlike its mtime.
      [ "$(stat -c %W -- "$path")" -le "$(stat -c %Z -- "$own/saved-record")" ] || printf '%s\n' "$key"
    fi
  done
}

# Succeeds if the newest listed backup is later than any that this node has begun. One that it has saved is its own.
is_behind_repository() {
  local begun newest latest
  begun=$(values_of "$id" "$own/numbered")
  read -r newest latest <<END
$(awk -v id="$id" '$3 == id && $5 == "complete" { print $1, $4; exit }' "$work/snapshots")
END
  [ -n "$begun" ] && [ "${latest:-0}" -gt "$begun" ] && ! grep -qs " $newest" "$own/saved"
}
