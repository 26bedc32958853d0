#!/usr/bin/env bash
# The disks of a node, as image files in its DIRECTORY. They are mounted in the namespace of the node's supervisor, and go with it.
#   create DIRECTORY ext4|xfs   a system disk with what DIRECTORY/upper holds, and an empty one for /data
#   mount DIRECTORY             mount them; or, for a node without disks that runs containers, a place for its volumes
#   cut DIRECTORY PID [commit]  stop all writes to the disks of this supervisor, and lose what only the page cache has.
#                               With `commit`, the journal is written first: new names stay, and their content is lost.
#   release DIRECTORY           wait until the kernel has let go of them
set -euo pipefail
directory=$2

create() {
  local name
  if ! hash mkfs.xfs xfs_io 2>/dev/null; then
    compgen -G '/var/lib/apt/lists/*_Packages*' >/dev/null || apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq -o DPkg::Lock::Timeout=300 --no-install-recommends xfsprogs </dev/null
  fi >&2
  for name in system data; do
    truncate -s 8G "$directory/$name.img"
    case $1 in
      ext4) mkfs.ext4 -q -E lazy_journal_init=1,nodiscard "$directory/$name.img" ;;
      xfs) mkfs.xfs -q -K "$directory/$name.img" ;;
    esac
  done
}

mount_image() { # mount_image NAME OPTIONS
  mkdir -p "$directory/$1"
  mount -o "loop,$2" "$directory/$1.img" "$directory/$1"
}

mount_disks() {
  local options=defaults
  # ext4 would write its journal every five seconds, and hide a missing flush by chance.
  [[ $(blkid -po value -s TYPE "$directory/system.img") != ext4 ]] || options=noinit_itable,commit=600
  mount_image system "$options"
  mount_image data "$options"
  if [[ ! -L $directory/upper ]]; then
    mv "$directory/upper" "$directory/work" "$directory/system/"
    sync -f "$directory/system"
  fi
  ln -sfn "/proc/$PPID/root$directory/system/upper" "$directory/upper"
}

# In a directory of this machine, each flush of the volumes would flush this machine's whole disk.
mount_volumes() {
  if [[ ! -e $directory/system.img ]]; then
    truncate -s 32G "$directory/system.img"
    mkfs.ext4 -q -O ^has_journal -E nodiscard "$directory/system.img"
  fi
  mount_image system noinit_itable,nobarrier
}

cut_power() {
  local name
  for name in system data; do
    nsenter -t "$1" -m xfs_io -x -c "shutdown${2:+ -f}" "$directory/$name"
  done
}

release() {
  local end=$((SECONDS + 120))
  while grep -qsF "$directory/" /sys/block/loop*/loop/backing_file; do
    ((SECONDS < end)) || { echo "fleet: a disk in $directory is still in use" >&2; exit 1; }
    sleep 0.05
  done
}

case $1 in
  create) create "$3" ;;
  mount) if [[ -e $directory/data.img ]]; then mount_disks; else mount_volumes; fi ;;
  cut) cut_power "${@:3}" ;;
  release) release ;;
esac
