# Takes `fence EPOCH RUN`, `script new|old`, then `keep UNIT` for each unit whose old entries stay, and then the new entries.
(
  cd "$rc_state/self-check" || exit
  umask 077
  exec 7>>lock
  timeout 20 flock 7 || exit
  date +%s >contact.new && mv -f contact.new contact
  rc_my_epoch='' rc_my_run=''
  read -r rc_my_epoch rc_my_run _ <"$rc_state/fence"
  # If another run has changed the node since it was read, the list of that run is newer.
  if [ "$1" = "fence $rc_my_epoch $rc_my_run" ]; then
    if [ "$2" = 'script new' ] || [ ! -s check ]; then printf '%s' "$rc_my_script" >check.new && mv -f check.new check; fi
    shift 2
    : >>list
    printf '%s\n' "$@" | awk '
      function name(line) { line = $0; sub(/^[^ ]* [^ ]* [^ ]* [^ ]* [^ ]* /, "", line); return line }
      FILENAME != "list" && $1 == "keep" { kept[$2] = 1; next }
      FILENAME != "list" && NF > 0 { if ($1 != "left") listed[name()] = 1; print; next }
      $2 in kept && !(name() in listed)
    ' - list >list.new && mv -f list.new list
  fi
  flock -u 7
  timeout 60 sh "$rc_state/self-check/check" 0 >/dev/null 7>&-
) </dev/null
