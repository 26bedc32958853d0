# Prints the Debian packages that an image lacks for a machine, followed by the URLs of its package mirrors.
[ -x /lib/systemd/systemd ] && [ -x /sbin/reboot ] || echo 'package systemd-sysv'
# Ubuntu Server has cron and git, so its roles need not declare them. Its images have neither.
server=$(! grep -qsx ID=ubuntu /etc/os-release || echo cron:cron git:git)
for pair in dbus-daemon:dbus sshd:openssh-server sudo:sudo curl:curl ip:iproute2 ps:procps unshare:util-linux $server; do
  command -v "${pair%:*}" >/dev/null || echo "package ${pair#*:}"
done
[ -s /etc/ssl/certs/ca-certificates.crt ] || [ -s /etc/pki/tls/certs/ca-bundle.crt ] || echo 'package ca-certificates'
cat /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/yum.repos.d/*.repo 2>/dev/null |
  sed 's/#.*//' | grep -oE 'https?://[^ ]+' | sed 's/^/mirror /'
true
