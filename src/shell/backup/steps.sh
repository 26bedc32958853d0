# ARGUMENT...: runs the installed script. It sets its own time limits, because a transfer may take hours.
rc_my_backup() {
  local said
  [ -f "$rc_state/backup/backup" ] || rc_fail backup-failed "this node has no backup yet; apply the role that declares it" || return
  said=$(sh "$rc_state/backup/backup" "$@" 2>&1 >/dev/null </dev/null) && return 0
  rc_fail backup-failed "$(printf '%s\n' "$said" | tail -n 1)"
}

# Replaces a file in one step, because a backup may be reading it.
rc_my_store_for_backup() {
  local path="$1" text="$2"
  (umask 077 && mkdir -p -- "${path%/*}" && printf %s "$text" >"$path.new" && sync -- "$path.new" && mv -f -- "$path.new" "$path") ||
    rc_fail write-failed
}
