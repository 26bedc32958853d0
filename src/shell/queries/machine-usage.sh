# Only local, writable disks are asked, because df hangs on a share that is gone, and an image is always full.
rc_list_disks() {
  local path
  awk '{ device = $1; path = $2; type = $3; options = $4 }
    path == "/" || (type ~ /^(ext[234]|xfs|btrfs|zfs|f2fs)$/ && options ~ /^rw/ && !(device in seen)) {
      seen[device]; gsub(/\\040/, " ", path); print path
    }' /proc/mounts | head -n 50 | while read -r path; do
    [ ! -d "$path" ] || df -Pk "$path" | sed -n '2s/^/disk /p'
  done
}

{
  sed 's/^/uptime /' /proc/uptime
  grep -E '^Mem(Total|Available):' /proc/meminfo
  rc_list_disks
} | while read -r rc_usage_line; do rc_answer - "$rc_usage_line"; done
