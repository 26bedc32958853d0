# rpm systems have no /run/reboot-required. They need a reboot when a core package is newer than the start of PID 1. Kernel packages
# have many names, so rpm is asked which ones own a kernel image.
rc_print_rpm_reboot() {
  {
    rpm -q --qf '%{INSTALLTIME}\n' kernel kernel-core linux-firmware microcode_ctl glibc systemd dbus dbus-broker
    rpm -qf --qf '%{INSTALLTIME}\n' /lib/modules/*/vmlinuz /boot/vmlinuz-[1-9]*
  } 2>/dev/null | awk 'FILENAME == "/proc/stat" { if ($1 == "btime") booted = $2; next }
    FILENAME == "/proc/1/stat" { booted += $22 / 100 + 1; next }
    $1 + 0 > booted { print "reboot-required"; exit }' /proc/stat /proc/1/stat -
}
