# rc_up_read_archive KIND FILE [MEMBER] lists an archive, or prints one member. Nothing is extracted to a path that the archive chooses.
rc_up_read_archive() {
  case $1 in
    *gzip*) rc_up_tool=gzip ;;
    *xz*) rc_up_tool=xz ;;
    *) rc_up_tool=unzip ;;
  esac
  if ! command -v "$rc_up_tool" >/dev/null; then
    busybox --list 2>/dev/null | grep -qx "$rc_up_tool" || { echo "$rc_up_tool is not installed on the node" >&2; return 1; }
    rc_up_tool="busybox $rc_up_tool"
  fi
  case "$rc_up_tool $#" in
    *'unzip 2') $rc_up_tool -l "$2" | sed -n -E 's/^ *[0-9]+ +[0-9-]+ +[0-9:]+ +//p' ;;
    *'unzip 3') rc_timed $rc_up_tool -p "$2" "$3" ;;
    *2) rc_timed $rc_up_tool -dc <"$2" | tar -tf - ;;
    *) rc_timed $rc_up_tool -dc <"$2" | tar -xOf - -- "$3" ;;
  esac
}

# Prints the listed paths that are $1 or end in /$1.
rc_up_members() {
  printf '%s\n' "$rc_up_listed" | while IFS= read -r rc_up_line; do
    case /$rc_up_line in */"$1") printf '%s\n' "$rc_up_line" ;; esac
  done
}

# rc_up_unpack MEMBER SUM_FILE replaces the staged archive by the binary in it, and notes the binary's checksum.
rc_up_unpack() {
  rc_up_kind "$rc_up_new"
  rc_up_format=$rc_up_said
  case $rc_up_format in
    'a gzip archive' | 'an xz archive' | 'a zip archive') ;;
    *) rc_fail wrong-program "it is not a .tar.gz, .tar.xz or .zip archive"; return 1 ;;
  esac
  rc_up_listed=$(rc_up_read_archive "$rc_up_format" "$rc_up_new") || { rc_fail wrong-program; return 1; }
  # Releases often have a completion script or an init script of the same name, so the top level and bin/ are preferred.
  rc_up_found=$(printf '%s\n' "$rc_up_listed" | grep -Fx -e "$1" -e "./$1")
  [ -n "$rc_up_found" ] || rc_up_found=$(rc_up_members "bin/$1")
  [ -n "$rc_up_found" ] || rc_up_found=$(rc_up_members "$1")
  if [ "$(printf '%s' "$rc_up_found" | grep -c .)" != 1 ]; then
    rc_up_found=$(printf '%s\n' "${rc_up_found:-$rc_up_listed}" | head -n 8 | tr '\n' ' ')
    rc_fail wrong-program "the archive does not have exactly one $1; set archive_member to one of: $rc_up_found"
    return 1
  fi
  (umask 077; rc_up_read_archive "$rc_up_format" "$rc_up_new" "$rc_up_found" >"$rc_up_new.part") &&
    mv -f -- "$rc_up_new.part" "$rc_up_new" || { rc_fail write-failed; return 1; }
  [ -s "$rc_up_new" ] || { rc_fail wrong-program "$rc_up_found is a link or empty; set archive_member to the file itself"; return 1; }
  rc_up_sum "$rc_up_new" && rc_store "$2" "$rc_up_said" || rc_fail write-failed
}

# Succeeds if the installed binary has the checksum stored in SUM_FILE.
rc_up_unpacked() { { rc_up_sum "$rc_up_real" && [ "$rc_up_said" = "$(cat "$rc_state/$1")" ]; } 2>/dev/null; }
