rc_up_at() {
  local path="$1"
  rc_up_real=$(readlink -f -- "$path") || rc_up_real=$path
  rc_up_new=${rc_up_real%/*}/.download-${rc_up_real##*/}
  rc_up_gone=${rc_up_real%/*}/.remove-${rc_up_real##*/}
}

rc_up_alone() {
  local path="$1" directory
  rc_up_at "$path"
  directory=${rc_up_real%/*}
  rc_my_enter "${directory:-/}" || return 1
  cd /
  [ -z "$rc_my_shared" ] || rc_fail unsafe-path "others than root can change names in $directory"
}

rc_up_sum() {
  local path="$1"
  rc_up_said=$(sha256sum <"$path") && rc_up_said=${rc_up_said%% *}
}

rc_up_has_sum() {
  local path="$1" sha256="$2"
  rc_up_sum "$path" && [ "$rc_up_said" = "$sha256" ]
}

rc_up_begin() { (
  umask 077
  : >"$rc_up_new"
) && chmod 600 "$rc_up_new"; }

rc_up_backup() {
  local name="$1"
  rc_up_folder=$rc_state/upgrade-backup/$name
}

rc_up_touched() { [ -e "$rc_up_folder/stopped" ]; }
rc_up_recorded() {
  local prefix="$1" line
  rc_up_said=
  while IFS= read -r line; do
    case $line in "$prefix"*) rc_up_said=${line#"$prefix"} rc_up_said=${rc_up_said%%\"*} ;; esac
  done <"$rc_up_folder/manifest.json"
  [ -n "$rc_up_said" ]
}

rc_up_list() {
  local path="$1" prefix="$2" suffix="$3"
  rc_up_alone "$path" || return 1
  rc_up_said=absent
  [ ! -e "$rc_up_real" ] || rc_up_sum "$rc_up_real" || return 1
  rc_up_lines="$rc_up_lines$prefix$rc_up_said\"$suffix
"
}

rc_up_copy() {
  local path="$1" name="$2"
  rc_up_at "$path"
  [ -e "$rc_up_real" ] || return 0
  mkdir -p -- "$rc_up_folder/${name%/*}" || return
  cp -a -- "$rc_up_real" "$rc_up_folder/$name" || return
  sync "$rc_up_folder/$name"
}

rc_up_keep() {
  local profile="$1" limit="$2" old line
  ls -1dt "$rc_state"/upgrade-backup/*/forward 2>/dev/null | while IFS= read -r old; do
    { read -r line <"$old/profile"; } 2>/dev/null
    [ "$line" = "$profile" ] || continue
    rc_up_count=$((rc_up_count + 1))
    [ "$rc_up_count" -le "$limit" ] || [ "$old" = "$rc_up_folder" ] || rm -rf -- "${old%/*}"
  done
}

rc_up_like() {
  local default_mode="$1"
  if [ -e "$rc_up_real" ]; then
    cp --attributes-only --preserve=all -- "$rc_up_real" "$rc_up_new"
  else
    chown 0:0 "$rc_up_new" && chmod "$default_mode" "$rc_up_new"
  fi
}

rc_up_stage_copy() {
  local path="$1" prefix="$2" name="$3" wanted
  rc_up_recorded "$prefix" || rc_fail backup-damaged "the backup does not name $path" || return
  wanted=$rc_up_said
  rc_up_alone "$path" || return 1
  rm -f -- "$rc_up_new" "$rc_up_gone"
  if [ "$wanted" = absent ]; then
    : >"$rc_up_gone"
    return
  fi
  # What kept the upgrade from replacing a file, such as a mount or a full disk, would fail its restore too.
  if [ ! -e "$rc_up_new" ] && rc_up_has_sum "$rc_up_real" "$wanted" 2>/dev/null; then return 0; fi
  cp -a -- "$rc_up_folder/$name" "$rc_up_new" && sync "$rc_up_new"
}

rc_up_check_copy() {
  local path="$1" prefix="$2" name="$3" wanted
  rc_up_recorded "$prefix" || rc_fail backup-damaged "the backup does not name $path" || return
  [ "$rc_up_said" != absent ] || return 0
  wanted=$rc_up_said
  rc_up_has_sum "$rc_up_folder/$name" "$wanted" 2>/dev/null && return 0
  rc_fail backup-damaged "$rc_up_folder/$name is not what was saved; nothing was put back"
  return 1
}

rc_up_place() {
  local path="$1"
  rc_up_at "$path"
  if [ -e "$rc_up_gone" ]; then
    rm -f -- "$rc_up_real" "$rc_up_gone"
  elif [ -e "$rc_up_new" ] && [ -e "$rc_up_real" ]; then
    mv -f -- "$rc_up_new" "$rc_up_real"
  elif [ -e "$rc_up_new" ]; then
    mv -f -- "$rc_up_new" "$rc_up_real" && rc_label "$rc_up_real"
  fi
}

rc_up_drop() {
  local path="$1"
  rc_up_at "$path"
  rm -f -- "$rc_up_new" "$rc_up_new.part" "$rc_up_gone"
}

# PATH MANIFEST_LINE SHA256...: succeeds if the file matches the backup or one of these checksums.
rc_up_unedited() {
  local path="$1" prefix="$2" wanted
  rc_up_recorded "$prefix" || return 0
  [ -e "$path" ] || return 0
  wanted=$rc_up_said
  rc_up_sum "$path" || return 1
  shift 2
  case " $wanted $* " in *" $rc_up_said "*) return 0 ;; esac
  return 1
}

rc_up_note_edited() {
  local path="$1" package
  rc_up_at "$path"
  rc_up_edited="$rc_up_edited $path"
  package=$(rc_package_of "$rc_up_real") || return 0
  rc_up_edited="$rc_up_edited (of the package $package)"
}

rc_up_kind() {
  local path="$1"
  # shellcheck disable=SC2046
  set -- $(od -An -v -tx1 -N20 "$path")
  case "$1 $2 $3 $4" in
    '7f 45 4c 46')
      case "$5 ${19} ${20}" in '02 3e 00') rc_up_said=amd64 ;; '02 b7 00') rc_up_said=arm64 ;; '01 28 00') rc_up_said=armhf ;; '01 03 00') rc_up_said=i386 ;; *) rc_up_said='another machine' ;; esac
      ;;
    '1f 8b '*) rc_up_said='a gzip archive' ;;
    '50 4b 03 04') rc_up_said='a zip archive' ;;
    'fd 37 7a 58') rc_up_said='an xz archive' ;;
    '28 b5 2f fd') rc_up_said='a zstd archive' ;;
    '42 5a 68 '*) rc_up_said='a bzip2 archive' ;;
    '3c '* | 'ef bb bf 3c') rc_up_said='a web page' ;;
    '23 21 '*) rc_up_said=script ;;
    *) rc_up_said=unknown ;;
  esac
}

rc_up_machine() {
  case $(uname -m) in x86_64 | amd64) rc_up_own=amd64 ;; aarch64 | arm64) rc_up_own=arm64 ;; arm*) rc_up_own=armhf ;; i?86) rc_up_own=i386 ;; *) rc_up_own=$(uname -m) ;; esac
}
