# Runs a program as the owner of the working directory, who could otherwise redirect root's writes with a link.
rc_my_as_owner() {
  local ids home groups=--init-groups
  if [ ! -O . ]; then
    ids=$(stat -c %u:%g .)
    home=$(getent passwd "${ids%:*}") || groups=--clear-groups
    home=${home%:*}
    set -- setpriv --reuid="${ids%:*}" --regid="${ids#*:}" "$groups" env HOME="${home##*:}" "$@"
  fi
  timeout -k 5 "${rc_timeout:-30}" "$@"
}
