# Turns an image into the disk of a machine that has never booted. The arguments are the packages to install.
set -eu
if [ $# -gt 0 ]; then
  command -v apt-get >/dev/null || { echo "it has no apt-get, and lacks: $*" >&2 && exit 1; }
  apt-get -qq update
  DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends "$@"
  apt-get clean
fi

# Official images keep packages from starting their services, which a real machine does not.
rm -f /usr/sbin/policy-rc.d /etc/apt/apt.conf.d/docker-* /etc/ssh/ssh_host_* /etc/machine-id /var/lib/dbus/machine-id
[ ! -d /etc/dpkg/dpkg.cfg.d ] || echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/rollcall-rehearsal

# These units need devices or a kernel of their own, or would start work at a random time.
for unit in getty@.service console-getty.service systemd-udevd.service systemd-modules-load.service \
  systemd-binfmt.service proc-sys-fs-binfmt_misc.automount sys-kernel-debug.mount sys-kernel-tracing.mount \
  sys-kernel-config.mount sys-fs-fuse-connections.mount dev-hugepages.mount systemd-pstore.service \
  apt-daily.timer apt-daily-upgrade.timer fstrim.timer e2scrub_reap.service; do
  ln -sf /dev/null "/etc/systemd/system/$unit"
done

# An engine on the machine finds this runc first. The outer engine forbids the system calls that the two options avoid.
mkdir -p /usr/local/sbin
cat >/usr/local/sbin/runc <<'RUNC'
#!/bin/sh
for word; do
  shift
  set -- "$@" "$word"
  case $word in create | run) set -- "$@" --no-new-keyring --no-pivot ;; esac
done
PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin exec runc "$@"
RUNC
chmod 755 /usr/local/sbin/runc

# The key is an option of sshd, because a role may own both sshd_config and the login's authorized_keys.
service=ssh.service
[ -f /lib/systemd/system/ssh.service ] || service=sshd.service
mkdir -p "/etc/systemd/system/$service.d" /etc/ssh/sshd_config.d /etc/sudoers.d /etc/rollcall-rehearsal
cat >"/etc/systemd/system/$service.d/rollcall-rehearsal.conf" <<'UNIT'
[Service]
ExecStart=
ExecStart=/usr/sbin/sshd -D $SSHD_OPTS $OPTIONS -o AuthorizedKeysCommandUser=nobody -o "AuthorizedKeysCommand=/bin/cat /etc/rollcall-rehearsal/login.pub"
UNIT
systemctl -q disable ssh.socket 2>/dev/null || true
systemctl -q enable "$service"
