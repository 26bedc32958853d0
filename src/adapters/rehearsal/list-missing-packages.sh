# Prints the Debian packages that an image lacks for a machine, followed by the URLs of its package mirrors.
[ -x /lib/systemd/systemd ] && [ -x /sbin/reboot ] || echo 'package systemd-sysv'
for pair in dbus-daemon:dbus sshd:openssh-server sudo:sudo curl:curl ip:iproute2 ps:procps unshare:util-linux; do
  command -v "${pair%:*}" >/dev/null || echo "package ${pair#*:}"
done
[ -s /etc/ssl/certs/ca-certificates.crt ] || [ -s /etc/pki/tls/certs/ca-bundle.crt ] || echo 'package ca-certificates'
cat /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/yum.repos.d/*.repo 2>/dev/null |
  sed 's/#.*//' | grep -oE 'https?://[^ ]+' | sed 's/^/mirror /'
true
