# Prints a checksum of the contents, names and permissions at PATH and below it.
rc_my_fingerprint() {
  local path="$1"
  if [ ! -e "$path" ] && [ ! -L "$path" ]; then
    echo absent
    return
  fi
  {
    find -H "$path" -type f -exec cksum {} +
    find -H "$path"
    find -H "$path" -exec ls -ldn {} + | awk '{ print $1, $3, $4 }'
  } 2>/dev/null | LC_ALL=C sort | cksum
}

# Prepares the record for an attempt at `apply`. After a verified one, the backup starts again.
rc_my_open_record() {
  local state="$1"
  [ ! -e "$state/.record/verified" ] || rm -rf -- "$state/before" "$state/.record" || return
  (umask 077; mkdir -p -- "$state/.record") || return
  rm -f -- "$state/.record/rolled-back"
}

# Adds PATH to the backup, or records that it does not exist. A retry keeps what the first attempt found.
rc_my_back_up() {
  local state="$1" number="$2" path="$3"
  [ ! -e "$state/.record/$number.absent" ] || return 0
  [ ! -e "$state/before$path" ] && [ ! -L "$state/before$path" ] || return 0
  if [ -e "$path" ]; then
    rc_my_keep "$path" "$state/before"
    return
  fi
  true >"$state/.record/$number.absent" || rc_fail write-failed
}

# Notes that a step starts. If it is cut off, nothing is known about the files that it leaves.
rc_my_begin_step() {
  local state="$1"
  rm -f -- "$state"/.record/*.left "$state/.record/verified" || return
  (umask 077; mkdir -p -- "$state/.record") || return
  true >"$state/.record/started"
}

# Records how a step has left PATH. A record that a full disk has cut short is none.
rc_my_note_left() {
  local state="$1" number="$2" path="$3"
  rc_my_fingerprint "$path" >"$state/.record/$number.left" || rm -f -- "$state/.record/$number.left"
}

rc_my_require_copy() {
  local state="$1" number="$2" path="$3"
  [ ! -e "$state/.record/$number.absent" ] || return 0
  [ ! -e "$state/before$path" ] && [ ! -L "$state/before$path" ] || return 0
  rc_fail backup-missing "the node has no copy of $path; nothing was run"
}

# Fails if PATH is neither as the last step has left it, nor restored already.
rc_my_require_unedited() {
  local state="$1" number="$2" path="$3" left='' now
  { read -r left <"$state/.record/$number.left"; } 2>/dev/null || return 0
  now=$(rc_my_fingerprint "$path")
  [ "$now" != "$left" ] || return 0
  [ "$now" != absent ] || [ ! -e "$state/.record/$number.absent" ] || return 0
  ! cmp -s "$path" "$state/before$path" || return 0
  rc_fail edited-since "$path has changed since apply; nothing was run; rollout force overwrites it"
}
