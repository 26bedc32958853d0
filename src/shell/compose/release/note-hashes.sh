# Sets rc_st_hashes. A change asks before it stops anything, because the answer would lengthen the interruption.
rc_st_ask_hashes() { rc_st_hashes=$(rc_st_ask_compose config --hash '*') || rc_st_hashes=''; }

# SOURCE...: records the hashes of the selected stack's present files, unless its record has them.
rc_st_renew_hashes() {
  rc_st_find_compose || return
  if [ "$rc_st_hashed_by" = "$rc_st_version" ] && [ "$(sed -n 's/^source //p' "$rc_st_record")" = "$(printf '%s\n' "$@")" ]; then
    [ "$rc_st_hashed_sum" != "$(rc_st_sum_files "$@")" ] || return 0
  fi
  rc_st_ask_hashes
  rc_st_note_hashes '' "$@"
}

# SERVICE...: succeeds if each has containers that have never run, and that have the hash of the present files.
rc_st_are_current() {
  { printf '%s\n' "$rc_st_hashes" && rc_st_containers "$@"; } | rc_st_containers_awk '
    NF == 2 { hashes[$1] = $2; next }
    status != "created" || index(configuration, hashes[service] "/") != 1 { differs = 1 }
    !seen[service]++ { count++ }
    END { exit differs || count != wanted }' wanted="$#"
}

# CREATED SOURCE...: records Compose's hash of each service, so that a check can tell when new files change one. A
# service that they have changed already keeps its old hash, unless it is among those that were just created.
rc_st_note_hashes() {
  local created="$1" hashes="$rc_st_hashes" stale='' sum=- service lines
  shift
  [ -n "$hashes" ] || return 0
  # Hashes of the same files, or from another version of Compose, differ for reasons that are no change.
  case $(sed -n 's/^hashed //p' "$rc_st_record") in
    "$(rc_st_sum_sources) $rc_st_version") ;;
    *" $rc_st_version")
      for service in $(rc_st_reread "$hashes"); do
        case " $created " in *" $service "*) ;; *) stale="$stale $service " ;; esac
      done
      ;;
  esac
  [ -n "$stale" ] || sum=$(rc_st_sum_files "$@")
  lines=$(
    awk -v stale="$stale" "$rc_st_service_fields"'
      kind !~ /^(hash|hashed|source)$/ || (kind == "hash" && index(stale, " " service " "))' "$rc_st_record"
    printf 'source %s\n' "$@"
    printf '%s\n' "$hashes" | awk -v stale="$stale" '
      { service = $1; hash = $2 }
      NF == 2 && !index(stale, " " service " ") { print "hash", service, hash }'
    echo "hashed $sum $rc_st_version"
  )
  [ "$lines" = "$(cat "$rc_st_record")" ] || rc_st_store '' "$lines"
}

# Keeps the hooks of the present files, because the new ones do not have those of a removed service. After an interrupted
# change, the present files are the new ones already.
rc_st_keep_hooks() {
  local hooks
  [ ! -e "$rc_st_record.hooks" ] || [ "$rc_st_hashed_sum" = "$(rc_st_sum_sources)" ] || return 0
  hooks=$(rc_print_hooks "$rc_st_record")
  if [ -z "$hooks" ]; then rm -f -- "$rc_st_record.hooks"; else rc_st_store .hooks "$hooks"; fi
}
