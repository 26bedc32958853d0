# CREATED SOURCE...: records Compose's hash of each service, so that a check can tell when new files change one. A
# service that they have changed already keeps its old hash, unless it is among those that were just created.
rc_st_note_hashes() {
  rc_st_created=" $1 "
  shift
  rc_st_hashes=$(rc_st_ask_compose config --hash '*') || return 0
  rc_st_stale=''
  # Hashes of the same files, or from another version of Compose, differ for reasons that are no change.
  case $(sed -n 's/^hashed //p' "$rc_st_record") in
    "$(rc_st_sum_sources) $rc_st_version") ;;
    *" $rc_st_version")
      for rc_st_service in $(rc_st_reread); do
        case $rc_st_created in *" $rc_st_service "*) ;; *) rc_st_stale="$rc_st_stale $rc_st_service " ;; esac
      done
      ;;
  esac
  rc_st_sum=-
  [ -n "$rc_st_stale" ] || rc_st_sum=$(printf '%s\n' "$@" | rc_st_sum_files)
  rc_st_lines=$(
    awk -v stale="$rc_st_stale" "$rc_st_service_fields"' kind !~ /^(hash|hashed|source)$/ || (kind == "hash" && index(stale, " " service " "))' "$rc_st_record"
    printf 'source %s\n' "$@"
    printf '%s\n' "$rc_st_hashes" | awk -v stale="$rc_st_stale" '{ service = $1; hash = $2 } NF == 2 && !index(stale, " " service " ") { print "hash", service, hash }'
    echo "hashed $rc_st_sum $rc_st_version"
  )
  [ "$rc_st_lines" = "$(cat "$rc_st_record")" ] || rc_store "${rc_st_record##*/}" "$rc_st_lines" || rc_fail write-failed
}
