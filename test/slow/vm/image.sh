#!/usr/bin/env bash
# image.sh: prints the path of a bootable disk with Debian 13, GRUB, cloud-init and SELinux. It builds the disk and installs qemu if
# they are missing. The machine has no account. It runs the second newest cloud kernel, and its only apt source offers the newest.
set -euo pipefail
umask 022

self=$(readlink -f "$0")
cache=${ROLLCALL_FLEET_CACHE:-${XDG_CACHE_HOME:-${HOME:-/root}/.cache}/rollcall-fleet}
image=$cache/vm-$(sha256sum <"$self" | cut -c1-12).img
packages=initramfs-tools,zstd,grub-pc-bin,grub2-common,e2fsprogs,xfsprogs,systemd-sysv,udev,dbus,libpam-systemd,openssh-server,sudo
packages+=,iproute2,procps,nftables,cloud-init,selinux-policy-default,policycoreutils,selinux-utils
export DEBIAN_FRONTEND=noninteractive

install_tools() {
  ! hash mmdebstrap qemu-system-x86_64 qemu-img genisoimage sfdisk mke2fs dpkg-scanpackages 2>/dev/null || return 0
  apt-get update -qq
  apt-get install -y -qq -o DPkg::Lock::Timeout=600 --no-install-recommends mmdebstrap debian-archive-keyring qemu-system-x86 \
    qemu-utils genisoimage fdisk e2fsprogs dpkg-dev
}

# ROOT VERSION KERNEL: adds a version of test-kernel to /srv/apt. Debian keeps old kernels, but not old versions of their metapackage.
add_metapackage() {
  mkdir -p "$1/tmp/meta/DEBIAN"
  printf 'Package: test-kernel\nVersion: %s\nArchitecture: all\nMaintainer: tests\nDescription: a kernel\nDepends: %s\n' "$2" "$3" \
    >"$1/tmp/meta/DEBIAN/control"
  dpkg-deb -b "$1/tmp/meta" "$1/srv/apt/test-kernel_$2.deb"
  rm -r "$1/tmp/meta"
}

install_kernels() {
  local root=$1 old new
  read -r old new < <(chroot "$root" apt-cache pkgnames linux-image- | grep -E '^linux-image-[0-9].*-cloud-amd64$' | sort -V | tail -n 2 | xargs)
  [[ -n $new ]] || { echo 'the archive has fewer than two cloud kernels' >&2; exit 1; }
  # Under emulation, an initramfs with all drivers takes many minutes.
  printf 'MODULES=list\nCOMPRESSLEVEL=1\nRESUME=none\n' >"$root/etc/initramfs-tools/conf.d/small"
  printf '%s\n' virtio_pci virtio_blk ext4 >>"$root/etc/initramfs-tools/modules"
  mkdir -p "$root/srv/apt"
  add_metapackage "$root" 1 "$old"
  add_metapackage "$root" 2 "$new"
  chroot "$root" apt-get install -y -qq --no-install-recommends /srv/apt/test-kernel_1.deb
  chroot "$root" apt-get install -y -qq --no-install-recommends --download-only -o Dir::Cache::Archives=/srv/apt "$new"
  (cd "$root/srv/apt" && dpkg-scanpackages -m . >Packages)
}

configure() {
  local root=$1 options='console=ttyS0 net.ifnames=0 mitigations=off quiet cryptomgr.notests security=selinux'
  # On a busy host, the kernel's timer check panics and systemd gives up on devices.
  options+=' no_timer_check systemd.default_timeout_start_sec=900 systemd.default_device_timeout_sec=900'
  rm -f "$root"/etc/{resolv.conf,ssh/ssh_host_*} "$root"/etc/apt/{sources.list.d/*,apt.conf.d/*mmdebstrap} "$root/var/lib/dbus/machine-id"
  echo 'deb [trusted=yes] file:/srv/apt ./' >"$root/etc/apt/sources.list"
  echo 'APT::Install-Recommends "false";' >"$root/etc/apt/apt.conf.d/no-recommends"
  mkdir -p "$root"/etc/default/grub.d "$root/boot/grub"
  : >"$root/etc/machine-id"
  echo vm >"$root/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 vm\n' >"$root/etc/hosts"
  echo 'LABEL=root / ext4 defaults 0 1' >"$root/etc/fstab"
  printf '[Match]\nName=eth0\n[Network]\nAddress=10.0.2.15/24\nLinkLocalAddressing=no\n' >"$root/etc/systemd/network/10-eth0.network"
  # cloud-init must not look for a metadata service.
  printf '%s\n' 'datasource_list: [NoCloud]' 'network: { config: disabled }' 'locale: false' 'apt: { preserve_sources_list: true }' \
    >"$root/etc/cloud/cloud.cfg.d/99-offline.cfg"
  chroot "$root" systemctl -q enable systemd-networkd
  chroot "$root" systemctl -q mask apt-daily.timer apt-daily-upgrade.timer e2scrub_reap.service getty@.service ldconfig.service
  cp -a "$root/usr/lib/grub/i386-pc" "$root/boot/grub"
  printf 'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX="%s"\n' "$options" >"$root/etc/default/grub"
  # The first kernel update replaces this file.
  printf 'linux /vmlinuz root=LABEL=root ro %s\ninitrd /initrd.img\nboot\n' "$options" >"$root/boot/grub/grub.cfg"
  chroot "$root" grub-mkimage -O i386-pc -o /boot/grub/core.img -p '(hd0,msdos1)/boot/grub' biosdisk part_msdos ext2
  rm -f "$root/.autorelabel"
  chroot "$root" setfiles -F /etc/selinux/default/contexts/files/file_contexts /
}

build() {
  local work=$image.partial
  rm -rf --one-file-system "$work"
  mkdir "$work"
  mmdebstrap --quiet --variant=minbase --include="$packages" --customize-hook="$(printf %q "$self") kernels \"\$1\"" \
    trixie "$work/root" ${ROLLCALL_FLEET_MIRROR:+"$ROLLCALL_FLEET_MIRROR"}
  configure "$work/root"
  truncate -s 4097M "$work/disk"
  echo '2048,,L,*' | sfdisk -q --no-reread --no-tell-kernel "$work/disk"
  mke2fs -qF -t ext4 -L root -E offset=1048576,lazy_itable_init=0 -d "$work/root" "$work/disk" 4G
  dd if="$work/root/boot/grub/i386-pc/boot.img" of="$work/disk" bs=440 count=1 conv=notrunc status=none
  dd if="$work/root/boot/grub/core.img" of="$work/disk" bs=512 seek=1 conv=notrunc status=none
  mv "$work/disk" "$image"
  rm -rf --one-file-system "$work"
}

if [[ ${1:-} == kernels ]]; then
  install_kernels "$2"
  exit
fi
mkdir -p "$cache"
exec 9>"$image.lock"
flock 9
{
  install_tools
  [[ -e $image ]] || build
} >&2 </dev/null
echo "$image"
