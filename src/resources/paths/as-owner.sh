# Runs a program as the owner of the working directory, who could otherwise redirect root's writes with a link.
rc_my_as_owner() {
  if [ ! -O . ]; then
    rc_my_ids=$(stat -c %u:%g .)
    set -- setpriv --reuid="${rc_my_ids%:*}" --regid="${rc_my_ids#*:}" --clear-groups \
      env HOME="$(getent passwd "${rc_my_ids%:*}" | cut -d: -f6)" "$@"
  fi
  timeout -k 5 "${rc_timeout:-30}" "$@"
}
