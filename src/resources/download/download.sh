# $rc_state/downloads/KEY describes an unpacked archive: `version`, the lists `files` (with links) and `directories`,
# `made` for the directories that did not exist before it, and `sums`, `links` and `executables` for drift detection.
# Files that are not listed belong to someone else and are never touched.

# URL SHA256: downloads and verifies the file as $rc_my_work/file, which only root can access.
rc_my_fetch() {
  rc_my_work=$rc_state/download
  rm -rf -- "$rc_my_work" && mkdir -m 700 -- "$rc_my_work" || return 1
  printf 'alone %s\n' "$rc_my_work" >>"$rc_state/staged"
  if command -v curl >/dev/null; then
    rc_timed curl -gsSfL --retry 2 --connect-timeout 20 -o "$rc_my_work/file" -- "$1"
  elif command -v wget >/dev/null; then
    rc_timed wget -O "$rc_my_work/file" -- "$1"
  else
    rc_fail no-downloader "the node has neither curl nor wget; declare the package curl above"
    return 1
  fi || { rc_fail fetch-failed "$1: $(grep . "$rc_log" | tail -n 1)"; return 1; }
  rc_my_sum=$(sha256sum <"$rc_my_work/file")
  [ "${rc_my_sum%% *}" = "$2" ] || rc_fail content-mismatch "$1 has sha256 ${rc_my_sum%% *}, not $2"
}

rc_my_unzip() {
  if command -v unzip >/dev/null; then
    unzip -Z1 file >names && rc_my_check_names || return 1
    rc_timed unzip -q file -d zip >warnings 2>&1 && return 0
    # PowerShell separates names with backslashes. unzip converts them, but exits 1 for its warning.
    set -- $?
    ! grep -v 'backslashes as path separators' warnings | grep . && [ "$1" = 1 ]
  elif busybox --list 2>/dev/null | grep -qx unzip; then
    busybox unzip -lqq file | sed -E 's/^ *([^ ]+ +){3}//' >names && rc_my_check_names && rc_timed busybox unzip -q file -d zip
  else
    echo 'the node has no unzip; declare that package above'
    return 1
  fi
}

rc_my_check_names() {
  rc_my_bad=$(grep -E '^/|(^|[/\])\.\.([/\]|$)' names | head -n 1)
  [ -z "$rc_my_bad" ] || { echo "$rc_my_bad would land outside the directory"; return 1; }
}

# STRIP EXCLUDE...: extracts ./file into ./tree.
rc_my_extract() {
  rc_my_strip=$1
  shift
  mkdir tree zip record || return 1
  if [ "$(head -c 2 file)" = PK ] && ! tar -tf file >/dev/null 2>&1; then
    rc_my_unzip && tar -cf file -C zip . || return 1
    rc_my_strip=$((rc_my_strip + 1))
  fi
  tar -tPf file >names && rc_my_check_names || return 1
  [ -s names ] || { echo 'it is empty, or not a tar or zip archive'; return 1; }
  rc_timed tar -xf file -C tree --no-same-owner --no-same-permissions --strip-components="$rc_my_strip" || return 1
  for rc_my_pattern; do
    find tree -path "tree/$rc_my_pattern" -prune -exec rm -rf -- '{}' + || return 1
  done
  rc_my_bad=$(find tree '(' -name '*[[:cntrl:]]*' -o ! -type f ! -type d ! -type l ')' -printf '%P' -quit)
  [ -z "$rc_my_bad" ] || { echo "$rc_my_bad is a special file or has a control character in its name"; return 1; }
  [ -n "$(ls -A tree)" ] || { echo 'it is empty after strip_components and exclude'; return 1; }
}

