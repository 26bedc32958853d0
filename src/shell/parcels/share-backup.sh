# Sets rc_my_shared to a directory of this account, with a copy of the backup.
rc_my_share_backup() {
  local backup="$1" account="$2"
  [ -d "$backup" ] || return 0
  (umask 022; mkdir -p -- "$rc_payloads") || return 1
  rc_my_shared=$(mktemp -d "$rc_payloads/state.XXXXXX") || return 1
  cp -pPR -- "$backup" "$rc_my_shared/before" || return
  chmod 755 "$rc_my_shared/before" || return
  chown -- "$account" "$rc_my_shared"
}

rc_my_unshare_backup() {
  [ -n "${rc_my_shared-}" ] || return 0
  # The account loses access first, so that it cannot swap paths while root deletes them.
  chown 0 "$rc_my_shared" && chmod 700 "$rc_my_shared" && rm -rf -- "$rc_my_shared"
  rc_my_shared=''
}
