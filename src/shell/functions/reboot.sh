# Schedules a reboot in one second, so that the script can finish and report its result first. A node with half of a kernel or a boot
# loader may not come back.
rc_reboot() {
  rc_my_await_locks || return 1
  rc_my_said=$(rc_my_unfinished)
  [ -z "$rc_my_said" ] ||
    rc_fail package-failed "dpkg is unfinished: $(echo $rc_my_said); run dpkg --configure -a or a patch first" ||
    return 1
  rc_my_said=$(rc_reboot_inhibitors)
  [ -z "$rc_my_said" ] || rc_fail reboot-inhibited "a shutdown is blocked by $rc_my_said; retry when it has finished" || return 1
  rc_expect_kernel
  systemd-run --quiet --collect --on-active=1s --timer-property=AccuracySec=100ms systemctl --no-block reboot || rc_fail manager-unreachable
}

# Prints who has asked systemd to block a shutdown, and why. systemctl ignores such locks when root calls it from a script.
rc_reboot_inhibitors() {
  timeout 20 busctl --auto-start=no call org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager ListInhibitors 2>/dev/null |
    sed 's/\\\\//g; s/\\"//g' | awk -F '"' '{
      for (at = 2; at + 6 <= NF; at += 8)
        if ($at ~ /shutdown/ && $(at + 6) == "block") { printf "%s%s (%s)", separator, $(at + 2), $(at + 4); separator = ", " }
    }'
}
