# Loads sshd's configuration from disk, so that the confirming connection tests what the next boot would load.

rc_my_load_sshd() {
  command -v sshd >/dev/null || return 0
  mkdir -p /run/sshd
  rc_timed sshd -t || { rc_fail config-refused; return 1; }
  if [ ! -d /run/systemd/system ]; then
    [ ! -s /run/sshd.pid ] || kill -HUP "$(cat /run/sshd.pid)"
    return
  fi
  # Ubuntu generates the socket's addresses from sshd_config.
  rc_timed systemctl daemon-reload || return 1
  rc_my_sshd=ssh
  [ "$(systemctl show -p LoadState --value ssh.service)" = loaded ] || rc_my_sshd=sshd
  set --
  for rc_my_unit in "$rc_my_sshd.socket" "$rc_my_sshd.service"; do
    if systemctl -q is-active "$rc_my_unit" || systemctl -q is-enabled "$rc_my_unit" 2>/dev/null; then
      set -- "$@" "$rc_my_unit"
    fi
  done
  [ $# -gt 0 ] || return 0
  systemctl reset-failed "$@" 2>/dev/null
  # A reload would kill a socket-activated sshd, and a socket does not start while its service runs. Open sessions survive.
  [ $# = 1 ] || rc_timed systemctl stop "$@"
  for rc_my_unit; do
    rc_timed systemctl restart "$rc_my_unit" || rc_fail unit-failed || return 1
  done
}

# NAME DIRECTION: reloads a firewall. A firewall that starts at boot is started now, and a rollback stops it again.
rc_my_load_firewall() {
  [ -d /run/systemd/system ] || return 0
  rc_my_started=${rc_attempt:-/run}/started-$1
  if [ "$2" = back ] && [ -e "$rc_my_started" ]; then
    rc_timed systemctl stop "$1.service"
  elif [ "$1" = firewalld ] && systemctl -q is-active firewalld.service; then
    rc_my_load_firewalld "$2"
    return
  elif systemctl -q is-active "$1.service"; then
    # With ENABLED=no restored, ufw's own stop does nothing and would leave the rules loaded.
    [ "$1 $2" != 'ufw back' ] || grep -q '^ENABLED=yes' /etc/ufw/ufw.conf || /lib/ufw/ufw-init force-stop
    rc_timed systemctl reload-or-restart "$1.service"
  elif [ "$2" != back ] && systemctl -q is-enabled "$1.service" 2>/dev/null; then
    : >"$rc_my_started" && rc_timed systemctl start "$1.service" && { [ "$1" != firewalld ] || rc_my_load_firewalld "$2"; }
  fi || rc_fail unit-failed
}

# DIRECTION: reloads firewalld with firewall-cmd, because systemctl returns before the rules are loaded or rejected.
rc_my_load_firewalld() {
  [ "$1" = back ] || rc_timed firewall-cmd --check-config || rc_fail config-refused || return 1
  rc_timed firewall-cmd --reload || rc_fail unit-failed
}
