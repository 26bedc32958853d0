rc_my_in_the_way() {
  if [ -L "$1" ]; then
    rc_fail link-in-the-way "$1 is a link; rollcall does not write through it or replace it"
  elif [ -d "$1" ]; then
    rc_fail directory-in-the-way "$1 is a directory"
  elif [ -e "$1" ] && [ ! -f "$1" ]; then
    rc_fail special-in-the-way "$1 is neither a file nor a directory"
  else
    return 1
  fi
  return 0
}

rc_my_is_immutable() {
  rc_my_flags=$(lsattr -d "$1" 2>/dev/null) || return 1
  case ${rc_my_flags%% *} in *[ia]*) return 0 ;; esac
  return 1
}

rc_my_read_only() {
  rc_my_mount=$(df -P "$1" 2>/dev/null | tail -n 1)
  rc_my_mount=${rc_my_mount#*% }
  rc_my_options=''
  while read -r rc_my_device rc_my_at rc_my_type rc_my_found rc_my_rest; do
    [ "$(printf '%b' "$rc_my_at")" != "$rc_my_mount" ] || rc_my_options=$rc_my_found
  done 2>/dev/null </proc/self/mounts
  case ,$rc_my_options, in *,ro,*) return 0 ;; esac
  return 1
}

rc_my_full() {
  for rc_my_what in -Pk -Pi; do
    rc_my_room=$(df "$rc_my_what" "$1" 2>/dev/null | tail -n 1)
    case $rc_my_room in *%*) ;; *) continue ;; esac
    rc_my_room=${rc_my_room%\%*}
    rc_my_room=${rc_my_room% *}
    rc_my_room=${rc_my_room%"${rc_my_room##*[0-9]}"}
    rc_my_room=${rc_my_room##* }
    case $rc_my_room in '' | *[!0-9]*) continue ;; esac
    [ "$rc_my_room" -ge "$2" ] || return 0
    set -- "$1" 1
  done
  return 1
}

rc_my_explain_write_failure() {
  if rc_my_is_immutable "$1"; then
    rc_fail immutable "$1 may not be changed (chattr)"
  elif rc_my_is_immutable "$2"; then
    rc_fail immutable "$2 may not be changed (chattr)"
  elif rc_my_read_only "$1" || rc_my_read_only "$2"; then
    rc_fail read-only "the file system of $1 is mounted read-only"
  elif rc_my_full "$1" "$3"; then
    rc_fail disk-full "the file system of $1 has no room for $2"
  else
    rc_fail "$4"
  fi
}

rc_my_known() {
  case $2 in *[!0-9]*) ;; *) return 0 ;; esac
  if command -v getent >/dev/null 2>&1; then getent "$1" "$2" >/dev/null; else grep -q "^$2:" "/etc/$1"; fi
}

rc_my_own() {
  chown "$2:$3" "$1" && return 0
  if ! rc_my_known passwd "$2"; then
    rc_fail no-such-owner "there is no user $2"
  elif ! rc_my_known group "$3"; then
    rc_fail no-such-owner "there is no group $3"
  fi
  return 1
}

rc_my_at() {
  rc_my_size=$1 rc_my_verb=$2 rc_my_why=write-failed
  shift 2
  rc_my_folder=${1%/*} rc_my_name=./${1##*/}
  rc_my_folder=${rc_my_folder:-/}
  rc_my_enter "$rc_my_folder" && "$rc_my_verb" "$@"
  rc_my_left=$?
  cd /
  [ "$rc_my_left" != 0 ] || return 0
  [ -n "$rc_code" ] || rc_my_explain_write_failure "$rc_my_folder" "$1" "$rc_my_size" "$rc_my_why"
  return 1
}

rc_my_write() {
  rc_my_in_the_way "$1" && return 1
  rc_my_keeps_label=''
  [ -n "$rc_my_shared" ] || [ ! -f "$1" ] || rc_my_keeps_label=yes
  rc_my_stage || return 1
  rc_my_put "$@" && "${rc_my_validator:-true}" && mv -f -T .rollcall.new "../$rc_my_name" &&
    { [ -n "$rc_my_keeps_label" ] || rc_label "../$rc_my_name"; } && sync ..
  rc_my_left=$? rc_my_validator=''
  rc_my_unstage
  return "$rc_my_left"
}

rc_my_put() {
  [ -z "$rc_my_keeps_label" ] || rc_keep "$6" .rollcall.new "$1" || return 1
  "rc_text_$5" >.rollcall.new || return 1
  rc_my_sum=$(sha256sum .rollcall.new) || return 1
  if [ "${rc_my_sum%% *}" != "$5" ]; then
    echo "what arrived has the digest ${rc_my_sum%% *}, not $5"
    rc_my_why=content-mismatch
    return 1
  fi
  rc_my_own .rollcall.new "$2" "$3" && chmod "$4" .rollcall.new && sync .rollcall.new
}

rc_my_make() {
  if [ -L "$rc_my_name" ]; then
    rc_fail link-in-the-way "$1 is a link"
    return 1
  fi
  if [ -e "$rc_my_name" ] && [ ! -d "$rc_my_name" ]; then
    rc_fail special-in-the-way "$1 is no directory"
    return 1
  fi
  [ -d "$rc_my_name" ] || { mkdir -m 700 "$rc_my_name" && rc_bare "$rc_my_name" && rc_label "$rc_my_name"; } || return 1
  cd -P "$rc_my_name" || return 1
  [ -z "$rc_my_shared" ] || rc_my_check_shared_directory "$@" || return 1
  [ "$5" != drop ] || setfacl -b . || {
    rc_fail write-failed "only setfacl removes the ACL of $1: install the package acl"
    return 1
  }
  rc_my_own . "$2" "$3" && chmod "0$4" . && sync . ..
}

rc_my_check_shared_directory() {
  rc_my_seen=$(stat -c '%d:%i %u' . ..) || return 1
  case "$rc_my_seen " in *"
$rc_my_here "*) ;; *)
    rc_fail unsafe-path "$1 was replaced meanwhile"
    return 1
    ;;
  esac
  [ -O . ] || return 0
  case $2 in root | 0) return 0 ;; esac
  for rc_my_old in ./* ./.[!.]* ./..?*; do
    if [ -e "$rc_my_old" ] || [ -L "$rc_my_old" ]; then
      rc_fail unsafe-path "$1 is root's and not empty, in a folder that others can change: give it away by hand"
      return 1
    fi
  done
}

rc_my_remove_file() {
  [ -L "$rc_my_name" ] || ! rc_my_in_the_way "$1" || return 1
  rc_my_why=not-removable
  rm -f "$rc_my_name" && sync .
}

rc_my_remove_folder() {
  if [ -L "$rc_my_name" ]; then
    rc_fail link-in-the-way "$1 is a link"
    return 1
  fi
  if [ ! -d "$rc_my_name" ]; then
    rc_fail special-in-the-way "$1 is no directory"
    return 1
  fi
  rc_my_why=not-removable
  rmdir "$rc_my_name" && sync .
}
