# shellcheck shell=sh
# SERVER LEADER STACK SERVICE INPUT COMMAND...: runs an operator's command, in a container of the service if STACK is given.
# SERVER is the sshd process of the connection. Without a terminal, sshd leaves a command running when its client is gone.
# LEADER is the process that the server started. INPUT is `terminal`, `framed` or `none`.
rc_server=$1 rc_leader=$2 rc_stack_name=$3 rc_service=$4 rc_input=$5
shift 5

# Docker leaves a command in its container when its client ends, so this variable identifies the command's processes.
rc_mark=ROLLCALL_SESSION=$rc_server.$$

rc_stop_in_container() {
  [ -n "$rc_stack_name" ] || return 0
  grep -lzxsF "$rc_mark" /proc/[0-9]*/environ | while IFS=/ read -r _ _ rc_pid _; do kill "-$1" "$rc_pid"; done
}

# Dropbear's process belongs to root, so other accounts may not signal it.
rc_is_connected() { kill -0 "$rc_server" || [ -d "/proc/$rc_server" ]; }

rc_list_process_tree() {
  echo "$1"
  for rc_pid in $(pgrep -P "$1"); do rc_list_process_tree "$rc_pid"; done
}

rc_signal_command() {
  rc_stop_in_container "$1"
  # A program such as `timeout` leaves the process group, but stays in the session.
  # A session or group that LEADER does not lead may be the server's own, so then only the command gets the signal.
  # shellcheck disable=SC2086
  pkill "-$1" -s "$rc_leader" || kill "-$1" "-$rc_leader" || kill "-$1" $rc_descendants
}

rc_stop_after_disconnect() {
  trap '' HUP INT QUIT TERM
  # A server that cannot be seen at all cannot be watched.
  rc_is_connected || return 0
  while rc_is_connected; do sleep 1; done
  # The newest child is the command, unless this watcher is the only one.
  rc_descendants=$(rc_list_process_tree "$(pgrep -n -P "$$")")
  rc_signal_command TERM
  sleep 5
  rc_signal_command KILL
}

# Copies pieces that each follow a line with their length, until a length of 0. If the input breaks off before that, the pipe stays
# open until the command has been stopped, so that it cannot take a part for the whole.
rc_unframe_input() {
  trap '' HUP TERM
  rc_copy() { dd "bs=$1" count=1 iflag=fullblock; }
  rc_copy 1 </dev/null || rc_copy() { dd bs=1 "count=$1"; }
  while read -r rc_length; do
    [ "$rc_length" != 0 ] || return 0
    rc_copy "$rc_length" || break
  done
  while kill -0 "$rc_watcher"; do sleep 1; done
}

# COMMAND...: prints its exit status to descriptor 5. `exec` keeps a builtin such as echo from reading the arguments.
rc_run_command() {
  if [ "$rc_input" = framed ]; then
    { (exec <&6 2>/dev/null 3>&- 4>&- 5>&- 6<&- && rc_unframe_input) & } | (exec "$@" 3>&- 4>&- 5>&- 6<&-)
  else
    (exec "$@" 3>&- 4>&- 5>&- 6<&-)
  fi
  echo "$?" >&5
}

if [ -n "$rc_stack_name" ]; then
  rc_label=com.docker.compose
  rc_running=$(docker ps --filter "label=$rc_label.oneoff=False" \
    --format "{{.Label \"$rc_label.project\"}}/{{.Label \"$rc_label.service\"}} {{.ID}}" </dev/null) || exit 125
  rc_container=$(printf '%s\n' "$rc_running" | awk -v name="$rc_stack_name/$rc_service" '$1 == name { id = $2 } END { print id }')
  if [ -z "$rc_container" ]; then
    rc_names=$(printf '%s\n' "$rc_running" | cut -d ' ' -f 1 | sort -u | paste -s -d ' ' -)
    echo "no container of $rc_stack_name/$rc_service is running; running here: ${rc_names:-none}" >&2
    exit 125
  fi
  set -- -e "$rc_mark" "$rc_container" "$@"
  [ "$rc_input" != terminal ] || set -- -t -e TERM "$@"
  set -- docker exec -i "$@"
fi

rc_stop_after_disconnect </dev/null >/dev/null 2>&1 &
rc_watcher=$!
# Ctrl-C is for the command, which may want to go on.
trap : INT QUIT
if [ "$rc_input" = terminal ]; then
  (exec "$@")
  rc_status=$?
else
  # The server waits for a background process that holds the output. Each `cat` does too, so that the watcher stays for it.
  exec 3>&1 6<&0
  rc_status=$(
    exec 5>&1
    { exec 4>&1 && { exec 2>&1 >&4 && rc_run_command "$@"; } | cat >&2; } | cat >&3
  )
fi
[ "${rc_status:=255}" -le 128 ] || rc_stop_in_container TERM 2>/dev/null
{ ! rc_is_connected || kill -KILL "$rc_watcher"; } 2>/dev/null
exit "$rc_status"
