rc_my_step() {
  PARCEL=$4 NODE=$5 STATE=${rc_my_shared:-$rc_state/undo/parcel:$4} PAYLOAD=''
  [ "$6" = none ] || PAYLOAD=$rc_payloads/$6
  export PARCEL NODE STATE PAYLOAD
  if [ -n "${7-}" ]; then export ROUND_START="$7"; else unset ROUND_START; fi
  if [ "$3" = root ]; then
    timeout -k 5 "$1" "$2" -c "$rc_my_reader"
  elif ! command -v runuser >/dev/null 2>&1 || ! command -v getent >/dev/null 2>&1; then
    # su -m keeps the environment and the descriptors on macOS, the BSDs and BusyBox alike.
    id -u "$3" >/dev/null && eval "rc_my_home=~$3" || return 1
    timeout -k 5 "$1" env SHELL=/bin/sh HOME="$rc_my_home" USER="$3" LOGNAME="$3" RC_READER="$rc_my_reader" \
      su -m "$3" -c "exec $2 -c \"\$RC_READER\""
  else
    rc_my_uid=$(id -u -- "$3") && rc_my_home=$(getent passwd "$3" | cut -d: -f6) || return 1
    timeout -k 5 "$1" runuser -u "$3" -- env HOME="$rc_my_home" USER="$3" LOGNAME="$3" XDG_RUNTIME_DIR="/run/user/$rc_my_uid" \
      "$2" -c "$rc_my_reader"
  fi
}

rc_my_reader='step=$(cat <&5); exec 5<&-; cd -- "${PAYLOAD:-/}" && eval "$step"'
