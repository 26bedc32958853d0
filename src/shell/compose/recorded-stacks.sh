# Prints the directory of each recorded stack. Unless the key is `-`, it has the names of the declared stacks, and the
# running containers of the others are printed too. The engine is asked only if there is such a stack.
rc_st_list_recorded() {
  local key="$1" record stack ports
  for record in "$rc_state"/stack-*; do
    stack=${record##*/stack-}
    case $stack in *.* | '*') continue ;; esac
    case "$key," in *",$stack,"*) continue ;; esac
    rc_answer "$key" "$stack $(grep -m 1 '^path ' "$record")"

    [ "$key" != - ] || continue
    rc_st_find_engine
    [ "$rc_st_engine" = running ] || continue
    rc_ct ps --format 'ports {{.Ports}}' --filter "label=com.docker.compose.project=$stack" 2>/dev/null </dev/null |
      while read -r ports; do rc_answer "$key" "$stack $ports"; done
  done
}

for rc_st_asked; do rc_st_list_recorded "$rc_st_asked"; done
