const FILES = [
  "/etc/passwd /etc/group /etc/shadow /etc/hosts /etc/hostname /etc/fstab /etc/resolv.conf /etc/os-release",
  "/bin/sh /bin/true /bin/ls /bin/cat /usr/bin/env /dev/null /dev/zero /dev/urandom /proc/cpuinfo /proc/meminfo",
];
const DIRECTORIES = [
  ". .. ~ / /etc /usr /bin /sbin /lib /tmp /var /home /root /dev /proc /sys /run /opt /mnt /media /srv /boot /usr/bin",
  "/usr/sbin /usr/lib /usr/share /usr/local /usr/local/bin /usr/local/sbin /var/log /var/lib /var/tmp /var/cache",
];
const names = (lines: readonly string[]) => new Set(lines.join(" ").split(" "));
const EVERYWHERE = new Set([...names(FILES), ...names(DIRECTORIES)]);

const KERNEL =
  /^\/proc\/(cpuinfo|meminfo|mounts|loadavg|uptime|version|cmdline|swaps|stat|filesystems|partitions|modules|self|1|sys\/(kernel|vm|fs|net\/(ipv4|core))\/.+)$/;

/** Returns whether a program is a shell builtin or a basic utility that every node has. */
export const isAlwaysAvailableProgram = (program: string): boolean =>
  /^(true|false|sh|ls|cat|test|\[|echo|cd|printf|grep|sed|cp|mv|rm|mkdir|chmod|date|pwd|read|exit)$/.test(
    program.replace(/^(\/usr)?\/bin\//, ""),
  );

/** Returns whether a path exists on every node, so that testing for it verifies nothing. */
export function existsOnEveryNode(path: string): boolean {
  const name = path.length > 1 ? path.replace(/\/$/, "") : path;
  return EVERYWHERE.has(name) || KERNEL.test(name);
}
