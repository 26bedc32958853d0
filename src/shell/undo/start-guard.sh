# Starts $rc_stack/guard now, and installs it as the service $rc_guard for the next boot. This file is part of a
# function body.
if [ -d /run/systemd/system ]; then
  mkdir -p /etc/systemd/system/multi-user.target.wants
  cat >/etc/systemd/system/"$rc_guard".new <<RC_UNIT || return 1
[Unit]
Description=$rc_guard_does
RequiresMountsFor=$rc_state
After=docker.service
[Service]
Type=exec
Restart=on-failure
ExecStart=/bin/sh $rc_stack/guard $rc_state $rc_stack
RC_UNIT
  sync /etc/systemd/system/"$rc_guard".new && mv -f /etc/systemd/system/"$rc_guard".new /etc/systemd/system/"$rc_guard".service || return 1
  ln -sf ../"$rc_guard".service /etc/systemd/system/multi-user.target.wants/"$rc_guard".service
  rc_flush_files /etc/systemd/system /etc/systemd/system/multi-user.target.wants || return 1
  systemd-run -q --no-block --collect -p Restart=on-failure -p RestartSec=1 --unit="$rc_guard-$rc_run" \
    /bin/sh "$rc_stack/guard" "$rc_state" "$rc_stack" 3>&- 9>&- || systemctl -q is-active "$rc_guard-$rc_run" || return 1
else
  setsid /bin/sh "$rc_stack/guard" "$rc_state" "$rc_stack" </dev/null >/dev/null 2>&1 3>&- 9>&- &
fi
