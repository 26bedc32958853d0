# rc_my_keep PATH DIRECTORY copies PATH to DIRECTORY/PATH, unless a link that is not root's leads there.
rc_my_keep() {
  rc_my_above=${1%/*}
  if [ -z "$rc_portable" ]; then
    rc_my_enter "${rc_my_above:-/}" || return 1
    cd /
    cp -a --parents -- "$1" "$2/" || rc_fail write-failed
    return
  fi
  while [ -n "$rc_my_above" ]; do
    if [ -n "$(find "$rc_my_above" -prune -type l ! -user root)" ]; then
      rc_fail unsafe-path "$rc_my_above is a link that others than root can change"
      return 1
    fi
    rc_my_above=${rc_my_above%/*}
  done
  mkdir -p "$2${1%/*}" && cp -pPR "$1" "$2$1" || rc_fail write-failed
}
