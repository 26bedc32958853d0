# SOURCE: prints STATE IDENTITY for a volume or a path. The identity tells a directory that has always been empty from a
# new one in its place, such as the mount point of a missing disk.
rc_st_storage() {
  rc_st_place=$1
  case $1 in
    /*) ;;
    *)
      rc_st_place=$(rc_ct volume inspect -f '{{.Driver}} {{len .Options}} {{.Mountpoint}}' "$1" 2>/dev/null) || { echo 'missing -'; return; }
      # The data of a volume with options, such as an NFS share, is not in its directory.
      case $rc_st_place in 'local 0 /'*) rc_st_place=${rc_st_place#local 0 } ;; *) echo 'other -'; return ;; esac
      ;;
  esac
  rc_st_identity=$(timeout -k 5 20 stat -L -c %i.%W -- "$rc_st_place" 2>/dev/null) || { echo 'missing -'; return; }
  if [ ! -d "$rc_st_place" ]; then
    echo 'other -'
  elif [ -n "$(timeout -k 5 20 find "$rc_st_place/" -mindepth 1 ! -type d -print -quit 2>/dev/null)" ]; then
    echo "filled $rc_st_identity"
  else
    echo "empty $rc_st_identity"
  fi
}

# STACK SOURCE...: prints the state of these volumes and paths, and of those in the stack's record.
rc_st_print_storage() {
  rc_st_record=$rc_state/stack-$1
  [ "$rc_st_engine" = running ] && [ -f "$rc_st_record" ] || return 0
  shift
  { printf '%s\n' "$@"; sed -n 's/^storage [^ ]* [^ ]* [^ ]* //p' "$rc_st_record"; } | sort -u | while IFS= read -r rc_st_source; do
    [ -z "$rc_st_source" ] || printf 'storage %s %s\n' "$(rc_st_storage "$rc_st_source")" "$rc_st_source"
  done
}
