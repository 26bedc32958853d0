# Prints "UNIT PID INODE FILE" for each replaced file that a process still has loaded, and "unchecked" if some process cannot be read.
# UNIT is a system service, UID/SERVICE for a user's service, or "-". rollcall's own session and containers are left out.
rc_stale_mappings() {
  {
    grep -q . /proc/1/maps || echo 'Permission denied'
    LC_ALL=C grep -H ' (deleted)$' /proc/[0-9]*/maps
  } 2>&1 | awk -v self=$$ '
    function parent(pid,   file, line) {
      file = "/proc/" pid "/stat"
      if ((getline line <file) <= 0) line = ""
      close(file)
      sub(/.*\) . /, "", line)
      return line + 0
    }
    function cgroup(pid,   file, line, path) {
      file = "/proc/" pid "/cgroup"
      while ((getline line <file) > 0) if (sub(/^[0-9]*:(name=systemd)?:/, "", line) && line != "/") path = line
      close(file)
      return path
    }
    function unit_of(pid,   path, parts, count, at, user) {
      for (at = pid; at > 1; at = parent(at)) if (at in own) return ""
      path = cgroup(pid)
      if (index(path, top) == 1) path = substr(path, length(top) + 1)
      count = split(path, parts, "/")
      for (at = 1; at <= count; at++) {
        if (parts[at] !~ /\.service$/) continue
        if (user != "" || parts[at] !~ /^user@/) return user parts[at]
        user = substr(parts[at], 6, length(parts[at]) - 13) "/"
      }
      return "-"
    }
    BEGIN {
      for (pid = self; parent(pid) > 1; pid = parent(pid)) own[pid]
      top = cgroup(1)
      sub(/\/init\.scope$/, "", top)
    }
    /Permission denied$/ { print "unchecked"; next }
    $6 ~ /^\// && $2 ~ /[ps]$/ {
      file = substr($0, index($0, " /") + 1)
      sub(/ \(deleted\)$/, "", file)
      # Shared memory, and code that a runtime generates or unpacks, is deleted from the start.
      if (file ~ /^\/(dev\/|memfd:|SYSV|\[|(var\/)?run\/)|\/(te?mp\/|#[0-9]+$)/) next
      # Databases map and delete their own files, so data counts only where packages keep it.
      if ($2 !~ /x/ && ($2 ~ /w/ || file !~ /^(\/usr)?\/lib/)) next
      split($1, path, "/")
      pid = path[3]
      if (!(pid in units)) units[pid] = unit_of(pid)
      if (units[pid] != "" && !seen[pid, $5]++) print units[pid], pid, $5, file
    }' | while read -r rc_stale_unit rc_stale_pid rc_stale_inode rc_stale_file; do
    if [ "$rc_stale_unit" = unchecked ]; then
      echo unchecked
    elif [ "/proc/$rc_stale_pid/ns/pid" -ef /proc/self/ns/pid ]; then
      # A library often has another name in its next version. Elsewhere, only a file that exists again was replaced.
      case $rc_stale_file in /usr/* | /lib* | /bin/* | /sbin/* | /opt/*) ;; *) [ -e "$rc_stale_file" ] || continue ;; esac
      printf '%s %s %s %s\n' "$rc_stale_unit" "$rc_stale_pid" "$rc_stale_inode" "$rc_stale_file"
    fi
  done
}
