# shellcheck disable=SC2046 # The fields of records and of containers contain no spaces.
# Selects a stack and removes its containers and networks, which needs neither its files nor Compose. Volumes stay.
rc_st_take_down() {
  local containers network
  rc_st_name=$1
  rc_st_record=$rc_state/stack-$rc_st_name
  rc_st_await_engine || return
  rc_sw_abandon_all || return
  containers=$(rc_st_inspect "$rc_st_name") || rc_st_fail_engine || return
  rc_st_remove_containers $(printf '%s\n' "$containers" | rc_st_containers_awk '{ print id }') || return
  # The engine keeps a network that another project has joined.
  for network in $(rc_ct network ls -q --filter "label=com.docker.compose.project=$rc_st_name"); do
    rc_ct network rm "$network" >/dev/null 2>&1 || :
  done
}
