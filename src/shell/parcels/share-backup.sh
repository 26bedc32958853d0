# Sets rc_my_backup_copy to a directory of this account, with a copy of the backup.
rc_my_share_backup() {
  local backup="$1" account="$2"
  [ -d "$backup" ] || return 0
  (umask 022; mkdir -p -- "$rc_payloads") || return 1
  rc_my_backup_copy=$(mktemp -d "$rc_payloads/state.XXXXXX") || return 1
  cp -pPR -- "$backup" "$rc_my_backup_copy/before" || return
  chmod 755 "$rc_my_backup_copy/before" || return
  chown -- "$account" "$rc_my_backup_copy"
}

rc_my_unshare_backup() {
  [ -n "${rc_my_backup_copy-}" ] || return 0
  # The account loses access first, so that it cannot swap paths while root deletes them.
  chown 0 "$rc_my_backup_copy" && chmod 700 "$rc_my_backup_copy" && rm -rf -- "$rc_my_backup_copy"
  rc_my_backup_copy=''
}
