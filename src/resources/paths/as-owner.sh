# Runs a program as the owner of the working directory, who could otherwise redirect root's writes with a link.
rc_my_as_owner() {
  if [ ! -O . ]; then
    rc_my_ids=$(stat -c %u:%g .) rc_my_groups=--init-groups
    rc_my_home=$(getent passwd "${rc_my_ids%:*}") || rc_my_groups=--clear-groups
    rc_my_home=${rc_my_home%:*}
    set -- setpriv --reuid="${rc_my_ids%:*}" --regid="${rc_my_ids#*:}" "$rc_my_groups" env HOME="${rc_my_home##*:}" "$@"
  fi
  timeout -k 5 "${rc_timeout:-30}" "$@"
}
