/** The path of {@link SESSION_SCRIPT} on a node. */
export const SESSION_PROGRAM = "/usr/local/lib/rollcall/agent-session";

/**
 * The script that systemd runs as root to start an agent. It creates the tmux session, takes over its terminal, and
 * executes the agent as the agent's user. tmux only displays it, so systemd sees exits and kills, and no secret passes
 * through tmux.
 *
 * This text is part of a stored digest and must not change. Fixes belong in {@link SESSION_SCRIPT}.
 */
export const RELEASED_SESSION_SCRIPT = String.raw`#!/bin/sh
# Run by systemd as root: agent-session account LOGIN HOME | start AGENT | end AGENT
set -eu
if [ "$1" = account ]; then # a login that agents run as, made where there is none
  if ! getent passwd "$2" >/dev/null; then
    login="$3 /bin/bash"
    [ "$2" != rollcall-tmux ] || login='- -'
    systemd-sysusers --inline "u $2 - \"rollcall agents\" $login"
  fi
  home=$(getent passwd "$2" | cut -d: -f6)
  [ -e "$home" ] || install -d -m 0700 -o "$2" -g "$(id -g "$2")" -- "$home"
  exit 0
fi
server=$(systemctl show -p MainPID --value rollcall-agents.service)
[ "$server" != 0 ] || [ "$1" = start ] || exit 0
[ "$server" != 0 ] || exit 75 # no server yet: systemd tries again
# By the server's own binary, also after an upgrade; without -N a second server could start in this unit.
# As its login: that could make the server's process pass for another program.
tmux() { env -i LC_ALL=C.UTF-8 PATH="$PATH" setpriv --reuid=rollcall-tmux --regid=rollcall-tmux --clear-groups "/proc/$server/exe" -N -S /run/rollcall-agents/tmux.sock "$@"; }
if [ "$1" = end ]; then # close the session of this run, whatever it is called now
  for id in $(tmux list-sessions -f "#{==:#{@rollcall_run},$INVOCATION_ID}" -F '#{session_id}'); do
    # Its last words, for the journal.
    [ "$SERVICE_RESULT" = success ] || tmux capture-pane -p -S -100 -t "$id:" | grep . | tail -n 20 || :
    tmux kill-session -t "$id" 2>/dev/null || : # it may end by itself in between
  done
  exit 0
fi
[ "$(tmux display-message -p '#{pid}')" = "$server" ] || exit 78 # another server answers on our socket
if ! tty=$(tmux new-session -d -P -F '#{pane_tty}' -x 200 -y 50 -s "$2" "exec tail -s 5 --pid=$$ -f /dev/null" \; \
  set-option @rollcall_fleet "$ROLLCALL_FLEET" \; set-option @rollcall_run "$INVOCATION_ID" \; \
  set-option @rollcall_projection "$ROLLCALL_PROJECTION"); then
  tmux has-session -t "=$2" && exit 78 # somebody else's session has the name: no retry
  exit 75
fi
echo "$tty" | grep -qx '/dev/pts/[0-9][0-9]*' || exit 70
[ "$(stat -c %U "$tty")" = rollcall-tmux ] || exit 70 # take over no terminal but the server's
chown "$USER" "$tty"
systemd-notify --ready
command=$ROLLCALL_COMMAND
unset ROLLCALL_FLEET ROLLCALL_PROJECTION ROLLCALL_COMMAND NOTIFY_SOCKET
exec setsid --ctty --wait setpriv --reuid="$USER" --regid="$(id -g "$USER")" --init-groups --inh-caps=-all \
  /bin/sh -c "$command" <>"$tty" >&0 2>&1
`;

/**
 * The session script that is written to nodes. It combines flags because older uutils `env` consumes any argument
 * starting with -S. It keeps the pane open after `tail` exits, so that the agent's last screen can be copied to the
 * journal.
 */
export const SESSION_SCRIPT: string = RELEASED_SESSION_SCRIPT.replace(" -N -S ", " -NS ")
  .replace(" -p -S ", " -pS ")
  .replace(/"exec (tail [^"]*)"/, '"$1; exec sleep 10"');
