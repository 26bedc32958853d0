# Prints the state of a node as lines that each name their subject.
list() {
  # Left out: a node's identity, backups, caches, the tools' own files, and formats with timestamps that are queried below.
  find /etc /home /opt /usr/local /var/spool/cron \( -name .git -o -name __pycache__ -o -name .ansible -o -name .cache \
    -o -name 'ssh_host_*' -o -name 'id_ed25519*' -o -name '*[-~]' -o -name 'rollcall*' -o -path '*/site-packages/pip*' \
    -o -path '*/site-packages/setuptools*' -o -name pkg_resources \) -prune -o "$@"
}
list -printf '%p %y %m %u:%g %l\n'
list -type f -cnewer /run/prepared ! -name shadow ! -name '*.gpg' ! -path '/var/spool/*' -exec grep -aHn '' {} + -exec sha256sum {} +
ask() { "$@" 2>/dev/null | grep -n '' | sed "s|^|$*: |"; }
for user in root stayer; do ask crontab -u $user -l; done
for checkout in $(find /opt /home -name .git -printf '%h\n'); do
  ask git -c safe.directory="$checkout" -C "$checkout" rev-parse HEAD
  ask git -c safe.directory="$checkout" -C "$checkout" remote -v
done
getent shadow retired paused | cut -d: -f1,2
ask ssh-keygen -lf /home/builder/.ssh/id_ed25519 | sed 's/SHA256:[^ ]*//'
ask apt-key list
ask apt-mark showhold
debconf-show demo-tool
ask hostname
ask update-alternatives --query greeter
dpkg-query -W -f '${Package} ${Version} ${Status}\n'
sysctl net.ipv4.ip_forward net.ipv4.ip_local_port_range net.ipv4.ip_nonlocal_bind net.ipv4.tcp_fin_timeout net.core.somaxconn
for unit in cron apache2 demo-socket.socket; do ask systemctl show -p ActiveState,UnitFileState $unit; done
findmnt -rno TARGET,FSROOT,OPTIONS | grep ^/opt | sed 's/,lowerdir=.*//'
getcap /opt/capable
locale -a
ask ufw status verbose
