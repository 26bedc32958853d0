# SERVICE SOURCE IDENTITY [OVERRIDE]: an earlier step may have taken the storage away since the node was read.
rc_st_need_storage() {
  case $(rc_st_storage "$2") in
    'filled '* | 'other '* | "empty $3") return 0 ;;
    'empty '*) [ "$3" != any ] || return 0 ;;
  esac
  rc_fail container-failed "$1 must not start, because its data is not in $2; bring the data back${4:+, or give the stack start_empty: [$4]}"
}

# SERVICE...: fails unless they find the storage that the record has.
rc_st_need_recorded_storage() {
  [ -f "$rc_st_record" ] || return 0
  while read -r rc_st_kind rc_st_service _ rc_st_known rc_st_source; do
    [ "$rc_st_kind" = storage ] && [ "$rc_st_known" != - ] || continue
    case " $* " in *" $rc_st_service "*) rc_st_need_storage "$rc_st_service" "$rc_st_source" "$rc_st_known" || return 1 ;; esac
  done <"$rc_st_record"
}

# SERVICE [TARGET SOURCE]...: records this storage, and the anonymous volumes of its container. Targets are URL-encoded.
rc_st_note_storage() {
  rc_st_service=$1
  shift
  # shellcheck disable=SC2046 # Encoded mounts contain no spaces.
  set -- "$@" $(rc_st_containers "$rc_st_service" | head -n 1 | tr ' ' '\n' | sed -n 's/^\([0-9a-f]\{64\}\):\(.*\)/\2 \1/p')
  rc_store "${rc_st_record##*/}" "$(
    awk -v name="$rc_st_service" "$rc_st_service_fields"' !(kind == "storage" && service == name)' "$rc_st_record"
    while [ $# != 0 ]; do
      printf 'storage %s %s %s %s\n' "$rc_st_service" "$1" "$(rc_st_storage "$2" | cut -d ' ' -f 2)" "$2"
      shift 2
    done
  )" || rc_fail write-failed
}
