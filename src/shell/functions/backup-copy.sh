# PATH DIRECTORY: copies PATH to DIRECTORY/PATH, unless a link that is not root's leads there.
rc_my_copy_below() {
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

# PATH DIRECTORY: adds PATH to the backup in DIRECTORY. A copy gets its name only when it is on disk, because a retry keeps it.
rc_my_keep() {
  rm -rf -- "$2.new" && mkdir -m 700 -- "$2.new" || rc_fail write-failed || return 1
  rc_my_copy_below "$1" "$2.new" && rc_flush_disks "$2.new" || { rm -rf -- "$2.new"; return 1; }
  rc_my_top=$1
  while [ ! -d "$2${rc_my_top%/*}" ]; do rc_my_top=${rc_my_top%/*}; done
  mv -- "$2.new$rc_my_top" "$2$rc_my_top" && rm -rf -- "$2.new" || rc_fail write-failed
}
