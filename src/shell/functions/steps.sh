rc_my_step() {
  local seconds="$1" shell="$2" login="$3" parcel="$4" node="$5" digest="$6" round_start="$7" home uid
  PARCEL=$parcel NODE=$node STATE=${rc_my_backup_copy:-$rc_state/undo/parcel:$parcel} PAYLOAD=''
  [ "$digest" = none ] || PAYLOAD=$rc_payloads/$digest
  export PARCEL NODE STATE PAYLOAD
  if [ -n "${round_start-}" ]; then export ROUND_START="$round_start"; else unset ROUND_START; fi
  if [ "$login" = root ]; then
    timeout -k 5 "$seconds" "$shell" -c "$rc_my_reader"
  elif ! command -v runuser >/dev/null 2>&1 || ! command -v getent >/dev/null 2>&1; then
    # su -m keeps the environment and the descriptors on macOS, the BSDs and BusyBox alike.
    id -u "$login" >/dev/null || return 1
    eval "home=~$login" || return 1
    timeout -k 5 "$seconds" env SHELL=/bin/sh HOME="$home" USER="$login" LOGNAME="$login" RC_READER="$rc_my_reader" \
      su -m "$login" -c "exec $shell -c \"\$RC_READER\""
  else
    uid=$(id -u -- "$login") || return 1
    home=$(getent passwd "$login" | cut -d: -f6) || return 1
    timeout -k 5 "$seconds" runuser -u "$login" -- env HOME="$home" USER="$login" LOGNAME="$login" XDG_RUNTIME_DIR="/run/user/$uid" \
      "$shell" -c "$rc_my_reader"
  fi
}

rc_my_reader='step=$(cat <&5); exec 5<&-; cd -- "${PAYLOAD:-/}" && eval "$step"'
