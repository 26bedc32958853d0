/** The behaviour table for disk, volume, file system, kernel module and hardware tools. */
export const HARDWARE_PROGRAMS = `
lists df du lsblk lscpu lspci lsusb lsmod lsmem lsirq lshw lsscsi lsdev lsns lsipc inxi dmidecode biosdecode uname arch getconf acpi
lists sensors hwinfo numastat hostid cpuid x86info lsinitramfs lstopo sysbench
lists ipcs ioping quota repquota nfsstat
fact findmnt modinfo pvck vgck cpufreq-info
changes umount swapoff mkfs mkfs.ext4 mkfs.ext3 mkfs.ext2 mkfs.xfs mkfs.vfat mkfs.btrfs mkfs.fat mke2fs mkswap xfs_growfs
changes lvextend lvcreate lvresize lvreduce lvrename lvchange vgcreate vgextend vgreduce vgchange
changes pvcreate pvresize pvmove pvremove lvremove vgremove vgscan pvscan growpart fstrim partprobe kpartx ldattach
changes depmod insmod rmmod fsfreeze quotaon quotaoff edquota setquota quotacheck

blkid:
  fact

tune2fs xfs_admin resize2fs:
  fact -l -P -u
  changes

e2label:
  fact #1
  changes

smartctl:
  fact -H --health -a -x -A -i --all
  changes -t -s --test
  lists

hdparm nvme:
  lists list smart-log -I -i -t -T id-ctrl
  changes

nvidia-smi:
  fact

mount:
  values -t -o -L -U --types --options
  changes -a --all
  lists #0 -l --show-labels
  changes

swapon:
  changes -a --all
  lists #0 --show -s --summary
  changes

losetup:
  lists #0 -a --all -l --list
  changes

exportfs:
  changes -a -r -u
  lists #0 -v
  changes

showmount:
  fact

fdisk sfdisk cfdisk gdisk sgdisk parted:
  lists -l --list -p --print ~print -d --dump
  fact --verify -v
  changes -s --script -n -t -Z --zap-all ~mklabel ~mkpart
  asks

wipefs:
  changes -a --all
  lists

lvs vgs pvs lvdisplay vgdisplay pvdisplay lvscan dmsetup:
  values -o --options --units
  changes remove create suspend resume
  lists #0
  fact

cryptsetup:
  fact status isLuks luksDump luksUUID
  hangs luksFormat luksAddKey : cryptsetup prompts for a passphrase, but steps are not interactive; add \`--key-file\` and \`--batch-mode\`
  changes

drbdadm:
  lists status role dstate cstate dump
  changes

mdadm:
  fact --detail -D --examine -E --test
  hangs --monitor
  changes

fsck e2fsck fsck.ext4 xfs_repair btrfsck:
  fact -n -N
  changes

dumpe2fs xfs_info debugfs filefrag:
  fact

btrfs:
  lists */show */list */usage */df filesystem/show subvolume/list
  fact scrub/status device/stats check
  changes

zpool zfs:
  values -o -t
  lists list#1 get status#1 history iostat version
  lists status
  fact list
  changes

ceph rbd rados:
  lists status -s df osd/tree osd/df versions ls
  weak health : the command exits 0 even for HEALTH_WARN; test the output: … | grep -q HEALTH_OK
  changes

gluster:
  lists volume/info volume/status peer/status pool/list
  changes

multipath multipathd:
  lists -ll -l show
  changes

iscsiadm:
  fact -P
  lists #0
  changes

modprobe:
  fact -n --dry-run --show-depends
  lists -c
  changes

udevadm:
  lists info test
  fact settle verify
  hangs monitor
  changes

dkms:
  lists status
  changes

ldconfig:
  lists -p --print-cache
  changes

ldd:
  fact

chcpu chmem fwupdmgr tpm2_clear efibootmgr:
  lists #0 -v get-devices get-updates get-history
  changes

mokutil:
  lists --sb-state --list-enrolled
  changes

cpupower x86_energy_perf_policy cpufreq-set:
  lists frequency-info idle-info info
  changes

rtcwake setserial:
  changes

blockdev:
  lists --get* --report
  changes --set* --flushbufs --rereadpt
`;
