# Schedules a reboot in one second, so that the script can finish and report its result first. A node with half of a kernel or a boot
# loader may not come back.
rc_reboot() {
  rc_my_await_locks || return 1
  rc_my_said=$(rc_my_unfinished)
  [ -z "$rc_my_said" ] ||
    rc_fail package-failed "dpkg is unfinished: $(echo $rc_my_said); run dpkg --configure -a or a patch first" ||
    return 1
  rc_expect_kernel
  systemd-run --quiet --collect --on-active=1s --timer-property=AccuracySec=100ms systemctl --no-block reboot || rc_fail manager-unreachable
}
