# KEY...: answers with the recorded lines of these services, and with what they listen on now. The query of the stacks
# has left their containers in rc_st_found.
rc_compare_listeners() {
  local keys=" $* " owners='' stacks='' kind key rest id stack service
  while read -r kind key rest; do
    case $keys in *" $key "*) ;; *) continue ;; esac
    case "$kind $key" in
      'visit compose:'*) stacks="$stacks $key " ;;
      unit*) owners="$owners$key - $rest
" ;;
    esac
    rc_answer "$key" "$kind $rest"
  done <"$rc_state/listening"

  while read -r _ id stack service _; do
    case $stacks in *" compose:$stack "*) owners="${owners}compose:$stack $service $id
" ;; esac
  done <<RC_ALL
${rc_st_found-}
RC_ALL

  [ -n "$owners" ] || return 0
  rc_list_listeners "$owners" | while read -r kind key rest; do rc_answer "$key" "$kind $rest"; done
}

[ ! -s "$rc_state/listening" ] || rc_compare_listeners "$@"
