# A container may get another address whenever it starts. The stack's record calls its service moving until the proxies
# that remember addresses have been reloaded, so that the next run can make up for that.

# The service may be stopped by now, so a full disk must not prevent its start.
rc_st_begin_move() {
  local service="$1"
  [ -e "$rc_st_record" ] || return 0
  rc_st_is_moving "$service" && return 0
  rc_st_store '' "$(cat -- "$rc_st_record")
moving $service" || rc_st_forget_failure
}

rc_st_is_moving() {
  local service="$1"
  grep -qsxF "moving $service" "$rc_st_record"
}

rc_st_end_move() {
  local service="$1"
  rc_st_is_moving "$service" || return 0
  rc_st_store '' "$(grep -vxF "moving $service" "$rc_st_record")"
}
