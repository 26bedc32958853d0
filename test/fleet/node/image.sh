#!/usr/bin/env bash
# image.sh: prints what the nodes of a fleet are mounted from, as two shell assignments, and builds what is missing.
#   lower=[MORE:…]DRESSED:BASE   the overlay's lower directories: BASE is plain Debian, DRESSED the accounts and settings on it,
#                        MORE the packages of $ROLLCALL_FLEET_EXTRA_PACKAGES, in which a slash starts another layer
#   apt=DIRECTORY        the local apt repository, mounted on /srv/apt
# Every part is named by a digest of what it is made from, built under its own lock, and moved in place when complete.
set -euo pipefail
umask 022

suite=${ROLLCALL_FLEET_SUITE:-bookworm}
packages=systemd-sysv,dbus,openssh-server,sudo,tmux,curl,ca-certificates,iproute2,nftables,procps,fish,busybox,acl,attr,e2fsprogs,locales,libfaketime
extra=${ROLLCALL_FLEET_EXTRA_PACKAGES:-}
cache=${ROLLCALL_FLEET_CACHE:-${XDG_CACHE_HOME:-${HOME:-/root}/.cache}/rollcall-fleet}
here=$(dirname "$(readlink -f "$0")")

digest() { sha256sum | cut -c1-12; }
base=$cache/base-$(printf '%s %s 2' "$suite" "$packages" | digest)
apt=$cache/apt-$({ cat "$here"/apt-*.sh; dpkg --print-architecture; } | digest)
dressed=$cache/dressed-$({ cat "$here/image.sh"; echo "$base $apt"; } | digest)
lower=$dressed:$base