# URL STRIP VERSION EXCLUDE...: extracts and lists the archive. Nothing outside $rc_my_work has changed when this fails.
rc_my_stage_archive() {
  cd "$rc_my_work" || return 1
  rc_my_url=$1 rc_my_strip=$2 rc_my_version=$3
  shift 3
  if ! rc_my_extract "$rc_my_strip" "$@" >said 2>&1; then
    rc_my_said=$(grep . said | head -n 1 | sed 's/.*: \([^ ]*\): Cannot exec.*/the node has no \1; declare its package above/')
    rc_fail content-mismatch "$rc_my_url cannot be unpacked: $rc_my_said"
    return 1
  fi
  cd tree && chmod -R u+r,ug-s . && find . -type d -exec chmod u+wx '{}' + &&
    find . ! -type d >../record/files && find . -mindepth 1 -type d >../record/directories &&
    find . -type f -exec sha256sum '{}' + >../record/sums && find . -type l -printf '%p\t%l\n' >../record/links &&
    find . -type f -perm -u=x >../record/executables && echo "$rc_my_version" >../record/version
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

# Prints the listed paths that exist and are not reached through a link.
rc_my_existing() {
  rc_my_listed "$@" | sort -u | while IFS= read -r rc_my_entry; do
    [ -e "$rc_my_entry" ] || [ -L "$rc_my_entry" ] || continue
    rc_my_above=${rc_my_entry%/*}
    while [ "$rc_my_above" != . ] && [ ! -L "$rc_my_above" ]; do rc_my_above=${rc_my_above%/*}; done
    [ "$rc_my_above" != . ] || printf '%s\0' "$rc_my_entry"
  done
}

# PATH SPARED NEIGHBOUR...: sets rc_my_spared to SPARED and what other archives list below PATH. A NEIGHBOUR is "KEY PATH".
rc_my_find_shared() {
  rc_my_root=$1 rc_my_spared=$2
  shift 2
  for rc_my_other; do
    rc_my_spared="$rc_my_spared
$(cat -- "$rc_state/downloads/${rc_my_other%% *}/files" "$rc_state/downloads/${rc_my_other%% *}/directories" 2>/dev/null |
      own=$(readlink -m -- "$rc_my_root")/ other=$(readlink -m -- "${rc_my_other#* }") awk '
        { path = ENVIRON["other"] substr($0, 2) }
        index(path, ENVIRON["own"]) == 1 { print "./" substr(path, length(ENVIRON["own"]) + 1) }')"
  done
}

# Prints the lines of its input that are not in $rc_my_spared.
rc_my_unshared() {
  { printf '%s\n/\n' "$rc_my_spared"; cat; } | awk '!listing { spared[$0] = 1; listing = $0 == "/"; next } !($0 in spared)'
}

# RECORD: prints the directories that the archive created. Releases before 0.3.0 did not store this list, so for their
# archives it is known only if rollcall also created the target directory.
rc_my_made() {
  if [ -e "$1/made" ]; then
    cat -- "$1/made"
  elif [ -e "$1/created" ]; then
    cat -- "$1/directories"
  fi
}

# Adds the directories that the archive owns to the new record: those that the old version created, and those that do
# not exist yet.
rc_my_note_made() {
  rc_my_made "$rc_my_record" >"$rc_my_work/made" || return 1
  {
    grep -xFf "$rc_my_work/made" "$rc_my_work/directories"
    while IFS= read -r rc_my_entry; do
      [ -d "$rc_my_entry" ] && [ ! -L "$rc_my_entry" ] || printf '%s\n' "$rc_my_entry"
    done <"$rc_my_work/directories"
  } | sort -u >"$rc_my_work/record/made"
}

# Removes the empty directories among the paths on stdin, innermost first.
rc_my_remove_empty() {
  rc_my_existing - | sort -rz | rc_my_as_owner xargs -0 -r rmdir -- 2>/dev/null
  return 0
}

# RECORD: removes the archive's files from the working directory, and the directories that it created if they become
# empty.
rc_my_clear() {
  cat -- "$1/files" 2>/dev/null | rc_my_unshared | rc_my_existing - | rc_my_as_owner xargs -0 -r rm -f -- || return 1
  rc_my_made "$1" | rc_my_unshared | rc_my_remove_empty
}

# Removes the old version's directories at and below paths where the new version has a file.
rc_my_make_room() {
  [ -e "$rc_my_record/directories" ] && [ -s "$rc_my_work/files" ] || return 0
  awk '
    NR == FNR { files[$0] = 1; next }
    { for (path = $0; path ~ /\//; sub(/\/[^\/]*$/, "", path)) if (path in files) print }
  ' "$rc_my_work/files" "$rc_my_record/directories" | rc_my_remove_empty
}

# PATH: fails if a foreign file is where the new archive has a directory, or the reverse.
rc_my_check_targets() {
  rc_my_listed "$rc_my_work/record/directories" >"$rc_my_work/directories" || return 1
  rc_my_listed "$rc_my_work/record/files" >"$rc_my_work/files" || return 1
  while IFS= read -r rc_my_entry; do
    [ -L "$rc_my_entry" ] || [ -f "$rc_my_entry" ] || continue
    grep -qsxF -- "$rc_my_entry" "$rc_my_record/files" ||
      rc_fail special-in-the-way "$1${rc_my_entry#.} is a link or a file, and the archive has a directory there" || return 1
  done <"$rc_my_work/directories"
  rc_my_replaceable=$rc_my_record/made
  [ -e "$rc_my_replaceable" ] || rc_my_replaceable=$rc_my_record/directories
  while IFS= read -r rc_my_entry; do
    [ -d "$rc_my_entry" ] && [ ! -L "$rc_my_entry" ] || continue
    grep -qsxF -- "$rc_my_entry" "$rc_my_replaceable" ||
      rc_fail directory-in-the-way "$1${rc_my_entry#.} is a directory, and the archive has a file there" || return 1
  done <"$rc_my_work/files"
}

# PATH LIST...: fails if the directory's owner cannot change the listed paths. The owner does the unpacking, which must
# not stop halfway.
rc_my_check_access() {
  [ ! -O . ] || return 0
  rc_my_root=$1
  shift
  # shellcheck disable=SC2016
  rc_my_bad=$(rc_my_listed "$@" | rc_my_as_owner sh -c '
    while IFS= read -r file; do
      if [ -d "${file%/*}" ] && [ ! -w "${file%/*}" ]; then
        file=${file%/*}
      elif [ -L "$file" ] || [ ! -e "$file" ] || [ -r "$file" ]; then
        continue
      fi
      printf %s "$file"
      break
    done')
  [ -z "$rc_my_bad" ] || rc_fail write-failed \
    "$(stat -c %U .) owns $rc_my_root but cannot change $rc_my_root${rc_my_bad#.}; declare the directory above with that owner and recurse: true"
}

# KEY [NEW_RECORD]: saves everything that is about to be removed or overwritten.
rc_my_save_unpacked() {
  rc_my_saved=$rc_attempt/download-$1
  [ -n "$rc_attempt" ] && [ ! -e "$rc_my_saved/files.tar" ] || return 0
  mkdir -p -- "$rc_my_saved" || return 1
  [ ! -d "$rc_my_record" ] || cp -a -- "$rc_my_record" "$rc_my_saved/old" || return 1
  [ -z "$2" ] || cp -a -- "$2" "$rc_my_saved/new" || return 1
  [ -O . ] || rc_my_existing "$rc_my_saved"/*/files "$rc_my_saved"/*/directories |
    rc_my_unusual_attributes -false >"$rc_my_saved/groups"
  rc_my_existing "$rc_my_saved"/*/files "$rc_my_saved"/*/directories |
    rc_my_as_owner tar -c --no-recursion --null -T - -f - >"$rc_my_saved/partial" &&
    rc_flush_disks "$rc_my_saved" && mv -- "$rc_my_saved/partial" "$rc_my_saved/files.tar" && sync "$rc_my_saved"
}

# edit|unknown PATH: backs up the files listed on stdin whose content matches neither the old nor the new version.
rc_my_save_foreign() {
  # shellcheck disable=SC2016
  rc_my_existing - | xargs -0 -r sh -c 'find "$@" -maxdepth 0 -type f -exec sha256sum {} +' sh | awk -v old="$rc_my_record/sums" -v new="$rc_my_new_sums" '
    BEGIN {
      while ((getline line <old) > 0) shipped[line] = 1
      while (new != "" && (getline line <new) > 0) shipped[line] = 1
    }
    !($0 in shipped)' | rc_save_listed "$1" "$2" ||
    rc_fail write-failed "no copy of the changed files in $2 could be saved in $rc_state/saved, so none was overwritten"
}

# PATH: backs up edited files of the old version, and foreign files that the new version overwrites.
rc_my_save_replaced() {
  rc_my_new_sums=$rc_my_work/record/sums
  if [ -e "$rc_my_record/files" ]; then
    rc_my_save_foreign edit "$1" <"$rc_my_record/files" || return 1
    grep -vxFf "$rc_my_record/files" "$rc_my_work/files" >"$rc_my_work/added"
  else
    cp -- "$rc_my_work/files" "$rc_my_work/added"
  fi
  rc_my_save_foreign unknown "$1" <"$rc_my_work/added"
}

# PATH KEY KEPT CREATED GUARDED: replaces the previous archive's files in PATH with the staged archive.
rc_my_unpack() {
  rc_my_record=$rc_state/downloads/$2 rc_my_kept=$3
  rc_my_enter "$1" && rc_my_check_targets "$1" && rc_my_refuse_guarded "$1" "$5" <"$rc_my_work/files" || return 1
  rc_my_check_access "$1" "$rc_my_work/directories" "$rc_my_work/files" "$rc_my_record/files" || return 1
  rc_my_save_replaced "$1" && rc_my_note_made && rc_my_save_unpacked "$2" "$rc_my_work/record" || return 1
  [ -z "$4" ] || : >"$rc_my_work/record/created"
  rc_my_clear "$rc_my_record" && rc_my_make_room || return 1
  # The record comes first, so that an interrupted run shows as drift and leaves no unlisted file.
  mkdir -p -- "${rc_my_record%/*}" && rm -rf -- "$rc_my_record" && mv -- "$rc_my_work/record" "$rc_my_record" || return 1
  rc_flush_disks "$rc_my_record" || return 1
  cat "$rc_my_work/directories" "$rc_my_work/files" | tr '\n' '\0' |
    tar -c -C "$rc_my_work/tree" --owner="+$(stat -c %u .)" --group="+$(stat -c %g .)" --numeric-owner --no-recursion --null -T - -f - |
    rc_my_as_owner tar -x --no-overwrite-dir -f - || return 1
  ! rc_labels_tree || cat "$rc_my_record/made" "$rc_my_work/files" | tr '\n' '\0' | xargs -0 -r restorecon 2>&1 | cat
  rm -rf -- "$rc_my_work"
}

# PATH KEY KEPT: removes the files of an unpacked archive, after saving them for a rollback.
rc_my_remove_unpacked() {
  rc_my_record=$rc_state/downloads/$2 rc_my_kept=$3
  if [ -d "$1" ]; then
    rc_my_new_sums=''
    rc_my_enter "$1" && rc_my_check_access "$1" "$rc_my_record/files" || return 1
    [ ! -e "$rc_my_record/files" ] || rc_my_save_foreign edit "$1" <"$rc_my_record/files" || return 1
    rc_my_save_unpacked "$2" '' && rc_my_clear "$rc_my_record" || return 1
    [ ! -e "$rc_my_record/created" ] || [ -z "$(echo . | rc_my_unshared)" ] || rmdir -- "../${1##*/}" 2>/dev/null
    cd / || return 1
  fi
  rm -rf -- "$rc_my_record"
}

# PATH KEY KEPT: restores the files that this attempt saved before it unpacked or removed an archive.
rc_my_restore_unpacked() {
  rc_my_record=$rc_state/downloads/$2 rc_my_kept=$3 rc_my_spared='' rc_my_saved=$rc_attempt/download-$2
  [ -e "$rc_my_saved/files.tar" ] && [ -d "$1" ] || return 0
  rc_my_enter "$1" && rc_my_clear "$rc_my_saved/new" && rc_my_as_owner tar -xp -f - <"$rc_my_saved/files.tar" || return 1
  [ ! -s "$rc_my_saved/groups" ] || rc_my_apply_records <"$rc_my_saved/groups" || return 1
  cd / && rm -rf -- "$rc_my_record" || return 1
  [ ! -d "$rc_my_saved/old" ] || cp -a -- "$rc_my_saved/old" "$rc_my_record"
}
