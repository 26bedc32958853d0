# An earlier step may have taken the storage away since the node was read.
rc_st_need_storage() {
  local service="$1" source="$2" identity="$3" override="${4-}"
  case $(rc_st_storage "$source") in
    'filled '* | 'other '* | "empty $identity") return 0 ;;
    'empty '*) [ "$identity" != any ] || return 0 ;;
  esac
  rc_fail container-failed "$service must not start, because its data is not in $source; bring the data back${override:+, or give the stack start_empty: [$override]}"
}

# SERVICE...: fails unless they find the storage that the record has.
rc_st_need_recorded_storage() {
  local kind service identity source
  [ -f "$rc_st_record" ] || return 0
  while read -r kind service _ identity source; do
    [ "$kind" = storage ] || continue
    [ "$identity" != - ] || continue
    case " $* " in *" $service "*) rc_st_need_storage "$service" "$source" "$identity" || return ;; esac
  done <"$rc_st_record"
}

# SERVICE [TARGET SOURCE]...: records this storage, and the anonymous volumes of its container. Targets are URL-encoded.
rc_st_note_storage() {
  local service="$1" anonymous target source
  shift
  anonymous=$(rc_st_containers "$service" | head -n 1 | tr ' ' '\n' | sed -n 's/^\([0-9a-f]\{64\}\):\(.*\)/\2 \1/p')
  set -- "$@" $anonymous
  rc_st_store '' "$(
    awk -v name="$service" "$rc_st_service_fields"' !(kind == "storage" && service == name)' "$rc_st_record"
    while [ $# != 0 ]; do
      target=$1 source=$2
      shift 2
      printf 'storage %s %s %s %s\n' "$service" "$target" "$(rc_st_storage "$source" | cut -d ' ' -f 2)" "$source"
    done
  )"
}
