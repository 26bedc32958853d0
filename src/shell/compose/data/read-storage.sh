# Prints STATE IDENTITY for a volume or a path. The identity tells a directory that has always been empty from a new one
# in its place, such as the mount point of a missing disk.
rc_st_storage() {
  local source="$1" path="$1" volume identity
  if [ "$source" = "${source#/}" ]; then
    if ! volume=$(rc_ct volume inspect -f '{{.Driver}} {{len .Options}} {{.Mountpoint}}' "$source" 2>/dev/null); then
      echo 'missing -'
      return
    fi
    path=${volume#local 0 }
    # The data of a volume with options, such as an NFS share, is not in its directory.
    if [ "$path" = "${path#/}" ]; then
      echo 'other -'
      return
    fi
  fi
  if ! identity=$(timeout -k 5 20 stat -L -c %i.%W -- "$path" 2>/dev/null); then
    echo 'missing -'
  elif [ ! -d "$path" ]; then
    echo 'other -'
  elif [ -n "$(timeout -k 5 20 find "$path/" -mindepth 1 -name pgsql_tmp_rollcall -prune -o ! -type d -print -quit 2>/dev/null)" ]; then
    echo "filled $identity"
  else
    echo "empty $identity"
  fi
}

# STACK SOURCE...: prints the state of these volumes and paths, and of those in the stack's record.
rc_st_print_storage() {
  local record="$rc_state/stack-$1" source
  shift
  [ "$rc_st_engine" = running ] || return 0
  {
    printf '%s\n' "$@"
    [ ! -f "$record" ] || sed -n 's/^storage [^ ]* [^ ]* [^ ]* //p' "$record"
  } | sort -u | while IFS= read -r source; do
    [ -z "$source" ] || printf 'storage %s %s\n' "$(rc_st_storage "$source")" "$source"
  done
}
