# shellcheck shell=sh
# SERVER LEADER STACK SERVICE TERMINAL COMMAND...: runs an operator's command, in a container of the service if STACK is given.
# SERVER is the sshd process of the connection. Without a terminal, sshd leaves a command running when its client is gone.
# LEADER is the process that the server started.
rc_server=$1 rc_leader=$2 rc_stack_name=$3 rc_service=$4 rc_terminal=$5
shift 5

# Docker leaves a command in its container when its client ends, so this variable identifies the command's processes.
rc_mark=ROLLCALL_SESSION=$rc_server.$$

rc_stop_in_container() {
  [ -n "$rc_stack_name" ] || return 0
  grep -lzxsF "$rc_mark" /proc/[0-9]*/environ | while IFS=/ read -r _ _ rc_pid _; do kill "-$1" "$rc_pid"; done
}

# Dropbear's process belongs to root, so other accounts may not signal it.
rc_is_connected() { kill -0 "$rc_server" || [ -d "/proc/$rc_server" ]; }

rc_signal_command() {
  rc_stop_in_container "$1"
  # A program such as `timeout` leaves the process group, but stays in the session.
  # A session or group that LEADER does not lead may be the server's own, so then only the command gets the signal.
  pkill "-$1" -s "$rc_leader" || kill "-$1" "-$rc_leader" || pkill "-$1" -P "$$"
}

rc_stop_after_disconnect() {
  trap '' HUP INT QUIT TERM
  # A server that cannot be seen at all cannot be watched.
  rc_is_connected || return 0
  while rc_is_connected; do sleep 1; done
  rc_signal_command TERM
  sleep 5
  rc_signal_command KILL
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
  set -- docker exec -i ${rc_terminal:+-t -e TERM} -e "$rc_mark" "$rc_container" "$@"
fi

rc_stop_after_disconnect </dev/null >/dev/null 2>&1 &
rc_watcher=$!
# Ctrl-C is for the command, which may want to go on. `exec` keeps a builtin such as echo from reading the arguments.
trap : INT QUIT
(exec "$@")
rc_status=$?
[ "$rc_status" -le 128 ] || rc_stop_in_container TERM 2>/dev/null
kill -KILL "$rc_watcher" 2>/dev/null
exit "$rc_status"
