# Boots a machine. It runs in a new network namespace, and descriptor 3 is the namespace of the switch.
set -eu
own=/etc/rollcall-rehearsal
on_switch() { nsenter --net=/proc/self/fd/3 "$@"; }

connect_to_switch() {
  tries=0
  until on_switch ip link show br0 >/dev/null 2>&1; do
    [ $((tries += 1)) -lt 600 ] || exit 1
    sleep 0.1
  done
  # The cable of the previous boot may still be there.
  on_switch ip link delete "cable$INDEX" 2>/dev/null || true
  ip link add eth0 address "$(printf '02:00:00:00:00:%02x' "$INDEX")" type veth peer name "cable$INDEX" netns /proc/self/fd/3
  on_switch ip link set "cable$INDEX" master br0 up
  ip link set lo up
  ip link set eth0 up
  # Every address is on this link, and the link leads nowhere else.
  for address in $ADDRESSES; do
    case $address in
      *:*) { ip address add "$address" dev eth0 nodad && ip -6 route replace default dev eth0; } || true ;;
      *) ip address add "$address" dev eth0 ;;
    esac
  done
  ip route add default dev eth0
}

mount_kernel_files() {
  # A new sysfs shows the new network. The cgroup namespace is private, so only the container's own subtree is mounted.
  mount -t sysfs -o ro sysfs /sys
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,rw /proc/sys/net
  cat /proc/sys/kernel/random/uuid >/run/boot-id
  mount --bind /run/boot-id /proc/sys/kernel/random/boot_id
  # A setting that the host shares is covered by a plain file, so that the role converges and the host stays as it is.
  for path in $SYSCTLS; do
    [ -f "$path" ] || continue
    case $path:$(stat -c %a "$path") in /proc/sys/net/*:6??) continue ;; esac
    copy=$(mktemp -p /run)
    # systemd writes a stored value without truncating the file, so the end of a longer one would stay.
    stored="^-\?$(printf %s "${path#/proc/sys/}" | tr / .) *="
    grep -qs "$stored" /etc/sysctl.conf /etc/sysctl.d/*.conf || cat "$path" >"$copy" || true
    chmod 644 "$copy"
    mount --bind "$copy" "$path"
  done
  # The engine mounts these files, and a role could not replace them.
  for file in hosts hostname resolv.conf; do umount "/etc/$file" 2>/dev/null || true; done
  # systemd needs this for LoadCredential=.
  mount --make-rshared /
}

install_identity() {
  tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
  rm -f /etc/hosts /etc/hostname /etc/resolv.conf
  echo "$NAME" >/etc/hostname
  printf '127.0.0.1 localhost\n::1 localhost\n127.0.0.1 localhost # rehearsal\n' >/etc/hosts
  # rollcall answers names over its SSH connection to the switch, which carries only TCP.
  printf 'nameserver %s\noptions use-vc attempts:1\n' "$SWITCH_ADDRESS" >/etc/resolv.conf
  ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
  for port in $SSH_PORTS; do [ "$SSH_PORTS" = 22 ] || echo "Port $port"; done >/etc/ssh/sshd_config.d/rollcall-rehearsal.conf
  for login in $LOGINS; do
    id "$login" >/dev/null 2>&1 || useradd -m -s /bin/bash -p '*' "$login"
    echo "$login ALL=(ALL) NOPASSWD: ALL"
  done >/etc/sudoers.d/rollcall-rehearsal
  printf '%s\n' "$LOGIN_KEY" >"$own/login.pub"
}

# An image does not keep these files, so they were saved with the base.
restore_saved_files() {
  for file in hosts hostname resolv.conf; do cp -a --remove-destination "$own/saved/$file" /etc/; done
  rm -r "$own/saved"
}

# A role that owns the whole file has removed the marks, and then the file is left alone.
update_hosts() {
  grep -q '# rehearsal$' /etc/hosts || return 0
  sed -i '/# rehearsal$/d' /etc/hosts
  printf '%s\n' "$HOSTS" | sed 's/$/ # rehearsal/' >>/etc/hosts
}

connect_to_switch
exec 3<&-
mount_kernel_files
if [ ! -e "$own/login.pub" ]; then
  install_identity
  update_hosts
elif [ -d "$own/saved" ]; then
  restore_saved_files
  update_hosts
fi
hostname "$NAME" 2>/dev/null || true
exec env -i container=docker /lib/systemd/systemd
