# Prints STATE IDENTITY for a volume or a path. The identity tells a directory that has always been empty from a new one
# in its place, such as the mount point of a missing disk.
rc_st_storage() {
  local source="$1" volumes=''
  case $source in /*) ;; *) volumes=$(rc_st_inspect_volumes "$source") ;; esac
  rc_st_locate_storage "$source" "$volumes"
  rc_st_describe_storage "$rc_st_location"
  echo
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

# LOCATION [IDENTITY]: prints STATE IDENTITY, without a line break.
rc_st_describe_storage() {
  local path="$1" identity="${2-}"
  if [ "$path" = "${path#/}" ]; then
    printf '%s -' "$path"
  elif [ -z "$identity" ] && ! identity=$(timeout -k 5 20 stat -L -c %i.%W -- "$path" 2>/dev/null); then
    printf 'missing -'
  elif [ ! -d "$path" ]; then
    printf 'other -'
  elif [ -n "$(timeout -k 5 20 find "$path/" -mindepth 1 -name pgsql_tmp_rollcall -prune -o ! -type d -print -quit 2>/dev/null)" ]; then
    printf 'filled %s' "$identity"
  else
    printf 'empty %s' "$identity"
  fi
}
