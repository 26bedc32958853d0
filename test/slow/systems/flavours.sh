# Functions that make a Debian 13 test node resemble another system. They run inside the node, as root.

# Like Ubuntu 26.04: uutils for everything but cp, mv and rm, sudo-rs, and a socket-activated sshd.
ubuntu_like() {
  for tool in /usr/lib/cargo/bin/coreutils/*; do
    case ${tool##*/} in cp | mv | rm) ;; *) /usr/bin/ln -sf /usr/bin/coreutils "/usr/local/bin/${tool##*/}" ;; esac
  done
  /usr/bin/ln -sf /usr/lib/cargo/bin/sudo /usr/local/bin/sudo
  /usr/bin/ln -sf /usr/lib/cargo/bin/visudo /usr/local/sbin/visudo
  systemctl -q disable --now ssh.service
  systemctl -q enable --now ssh.socket
}

hardened() {
  for place in /tmp /var; do
    mount --bind $place $place
    mount -o remount,bind,noexec,nosuid,nodev $place
  done
  echo 'UMASK 027' >>/etc/login.defs
  echo 'Defaults use_pty,log_input,log_output,umask=027' >/etc/sudoers.d/hardened
  echo 'Authorised use only' >/etc/issue.net
  printf '%s\n' 'MaxSessions 2' 'MaxAuthTries 4' 'Banner /etc/issue.net' 'DisableForwarding yes' >/etc/ssh/sshd_config.d/00.conf
  systemctl restart sshd
}

# NAME VERSION HEADER BODY FILES. The package goes to $repository, by default /srv/rpm.
build_rpm() {
  printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: s\nLicense: MIT\nBuildArch: noarch\nAutoReqProv: no\n%b\n%%description\nd\n%b\n%%files\n%b\n' "$@" >/root/t.spec
  rpmbuild --quiet -bb --define "_rpmdir ${repository:-/srv/rpm}" --define '__os_install_post %{nil}' /root/t.spec
}

# Like the RHEL family: real dnf and rpm with a local repository, no dpkg-query, bash as sh, and sshd.service.
rhel_like() {
  mkdir -p /srv/rpm /etc/yum.repos.d /etc/dnf/vars /etc/rpm /etc/pki/rpm-gpg
  echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.db
  echo 9 >/etc/dnf/vars/releasever
  build_rpm base 1 'Provides: /bin/sh, system-release(releasever) = 9'
  for version in 1.0 2.0; do
    build_rpm demo $version 'Provides: demo-virtual'
    build_rpm glibc $version
  done
  build_rpm needs-demo 1 'Requires: demo'
  build_rpm bad-post 1 '' '%post\nexit 1'
  createrepo_c -q /srv/rpm
  printf '[local]\nname=local\nbaseurl=file:///srv/rpm\ngpgcheck=0\n' >/etc/yum.repos.d/local.repo
  dnf -qy install base
  rm /usr/bin/dpkg-query /usr/bin/apt-mark /usr/bin/apt-get
  ln -sf bash /usr/bin/sh
  systemctl -q disable --now ssh.service
  grep -v '^Alias=' /usr/lib/systemd/system/ssh.service >/usr/lib/systemd/system/sshd.service
  rm /usr/lib/systemd/system/ssh.service /usr/lib/systemd/system/ssh.socket /etc/init.d/ssh
  systemctl daemon-reload
  systemctl -q enable --now sshd.service
}
