# Serves /var/www/published on the node's loopback, and leaves things for the tasks to edit, replace and remove.
set -eu
out=/var/www/published
touch /run/prepared
systemd-run -q busybox httpd -f -p 127.0.0.1:8000 -h $out
systemd-run -q git daemon --listen=127.0.0.1 --export-all --base-path=$out
printf '[global]\nno-index = yes\nfind-links = %s\nbreak-system-packages = yes\n' $out/wheels >/etc/pip.conf
pip3 install -q old beta==2.0
apt-get install -qq demo-conf demo-socket
# Ansible rewrites every source list, and only the content of touched files is compared.
touch /etc/apt/sources.list
# GnuPG asks no key server without this file.
touch /etc/resolv.conf
apt-key add $out/old.asc
echo 'deb  [trusted=yes] http://127.0.0.1:8000/old ./ # obsolete' >/etc/apt/sources.list.d/unrelated-name.list

useradd leaver
useradd -m stayer -G adm
groupadd obsolete
key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTI'
install -d -o stayer -g stayer -m 700 ~stayer/.ssh
printf '%s\n' "${key}0 kept" "${key}1 renamed" "no-pty ${key}2 revoked" "${key}3 restricted" |
  install -o stayer -g stayer -m 600 /dev/stdin ~stayer/.ssh/authorized_keys

printf '%s\n' '#Ansible: moved' '0 1 1 1 * true old' 'LANG=C' '#Ansible: dropped' '0 2 1 1 * true' '0 3 1 1 * true adopted' | crontab -
for name in edited dropped; do printf '#Ansible: report\n@yearly root true old\n' >/etc/cron.d/$name; done
printf '%s\n' 'net.ipv4.tcp_fin_timeout = 50' ' net.ipv4.tcp_syn_retries = 4' >>/etc/sysctl.conf

mkdir -p /opt/edit /opt/tree/sub /opt/obsolete/sub
cd /opt/edit
for name in lines first blocks replaced linked; do
  printf '[one]\n#port 1\nport 2\nprice $5 a@b\n[two]\nport 3\nold a\nold b\npath /a.b\nlast' >$name
done
printf 'top\n# BEGIN ANSIBLE MANAGED BLOCK\nold\n# END ANSIBLE MANAGED BLOCK\nend\n' | tee updated >emptied
ln -s linked link
for name in touched kept forced removed.txt consumed ../tree/sub/file; do echo old >$name; done
ln -s tree /opt/shortcut

for name in retired paused; do useradd -m -p '$6$salt$hash' $name; done
install -o stayer -m 640 /dev/null refreshed
install -d -o stayer -m 700 /opt/private
git clone -q $out/site /opt/behind
git -C /opt/behind reset -q --hard v1
echo edited >/opt/behind/version
dpkg -i $out/outdated.deb
mkdir /opt/target

printf '%s\n' '; head' '[one]' 'port = 1' 'port=2' '#port = 3' '; commented = x' 'bare' 'aXb = 1' '' '# about two' \
  '[obsolete]' 'a = 1' '[two]' ' old = 1' '#old = 2' 'older = 3' >ini
printf 'port = 1' >>ini
for name in resized aligned paused obsolete; do
  mkdir -p /opt/mounts/$name
  printf 'tmpfs\t/opt/mounts/%s  tmpfs %s 0 0\n' $name "$(test $name = aligned && echo defaults || echo size=1m)" >>/etc/fstab
  test $name = aligned || mount /opt/mounts/$name
done
printf '%s\n' '#tmpfs /opt/mounts/later tmpfs defaults 0 0' '/first none swap noauto 0 0' >>/etc/fstab
cp /usr/bin/true /opt/capable
setcap cap_net_raw+ep /opt/capable
ufw allow 23
ufw allow 24
