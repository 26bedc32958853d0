# rpm systems have no /run/reboot-required. They need a reboot when a core package is newer than the start of PID 1.
rpm -q --qf '%{INSTALLTIME}\n' kernel kernel-core kernel-rt kernel-uek linux-firmware microcode_ctl glibc systemd dbus dbus-broker 2>/dev/null |
  awk 'FILENAME == "/proc/stat" { if ($1 == "btime") booted = $2; next }
    FILENAME == "/proc/1/stat" { booted += $22 / 100 + 1; next }
    $1 + 0 > booted { print "reboot-required"; exit }' /proc/stat /proc/1/stat -
