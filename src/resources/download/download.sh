# $rc_state/downloads/KEY describes an unpacked archive: `version`, the lists `files` (with links) and `directories`,
# `made` for the directories that did not exist before it, and `sums`, `links` and `executables` for drift detection.
# Files that are not listed belong to someone else and are never touched.

# Sets rc_my_record to that directory, and rc_my_kept to the paths that belong to other resources.
rc_my_select_archive() {
  local key="$1" kept="$2"
  rc_my_record=$rc_state/downloads/$key rc_my_kept=$kept
}

# Sets rc_my_work to a directory that only root can access, and downloads and verifies the file as `file` in it.
rc_my_fetch() {
  local url="$1" sha256="$2" sum
  rc_my_work=$rc_state/download
  rm -rf -- "$rc_my_work" || return 1
  mkdir -m 700 -- "$rc_my_work" || return 1
  printf 'alone %s\n' "$rc_my_work" >>"$rc_state/staged"
  if command -v curl >/dev/null; then
    rc_timed curl -gsSfL --retry 2 --connect-timeout 20 -o "$rc_my_work/file" -- "$url"
  elif command -v wget >/dev/null; then
    rc_timed wget -O "$rc_my_work/file" -- "$url"
  else
    rc_fail no-downloader "the node has neither curl nor wget; declare the package curl above"
    return 1
  fi || rc_fail fetch-failed "$url: $(grep . "$rc_log" | tail -n 1)" || return
  sum=$(sha256sum <"$rc_my_work/file")
  [ "${sum%% *}" = "$sha256" ] || rc_fail content-mismatch "$url has sha256 ${sum%% *}, not $sha256"
}

rc_my_unzip() {
  local status
  if command -v unzip >/dev/null; then
    unzip -Z1 file >names || return 1
    rc_my_check_names || return
    rc_timed unzip -q file -d zip >warnings 2>&1 && return 0
    status=$?
    # PowerShell separates names with backslashes. unzip converts them, but exits 1 for its warning.
    ! grep -v 'backslashes as path separators' warnings | grep . || return 1
    [ "$status" = 1 ]
  elif busybox --list 2>/dev/null | grep -qx unzip; then
    busybox unzip -lqq file | sed -E 's/^ *([^ ]+ +){3}//' >names || return
    rc_my_check_names || return
    rc_timed busybox unzip -q file -d zip
  else
    echo 'the node has no unzip; declare that package above'
    return 1
  fi
}

rc_my_check_names() {
  local outside
  outside=$(grep -E '^/|(^|[/\])\.\.([/\]|$)' names | head -n 1)
  [ -z "$outside" ] || { echo "$outside would land outside the directory"; return 1; }
}

# STRIP EXCLUDE...: extracts ./file into ./tree.
rc_my_extract() {
  local strip="$1" pattern odd
  shift
  mkdir tree zip record || return 1
  if [ "$(head -c 2 file)" = PK ] && ! tar -tf file >/dev/null 2>&1; then
    rc_my_unzip || return 1
    tar -cf file -C zip . || return 1
    strip=$((strip + 1))
  fi
  tar -tPf file >names || return 1
  rc_my_check_names || return
  [ -s names ] || { echo 'it is empty, or not a tar or zip archive'; return 1; }
  rc_timed tar -xf file -C tree --no-same-owner --no-same-permissions --strip-components="$strip" || return 1
  for pattern; do
    find tree -path "tree/$pattern" -prune -exec rm -rf -- '{}' + || return 1
  done
  odd=$(find tree '(' -name '*[[:cntrl:]]*' -o ! -type f ! -type d ! -type l ')' -printf '%P' -quit)
  [ -z "$odd" ] || { echo "$odd is a special file or has a control character in its name"; return 1; }
  [ -n "$(ls -A tree)" ] || { echo 'it is empty after strip_components and exclude'; return 1; }
}