# Runs in a mount namespace of its own, on the merged view of base and the layer in the making.
dress() {
  local root=$1 user generator
  rm -f "$root"/etc/ssh/ssh_host_* "$root"/etc/machine-id "$root"/var/lib/dbus/machine-id "$root"/etc/resolv.conf
  cat >"$root/etc/ssh/sshd_config.d/fleet.conf" <<-CONF
	HostKey /etc/ssh/ssh_host_ed25519_key
	AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/fleet_authorized_keys
	PasswordAuthentication no
	CONF
  # A third of each login: sshd starting itself anew, and scripts that write a greeting.
  echo 'SSHD_OPTS=-r' >"$root/etc/default/ssh"
  sed -i /pam_motd/d "$root/etc/pam.d/sshd"
  # What wakes up by itself would show up in a snapshot; a node has no terminal either.
  chroot "$root" systemctl -q mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer \
    man-db.timer e2scrub_all.timer e2scrub_reap.service systemd-tmpfiles-clean.timer getty@.service systemd-pstore.service
  # For a kernel, disks and terminals of its own, which a node does not have: a third of each boot and of each daemon-reload.
  (
    cd "$root/usr/lib/systemd/system"
    rm -rf initrd* ./*crypt* ./*verity* integrity* ./*fsck* ./*pcrphase* ./*initctl* ./*ask-password* ./*first*boot* ./*repart* ./*sysext* \
      ./*sysusers* ./*binfmt* ./*random-seed* ./*modules-load* ./*machine-id* ./*update-utmp* ./*audit* ./*setup-dev* kmod* modprobe* dev-* sys-* getty*
    find . -xtype l -delete
  )
  # Half of the work of each daemon-reload, and on a node they find nothing but mounts and init scripts.
  mkdir -p "$root/etc/systemd/system-generators"
  for generator in "$root"/usr/lib/systemd/system-generators/*; do
    [[ $generator =~ fstab|sysv ]] || ln -s /dev/null "$root/etc/systemd/system-generators/${generator##*/}"
  done

  # It looks for questions in each package before apt installs it: longer than most of the installs here.
  rm "$root/etc/apt/apt.conf.d/70debconf"
  # man-db, which comes with fish, would index the manual pages after each install.
  rm -f "$root/var/lib/man-db/auto-update"
  # It packs what it has planned, for each install.
  echo 'Dir::Log::Planner "";' >"$root/etc/apt/apt.conf.d/fleet"

  for user in ops deploy noisy asks; do chroot "$root" useradd -m -s /bin/bash "$user"; done
  chroot "$root" useradd -m -s /usr/bin/fish fishy
  for user in ops deploy noisy fishy; do echo "$user ALL=(ALL) NOPASSWD: ALL" >"$root/etc/sudoers.d/$user"; done
  chroot "$root" usermod -aG sudo asks
  echo asks:asks | chroot "$root" chpasswd
  # Debian's own .bashrc returns at once in a shell that is not interactive; this one talks before that.
  sed -i '1i echo "noisy: hello from .bashrc"\necho "noisy: a warning from .bashrc" >&2' "$root/home/noisy/.bashrc"
  mkdir -p "$root/home/fishy/.config/fish"
  cat >"$root/home/fishy/.config/fish/config.fish" <<-'FISH'
	echo "fishy: hello from config.fish"
	echo "fishy: a warning from config.fish" >&2
	function ls
	    echo "fishy: not the real ls"
	end
	FISH
  chroot "$root" chown -R fishy:fishy /home/fishy
  chroot "$root" setpriv --reuid fishy --regid fishy --init-groups env HOME=/home/fishy fish -c true >/dev/null 2>&1

  chroot "$root" localedef -i de_DE -f UTF-8 de_DE.UTF-8
  mkdir -p "$root/srv/apt"
  mount --bind -o ro "$apt" "$root/srv/apt"
  rm -rf "$root/etc/apt/sources.list.d"/*
  echo 'deb [trusted=yes] file:/srv/apt ./' >"$root/etc/apt/sources.list"
  chroot "$root" apt-get -qq update
  chroot "$root" apt-cache gencaches -q
}

# From Debian's own archive, whose index the nodes do not keep. Nothing is started.
extend() {
  local root=$1 index options=(-o Dir::Etc::SourceList=/run/sources.list -o Dir::State::Lists=/run/lists -o Dir::Cache=/run/cache)
  mount -t tmpfs tmpfs "$root/run"
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  cp "$base/etc/apt/sources.list" "$root/run/"
  mkdir -p "$root"/run/{lists,cache/partial}
  index=$("$here/debian-index.sh" "$base")
  mount --bind "$index" "$root/run/lists"
  cp -L /etc/resolv.conf "$root/etc/resolv.conf"
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod 755 "$root/usr/sbin/policy-rc.d"
  export DEBIAN_FRONTEND=noninteractive
  chroot "$root" apt-get "${options[@]}" -qq -o DPkg::Options::=--force-unsafe-io --no-install-recommends install ${extra//,/ }
  rm "$root/usr/sbin/policy-rc.d" "$root/etc/resolv.conf"
  # A quarter of what each call of docker costs.
  grep -qs GOGC "$root/etc/environment" || echo GOGC=off >>"$root/etc/environment"
  echo 'Defaults env_keep += GOGC' >"$root/etc/sudoers.d/go"
  chroot "$root" apt-cache gencaches -q
}

# layer VERB LOWER DIRECTORY: what VERB changes in the merged view of LOWER becomes DIRECTORY
layer() {
  mkdir -p "$3.overlay"/{upper,work,merged}
  unshare --mount "$here/image.sh" "__$1" "$2" "$3.overlay"
  mv "$3.overlay/upper" "$3"
  rm -rf "$3.overlay"
}
if [[ ${1:-} == __* ]]; then
  mount -t overlay overlay -o "lowerdir=$2,upperdir=$3/upper,workdir=$3/work,metacopy=off,redirect_dir=off" "$3/merged"
  "${1#__}" "$3/merged" >&2
  exit
fi

# The tests of `test/integration/shell` run busybox on this very machine.
tools_missing() { ! hash mmdebstrap nft ip tc ssh-keygen dpkg-scanpackages setpriv nsenter busybox 2>/dev/null; }

install_tools() {
  export DEBIAN_FRONTEND=noninteractive
  compgen -G '/var/lib/apt/lists/*_Packages*' >/dev/null || apt-get update -qq >&2
  apt-get install -y -qq -o DPkg::Lock::Timeout=120 --no-install-recommends mmdebstrap debian-archive-keyring nftables \
    iproute2 openssh-client dpkg-dev util-linux busybox >&2 </dev/null
}

bootstrap() {
  # With host keys in place none are made; every node gets its own.
  mmdebstrap --quiet --variant=minbase --include="$packages" \
    --essential-hook='mkdir "$1/etc/ssh"; cd "$1/etc/ssh"; touch ssh_host_rsa_key ssh_host_ecdsa_key ssh_host_ed25519_key' \
    --essential-hook='echo man-db man-db/auto-update boolean false | chroot "$1" debconf-set-selections' \
    "$suite" "$1" ${ROLLCALL_FLEET_MIRROR:+"$ROLLCALL_FLEET_MIRROR"}
}

lock() {
  ((EUID == 0)) || { echo 'fleet image: must be root' >&2; exit 1; }
  mkdir -p "$cache"
  exec 9>"$1.lock"
  flock -w 1200 9 || { echo "fleet image: another build holds $1.lock for 20 minutes" >&2; exit 1; }
}
unlock() { exec 9>&-; }

# build DIRECTORY COMMAND…: unless DIRECTORY exists, COMMAND creates it at the path that it gets as its last argument
build() {
  [[ ! -d $1 ]] || return 0
  lock "$1"
  if [[ ! -d $1 ]]; then
    rm -rf "$1".partial* # of a build that was killed
    "${@:2}" "$1.partial" >&2 </dev/null
    mv "$1.partial" "$1"
  fi
  unlock
}

# A first build also waits for an installation in progress, whose tools exist before they work.
if tools_missing || [[ ! -d $base ]]; then
  lock "$cache/tools"
  ! tools_missing || install_tools
  unlock
fi
build "$apt" "$here/apt-repository.sh"
build "$base" bootstrap
build "$dressed" layer dress "$base"
for group in ${extra//\// }; do
  more=$cache/more-$(echo "$lower $group" | digest)
  ROLLCALL_FLEET_EXTRA_PACKAGES=$group build "$more" layer extend "$lower"
  lower=$more:$lower
done
printf 'lower=%q\napt=%q\n' "$lower" "$apt"
