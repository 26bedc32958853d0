# Prints STATE IDENTITY for a volume or a path. The identity tells a directory that has always been empty from a new one
# in its place, such as the mount point of a missing disk.
rc_st_storage() {
  local source="$1" volumes=''
  case $source in /*) ;; *) volumes=$(rc_st_inspect_volumes "$source") ;; esac
  rc_st_locate_storage "$source" "$volumes"
  rc_st_describe_storage "$rc_st_location"
}

# VOLUME...: prints NAME DRIVER OPTIONS DIRECTORY for those that exist.
rc_st_inspect_volumes() {
  rc_ct volume inspect -f '{{.Name}} {{.Driver}} {{len .Options}} {{.Mountpoint}}' "$@" 2>/dev/null
}

# Sets rc_st_location to a path, `missing` or `other`. The data of a volume with options, such as an NFS share, is not in its directory.
rc_st_locate_storage() {
  local source="$1" volumes="$2" IFS line
  case $source in /*) rc_st_location=$source ;; *) rc_st_location=missing ;; esac
  IFS='
'
  for line in $volumes; do
    case $line in
      "$source local 0 /"*) rc_st_location=${line#* * * } ;;
      "$source "*) rc_st_location=other ;;
    esac
  done
}

rc_st_describe_storage() {
  local path="$1" identity
  if [ "$path" = "${path#/}" ]; then
    echo "$path -"
  elif ! identity=$(timeout -k 5 20 stat -L -c %i.%W -- "$path" 2>/dev/null); then
    echo 'missing -'
  elif [ ! -d "$path" ]; then
    echo 'other -'
  elif [ -n "$(timeout -k 5 20 find "$path/" -mindepth 1 -name pgsql_tmp_rollcall -prune -o ! -type d -print -quit 2>/dev/null)" ]; then
    echo "filled $identity"
  else
    echo "empty $identity"
  fi
}