# URL STRIP VERSION EXCLUDE...: extracts and lists the archive. Nothing outside $rc_my_work has changed when this fails.
rc_my_stage_archive() {
  local url="$1" strip="$2" version="$3" cause
  shift 3
  cd "$rc_my_work" || return 1
  if ! rc_my_extract "$strip" "$@" >said 2>&1; then
    cause=$(grep . said | head -n 1 |
      sed 's/.*: \([^ ]*\): Cannot exec.*/the node has no \1; declare its package above/')
    rc_fail content-mismatch "$url cannot be unpacked: $cause"
    return 1
  fi
  cd tree || return
  chmod -R u+r,ug-s . || return
  find . -type d -exec chmod u+wx '{}' + || return
  find . ! -type d >../record/files || return
  find . -mindepth 1 -type d >../record/directories || return
  find . -type f -exec sha256sum '{}' + >../record/sums || return
  find . -type l -printf '%p\t%l\n' >../record/links || return
  find . -type f -perm -u=x >../record/executables || return
  echo "$version" >../record/version
}

# LIST...: prints the paths in these list files, except those at or below a line of $rc_my_kept.
rc_my_listed() {
  { printf '%s\n/\n' "$rc_my_kept"; cat -- "$@" 2>/dev/null; } | awk '
    !listing { kept[$0] = 1; listing = $0 == "/"; next }
    {
      for (path = $0; path ~ /\//; sub(/\/[^\/]*$/, "", path)) if (path in kept) next
      print
    }'
}

# LIST...: prints the listed paths that exist and are not reached through a link.
rc_my_existing() {
  local entry above
  rc_my_listed "$@" | sort -u | while IFS= read -r entry; do
    [ -e "$entry" ] || [ -L "$entry" ] || continue
    above=${entry%/*}
    while [ "$above" != . ] && [ ! -L "$above" ]; do above=${above%/*}; done
    [ "$above" != . ] || printf '%s\0' "$entry"
  done
}

# PATH SPARED NEIGHBOUR...: sets rc_my_spared to SPARED and what other archives list below PATH. A NEIGHBOUR is
# "KEY PATH".
rc_my_find_shared() {
  local root="$1" neighbour record
  rc_my_spared=$2
  shift 2
  for neighbour; do
    record=$rc_state/downloads/${neighbour%% *}
    rc_my_spared="$rc_my_spared
$(cat -- "$record/files" "$record/directories" 2>/dev/null |
      own=$(readlink -m -- "$root")/ other=$(readlink -m -- "${neighbour#* }") awk '
        { path = ENVIRON["other"] substr($0, 2) }
        index(path, ENVIRON["own"]) == 1 { print "./" substr(path, length(ENVIRON["own"]) + 1) }')"
  done
}

# Prints the lines of its input that are not in $rc_my_spared.
rc_my_unshared() {
  { printf '%s\n/\n' "$rc_my_spared"; cat; } |
    awk '!listing { spared[$0] = 1; listing = $0 == "/"; next } !($0 in spared)'
}

# Prints the directories that the archive created. Without the list `made`, they are known only if rollcall also created
# the target directory.
rc_my_made() {
  local record="$1"
  if [ -e "$record/made" ]; then
    cat -- "$record/made"
  elif [ -e "$record/created" ]; then
    cat -- "$record/directories"
  fi
}

# Adds the directories that the archive owns to the new record: those that the old version created, and those that do
# not exist yet.
rc_my_note_made() {
  local entry
  rc_my_made "$rc_my_record" >"$rc_my_work/made" || return 1
  {
    grep -xFf "$rc_my_work/made" "$rc_my_work/directories"
    while IFS= read -r entry; do
      [ -d "$entry" ] && [ ! -L "$entry" ] || printf '%s\n' "$entry"
    done <"$rc_my_work/directories"
  } | sort -u >"$rc_my_work/record/made"
}

# Removes the empty directories among the paths on stdin, innermost first.
rc_my_remove_empty() {
  rc_my_existing - | sort -rz | rc_my_as_owner xargs -0 -r rmdir -- 2>/dev/null
  return 0
}

# Removes an archive's files from the working directory, and the directories that it created if they become empty.
rc_my_clear() {
  local record="$1"
  cat -- "$record/files" 2>/dev/null | rc_my_unshared | rc_my_existing - |
    rc_my_as_owner xargs -0 -r rm -f -- || return 1
  rc_my_made "$record" | rc_my_unshared | rc_my_remove_empty
}

# Removes the old version's directories at and below paths where the new version has a file.
rc_my_make_room() {
  [ -e "$rc_my_record/directories" ] && [ -s "$rc_my_work/files" ] || return 0
  awk '
    NR == FNR { files[$0] = 1; next }
    { for (path = $0; path ~ /\//; sub(/\/[^\/]*$/, "", path)) if (path in files) print }
  ' "$rc_my_work/files" "$rc_my_record/directories" | rc_my_remove_empty
}

# Fails if a foreign file is where the new archive has a directory, or the reverse.
rc_my_check_targets() {
  local root="$1" replaceable="$rc_my_record/made" entry
  rc_my_listed "$rc_my_work/record/directories" >"$rc_my_work/directories" || return 1
  rc_my_listed "$rc_my_work/record/files" >"$rc_my_work/files" || return 1
  while IFS= read -r entry; do
    [ -L "$entry" ] || [ -f "$entry" ] || continue
    grep -qsxF -- "$entry" "$rc_my_record/files" ||
      rc_fail special-in-the-way "$root${entry#.} is a link or a file, and the archive has a directory there" || return
  done <"$rc_my_work/directories"
  [ -e "$replaceable" ] || replaceable=$rc_my_record/directories
  while IFS= read -r entry; do
    [ -d "$entry" ] && [ ! -L "$entry" ] || continue
    grep -qsxF -- "$entry" "$replaceable" ||
      rc_fail directory-in-the-way "$root${entry#.} is a directory, and the archive has a file there" || return
  done <"$rc_my_work/files"
}

# PATH LIST...: fails if the directory's owner cannot change the listed paths. The owner does the unpacking, which must
# not stop halfway.
rc_my_check_access() {
  local root="$1" advice='declare the directory above with that owner and recurse: true' denied
  shift
  [ ! -O . ] || return 0
  # shellcheck disable=SC2016
  denied=$(rc_my_listed "$@" | rc_my_as_owner sh -c '
    while IFS= read -r file; do
      if [ -d "${file%/*}" ] && [ ! -w "${file%/*}" ]; then
        file=${file%/*}
      elif [ -L "$file" ] || [ ! -e "$file" ] || [ -r "$file" ]; then
        continue
      fi
      printf %s "$file"
      break
    done')
  [ -z "$denied" ] || rc_fail write-failed "$(stat -c %U .) owns $root but cannot change $root${denied#.}; $advice"
}

# Saves everything that is about to be removed or overwritten. A removal has no new record.
rc_my_save_unpacked() {
  local saved="$rc_attempt/download-$1" new_record="$2"
  [ -n "$rc_attempt" ] && [ ! -e "$saved/files.tar" ] || return 0
  mkdir -p -- "$saved" || return 1
  [ ! -d "$rc_my_record" ] || cp -a -- "$rc_my_record" "$saved/old" || return 1
  [ -z "$new_record" ] || cp -a -- "$new_record" "$saved/new" || return 1
  [ -O . ] || rc_my_existing "$saved"/*/files "$saved"/*/directories | rc_my_unusual_attributes -false >"$saved/groups"
  rc_my_existing "$saved"/*/files "$saved"/*/directories |
    rc_my_as_owner tar -c --no-recursion --null -T - -f - >"$saved/partial" || return
  rc_flush_disks "$saved" || return
  mv -- "$saved/partial" "$saved/files.tar" || return
  sync "$saved"
}

# Backs up the files listed on stdin whose content matches neither the old nor the new version. Their origin is edit or
# unknown. A removal has no new sums.
rc_my_save_foreign() {
  local origin="$1" root="$2" new_sums="$3"
  # shellcheck disable=SC2016
  rc_my_existing - | xargs -0 -r sh -c 'find "$@" -maxdepth 0 -type f -exec sha256sum {} +' sh |
    awk -v old="$rc_my_record/sums" -v new="$new_sums" '
      BEGIN {
        while ((getline line <old) > 0) shipped[line] = 1
        while (new != "" && (getline line <new) > 0) shipped[line] = 1
      }
      !($0 in shipped)' | rc_save_listed "$origin" "$root" && return 0
  rc_fail write-failed "no copy of the changed files in $root could be saved in $rc_state/saved, so none was overwritten"
}

# Backs up edited files of the old version, and foreign files that the new version overwrites.
rc_my_save_replaced() {
  local root="$1" new_sums="$rc_my_work/record/sums"
  if [ -e "$rc_my_record/files" ]; then
    rc_my_save_foreign edit "$root" "$new_sums" <"$rc_my_record/files" || return 1
    grep -vxFf "$rc_my_record/files" "$rc_my_work/files" >"$rc_my_work/added"
  else
    cp -- "$rc_my_work/files" "$rc_my_work/added"
  fi
  rc_my_save_foreign unknown "$root" "$new_sums" <"$rc_my_work/added"
}

# Replaces the previous archive's files in a directory with the staged archive.
rc_my_unpack() {
  local root="$1" key="$2" kept="$3" is_created="$4" guarded="$5"
  rc_my_select_archive "$key" "$kept"
  rc_my_enter "$root" || return 1
  rc_my_check_targets "$root" || return 1
  rc_my_refuse_guarded "$root" "$guarded" <"$rc_my_work/files" || return 1
  rc_my_check_access "$root" "$rc_my_work/directories" "$rc_my_work/files" "$rc_my_record/files" || return 1
  rc_my_save_replaced "$root" || return 1
  rc_my_note_made || return 1
  rc_my_save_unpacked "$key" "$rc_my_work/record" || return 1
  [ -z "$is_created" ] || : >"$rc_my_work/record/created"
  rc_my_clear "$rc_my_record" || return 1
  rc_my_make_room || return 1
  # The record comes first, so that an interrupted run shows as drift and leaves no unlisted file.
  mkdir -p -- "${rc_my_record%/*}" || return 1
  rm -rf -- "$rc_my_record" || return 1
  mv -- "$rc_my_work/record" "$rc_my_record" || return 1
  rc_flush_disks "$rc_my_record" || return 1
  cat "$rc_my_work/directories" "$rc_my_work/files" | tr '\n' '\0' |
    tar -c -C "$rc_my_work/tree" --owner="+$(stat -c %u .)" --group="+$(stat -c %g .)" --numeric-owner \
      --no-recursion --null -T - -f - |
    rc_my_as_owner tar -x --no-overwrite-dir -f - || return 1
  ! rc_labels_tree || cat "$rc_my_record/made" "$rc_my_work/files" | tr '\n' '\0' | xargs -0 -r restorecon 2>&1 | cat
  rm -rf -- "$rc_my_work"
}

# Removes the files of an unpacked archive, after saving them for a rollback.
rc_my_remove_unpacked() {
  local root="$1" key="$2" kept="$3"
  rc_my_select_archive "$key" "$kept"
  if [ -d "$root" ]; then
    rc_my_enter "$root" || return 1
    rc_my_check_access "$root" "$rc_my_record/files" || return 1
    [ ! -e "$rc_my_record/files" ] || rc_my_save_foreign edit "$root" '' <"$rc_my_record/files" || return 1
    rc_my_save_unpacked "$key" '' || return 1
    rc_my_clear "$rc_my_record" || return 1
    [ ! -e "$rc_my_record/created" ] || [ -z "$(echo . | rc_my_unshared)" ] || rmdir -- "../${root##*/}" 2>/dev/null
    cd / || return 1
  fi
  rm -rf -- "$rc_my_record"
}

# Restores the files that this attempt saved before it unpacked or removed an archive.
rc_my_restore_unpacked() {
  local root="$1" key="$2" kept="$3" saved="$rc_attempt/download-$2"
  rc_my_select_archive "$key" "$kept"
  rc_my_spared=''
  [ -e "$saved/files.tar" ] && [ -d "$root" ] || return 0
  rc_my_enter "$root" || return 1
  rc_my_clear "$saved/new" || return 1
  rc_my_as_owner tar -xp -f - <"$saved/files.tar" || return 1
  [ ! -s "$saved/groups" ] || rc_my_apply_records <"$saved/groups" || return 1
  cd / || return 1
  rm -rf -- "$rc_my_record" || return 1
  [ ! -d "$saved/old" ] || cp -a -- "$saved/old" "$rc_my_record"
}
