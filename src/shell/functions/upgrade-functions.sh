rc_up_at() {
  rc_up_real=$(readlink -f -- "$1") || rc_up_real=$1
  rc_up_new=${rc_up_real%/*}/.download-${rc_up_real##*/}
  rc_up_gone=${rc_up_real%/*}/.remove-${rc_up_real##*/}
}

rc_up_alone() {
  rc_up_at "$1"
  rc_up_said=${rc_up_real%/*}
  rc_my_enter "${rc_up_said:-/}" || return 1
  cd /
  [ -z "$rc_my_shared" ] || rc_fail unsafe-path "others than root can change names in $rc_up_said"
}

rc_up_sum() { rc_up_said=$(sha256sum <"$1") && rc_up_said=${rc_up_said%% *}; }
rc_up_begin() { (
  umask 077
  : >"$rc_up_new"
) && chmod 600 "$rc_up_new"; }
rc_up_backup() { rc_up_folder=$rc_state/upgrade-backup/$1; }
rc_up_touched() { [ -e "$rc_up_folder/stopped" ]; }
rc_up_recorded() {
  rc_up_said=
  while IFS= read -r rc_up_line; do
    case $rc_up_line in "$1"*) rc_up_said=${rc_up_line#"$1"} rc_up_said=${rc_up_said%%\"*} ;; esac
  done <"$rc_up_folder/manifest.json"
  [ -n "$rc_up_said" ]
}

rc_up_list() {
  rc_up_alone "$1" || return 1
  rc_up_said=absent
  [ ! -e "$rc_up_real" ] || rc_up_sum "$rc_up_real" || return 1
  rc_up_lines="$rc_up_lines$2$rc_up_said\"$3
"
}

rc_up_copy() {
  rc_up_at "$1"
  [ -e "$rc_up_real" ] || return 0
  mkdir -p -- "$rc_up_folder/${2%/*}" && cp -a -- "$rc_up_real" "$rc_up_folder/$2" && sync "$rc_up_folder/$2"
}

rc_up_keep() {
  ls -1dt "$rc_state"/upgrade-backup/*/forward 2>/dev/null | while IFS= read -r rc_up_old; do
    { read -r rc_up_line <"$rc_up_old/profile"; } 2>/dev/null
    [ "$rc_up_line" = "$1" ] || continue
    rc_up_count=$((rc_up_count + 1))
    [ "$rc_up_count" -le "$2" ] || [ "$rc_up_old" = "$rc_up_folder" ] || rm -rf -- "${rc_up_old%/*}"
  done
}

rc_up_like() {
  if [ -e "$rc_up_real" ]; then
    cp --attributes-only --preserve=all -- "$rc_up_real" "$rc_up_new"
  else
    chown 0:0 "$rc_up_new" && chmod "$1" "$rc_up_new"
  fi
}

rc_up_stage_copy() {
  rc_up_recorded "$2" || {
    rc_fail backup-damaged "the backup does not name $1"
    return 1
  }
  rc_up_wanted=$rc_up_said
  rc_up_alone "$1" || return 1
  rc_up_said=$rc_up_wanted
  rm -f -- "$rc_up_new" "$rc_up_gone"
  if [ "$rc_up_said" = absent ]; then
    : >"$rc_up_gone"
    return
  fi
  cp -a -- "$rc_up_folder/$3" "$rc_up_new" && sync "$rc_up_new"
}

rc_up_check_copy() {
  rc_up_recorded "$2" || {
    rc_fail backup-damaged "the backup does not name $1"
    return 1
  }
  [ "$rc_up_said" != absent ] || return 0
  rc_up_wanted=$rc_up_said
  { rc_up_sum "$rc_up_folder/$3" && [ "$rc_up_said" = "$rc_up_wanted" ]; } 2>/dev/null && return 0
  rc_fail backup-damaged "$rc_up_folder/$3 is not what was saved; nothing was put back"
  return 1
}

rc_up_place() {
  rc_up_at "$1"
  if [ -e "$rc_up_gone" ]; then
    rm -f -- "$rc_up_real" "$rc_up_gone"
  elif [ -e "$rc_up_new" ]; then
    [ -e "$rc_up_real" ] || set -- "$1" "$rc_up_real"
    shift
    mv -f -- "$rc_up_new" "$rc_up_real" && rc_label "$@"
  fi
}

rc_up_drop() {
  rc_up_at "$1"
  rm -f -- "$rc_up_new" "$rc_up_new.part" "$rc_up_gone"
}

# PATH MANIFEST_LINE SHA256...: succeeds if the file matches the backup or one of these checksums.
rc_up_unedited() {
  rc_up_recorded "$2" && [ -e "$1" ] || return 0
  rc_up_wanted=$rc_up_said
  rc_up_sum "$1" || return 1
  shift 2
  case " $rc_up_wanted $* " in *" $rc_up_said "*) return 0 ;; esac
  return 1
}

rc_up_note_edited() {
  rc_up_at "$1"
  rc_up_edited="$rc_up_edited $1"
  rc_up_said=$(rc_package_of "$rc_up_real") || return 0
  rc_up_edited="$rc_up_edited (of the package $rc_up_said)"
}

rc_up_kind() {
  # shellcheck disable=SC2046
  set -- $(od -An -v -tx1 -N20 "$1")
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
