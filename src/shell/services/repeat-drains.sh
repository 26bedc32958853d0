# The end of the script `drains`, whose function take_out runs each `out` once. With `settle` or `boot`, it runs itself
# again and again, so that it ends as soon as a later request has removed it.
repeat() { [ ! -e "$0" ] || /bin/sh "$0"; }

# A reload may only send a signal, so that the old process still gets the first command. A new one may not listen yet.
settle() {
  local pause
  for pause in 0.2 0.3; do
    sleep "$pause"
    repeat
  done
  for pause in 0.5 0.5 0.5 0.5 1 1 1 1 2 2; do
    sleep "$pause"
    if repeat; then return 0; fi
  done
}

case ${1-} in
  boot)
    while is_booting; do
      repeat
      sleep 0.25
    done
    repeat
    settle
    ;;
  settle) settle ;;
  *) take_out ;;
esac
