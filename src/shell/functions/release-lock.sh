# Succeeds on Amazon Linux if dnf reads the repositories of one release, which never get a fix.
rc_is_release_locked() {
  grep -qsE "^ID=[\"']?amzn[\"']?\$" /etc/os-release &&
    ! grep -qsxE '(releasever *= *)?latest *' /etc/dnf/vars/releasever /etc/yum/vars/releasever /etc/dnf/dnf.conf
}
