# Prints why lines of /etc/fstab would stop the next boot. systemd then starts an emergency shell, and no sshd.
rc_list_broken_mounts() {
  rc_list_required_mounts | while read -r rc_my_number rc_my_device rc_my_path rc_my_type rc_my_options; do
    rc_my_line="(line $rc_my_number)"
    if [ "$rc_my_path" != / ] && rc_is_device_missing "$rc_my_device"; then
      echo "/etc/fstab needs $rc_my_device for $rc_my_path, which does not exist $rc_my_line; correct the line, or add nofail"
    elif ! rc_find_mount "$rc_my_path"; then
      printf '%s\n' "/etc/fstab needs $rc_my_path, which is not mounted $rc_my_line; mount it to prove the line, or add nofail"
    elif rc_are_options_refused; then
      printf '%s\n' "/etc/fstab needs $rc_my_path, which cannot be mounted as $rc_my_type with $rc_my_options $rc_my_line; correct the line"
    fi
  done
}

# Prints "NUMBER DEVICE PATH TYPE OPTIONS" for each line without which the boot fails. It goes on without a network mount.
rc_list_required_mounts() {
  awk '
    $1 ~ /^#/ || $2 !~ /^\// || $2 ~ /^\/(proc|sys|dev)(\/|$)/ { next }
    $3 ~ /^(swap|ignore|(fuse\.)?(nfs4?|cifs|smb3|smbfs|sshfs|ceph|glusterfs|davfs|lustre|ocfs2|gfs2|afs))$/ { next }
    $4 ~ /(^|,)(nofail|noauto|_netdev|x-systemd\.automount|x-systemd\.wanted-by=[^,]*)(,|$)/ { next }
    {
      gsub(/"/, "", $1)
      if ($2 != "/") sub(/\/+$/, "", $2)
      print NR, $1, $2, ($3 == "" ? "auto" : $3), ($4 == "" ? "defaults" : $4)
    }' /etc/fstab 2>/dev/null
}

# DEVICE: succeeds only if it has been looked for and not found, which findfs reports with 1.
rc_is_device_missing() {
  case $1 in
    *\\*) return 1 ;;
    /dev/*) [ ! -e "$1" ] ;;
    UUID=* | LABEL=* | PARTUUID=* | PARTLABEL=*) findfs "$1" >/dev/null 2>&1; [ $? = 1 ] ;;
    *) return 1 ;;
  esac
}

# PATH: succeeds if something is mounted there, and sets rc_my_source, rc_my_mounted_type and rc_my_mounted_options.
# Both files escape a space in the same way.
rc_find_mount() {
  rc_my_source='' rc_my_real=$(timeout 10 readlink -f -- "$1")
  while read -r rc_my_from rc_my_at rc_my_kind rc_my_flags rc_my_rest; do
    [ "$rc_my_at" = "$1" ] || [ "$rc_my_at" = "$rc_my_real" ] || continue
    rc_my_source=$rc_my_from rc_my_mounted_type=$rc_my_kind rc_my_mounted_options=$rc_my_flags
  done </proc/self/mounts
  [ -n "$rc_my_source" ]
}

# Succeeds if a mounted disk can be mounted again as it is, but not as its line says. Only a real mount finds a misspelled option.
# ext4 and XFS check the options of a second mount and do not apply them, and this one exists only in a private namespace.
rc_are_options_refused() {
  case $rc_my_mounted_type in ext[234] | xfs) ;; *) return 1 ;; esac
  case $rc_my_device in /*) rc_my_named=$rc_my_device ;; *) rc_my_named=$(findfs "$rc_my_device" 2>/dev/null) ;; esac
  [ -b "$rc_my_named" ] && [ "$(readlink -f "$rc_my_named")" = "$(readlink -f "$rc_my_source")" ] || return 1
  rc_mount_privately "$rc_my_type" "$rc_my_options,${rc_my_mounted_options%%,*}"
  [ $? = 32 ] && rc_mount_privately "$rc_my_mounted_type" "$rc_my_mounted_options"
}

rc_mount_privately() { timeout 20 unshare --mount mount -n -t "$1" -o "$2" "$rc_my_source" "$rc_state" >/dev/null 2>&1; }
