# SCRIPT defines `judge_password`. It contains the password, so it reaches the container only as its input.
rc_st_check_password() {
  local service="$1" script="$2" is_required="$3" id address verdict
  id=$(rc_st_containers "$service" | rc_st_containers_awk 'status == "running" { print id; exit }')
  [ -n "$id" ] || return 0

  address=$(rc_ct_ask "$id" '{{range .NetworkSettings.Networks}}{{println .IPAddress}}{{end}}' | grep -m 1 -xE '[0-9.]+')
  verdict=$(printf '%s\n' "rc_db_address=$address" "$script" judge_password | rc_ct exec -i "$id" sh 2>/dev/null)
  case $verdict in
    unchanged | accepted) rc_code=$rc_not_needed ;;
    rejected) [ "$is_required" = no ] || rc_fail password-ignored "$service rejects the new password" ;;
  esac
}
