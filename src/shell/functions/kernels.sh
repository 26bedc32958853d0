# RUNNING: prints the kernel releases from its input that have the flavor of RUNNING, such as cloud-amd64 or +debug.
rc_kernels_of_flavor() {
  awk -v running="$1" '
    function flavor(release) {
      if (release ~ /\.(x86_64|aarch64|ppc64le|s390x|riscv64)(\+.*)?$/)
        return (release ~ /uek/ ? "uek" : "") (match(release, /\+[^.]*$/) ? substr(release, RSTART) : "")
      sub(/^[^-]*/, "", release)
      while (sub(/^-([0-9]|rc[0-9]|rpi[0-9])[^-]*/, "", release)) continue
      return release
    }
    /^[0-9][^ *]*$/ && flavor($0) == flavor(running)'
}

# RELEASE: prints the installed package that provides this kernel, and fails if there is none.
rc_kernel_package() {
  if command -v dpkg-query >/dev/null; then
    dpkg-query -S "/boot/vmlinu[xz]-$1" "*/lib/modules/$1/vmlinu[xz]" 2>/dev/null | sed -n '/^diversion /!s/[:,].*//p' | head -n 1 | grep .
    return
  fi
  for rc_kernel_image in "/lib/modules/$1/vmlinuz" "/boot/vmlinuz-$1"; do
    [ -e "$rc_kernel_image" ] && rc_kernel_owner=$(rpm -qf --qf '%{NAME}\n' "$rc_kernel_image" 2>/dev/null) || continue
    echo "$rc_kernel_owner"
    return 0
  done
  return 1
}

# Prints the newest installed kernel of the running flavor, if it is newer than the running one. The package manager is slow to
# answer, so it is asked only about releases that have files.
rc_newer_kernel() {
  rc_kernel_running=$(uname -r)
  for rc_kernel_release in $({ printf '%s\n' /boot/vmlinu[xz]-* /lib/modules/* | sed 's,^/boot/vmlinu.-,,; s,.*/,,' |
    rc_kernels_of_flavor "$rc_kernel_running" && echo "$rc_kernel_running"; } | sort -urV); do
    [ "$rc_kernel_release" != "$rc_kernel_running" ] || return 0
    if rc_kernel_package "$rc_kernel_release" >/dev/null; then
      echo "$rc_kernel_release"
      return 0
    fi
  done
}

# Prints the Debian packages of the kernels that are older than the running one, except the newest of those, which is the fallback.
rc_old_kernel_packages() {
  rc_kernel_running=$(uname -r)
  { printf '%s\n' /boot/vmlinu[xz]-* | sed 's,^/boot/vmlinu.-,,' | rc_kernels_of_flavor "$rc_kernel_running" && echo "$rc_kernel_running"; } |
    sort -urV | awk -v running="$rc_kernel_running" 'is_older; $0 == running { is_older = 1 }' |
    while read -r rc_kernel_release; do rc_kernel_package "$rc_kernel_release"; done | tail -n +2
}

# Records which kernel the coming reboot should start, and whether an earlier one has already failed to.
rc_expect_kernel() {
  set -- "$(rc_newer_kernel)" first
  [ -n "$1" ] || return 0
  if rc_kernel_did_not_boot "$1"; then set -- "$1" again; fi
  rc_store expected-kernel "$1 $(uname -r) $(cat /proc/sys/kernel/random/boot_id) $2"
}

# RELEASE: succeeds if the node was rebooted for this kernel, and came back with the one that it still runs. Sets rc_kernel_attempt.
rc_kernel_did_not_boot() {
  { read -r rc_kernel_expected rc_kernel_before rc_kernel_boot rc_kernel_attempt <"$rc_state/expected-kernel"; } 2>/dev/null &&
    [ "$rc_kernel_expected $rc_kernel_before" = "$1 $(uname -r)" ] &&
    [ "$rc_kernel_boot" != "$(cat /proc/sys/kernel/random/boot_id)" ]
}
