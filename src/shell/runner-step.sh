rc_step() {
  local index="$1" role="$2" shows_progress="$3" skipped='' disk='' need said status
  shift 3
  for need; do
    case " $rc_failed " in *" $need "*) skipped=blocked ;; esac
  done
  if [ -z "$rc_lost" ]; then
    rc_read_fence
    [ "$rc_fence" = "$rc_epoch $rc_run" ] || rc_lost=yes
  fi
  [ -z "$rc_lost" ] || skipped=fenced
  if [ -n "$skipped" ]; then
    rc_record "end $index skipped $skipped"
    return
  fi
  rc_record "start $index"
  printf '%s\n' "$index" >>"$rc_begun"
  [ "$shows_progress" = no ] || printf '\n%s step %s\n' "$rc_mark" "$index" >&3
  printf '' >"$rc_log" || rc_log=/dev/null
  said=$(
    exec 3>&- 9>&-
    rc_code='' rc_detail=''
    "rc_step_$index" >>"$rc_log" 2>&1
    printf '%s %s %s' "$?" "${rc_code:--}" "$rc_detail"
  )
  status=$?
  [ -n "$said" ] || said="$status - "
  status=${said%% *} said=${said#* }
  rc_code=${said%% *} rc_detail=${said#* }
  if [ "$status" = 0 ]; then
    rc_done="$rc_done$index "
    if [ "$rc_code" = "$rc_not_needed" ]; then rc_record "end $index done $rc_code"; else rc_record "end $index done"; fi
    return
  fi
  [ "$rc_code" = "$rc_no_health_data" ] || rc_failed="$rc_failed $role"
  # A program usually deletes what it could not finish, which frees a little.
  if rc_disk_full "$rc_state" 16384; then disk=' full'; fi
  rc_record "end $index failed $status $rc_code$disk"
  if [ -n "$rc_detail" ]; then
    printf '%s\n' "$rc_detail"
  else
    rc_tail 65536 <"$rc_log" | rc_excerpt 30 | rc_tail "$rc_words_kept"
  fi | rc_words
  rc_keep_step_output "$index"
}
