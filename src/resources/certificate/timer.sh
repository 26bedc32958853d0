# TIMER...: enables and starts the first of these timers that can run, unless one runs already. Some packages leave it stopped.
rc_my_cert_start_timer() {
  (PATH=$PATH:/snap/bin && command -v certbot >/dev/null) ||
    { rc_fail no-certbot "certbot is not installed; declare the package certbot above"; return 1; }
  rc_my_manager '' || return 1
  rc_my_masked='' rc_my_usable=''
  for rc_my_timer; do
    case $(rc_my_ask show -p LoadState -- "$rc_my_timer" 2>/dev/null) in
      LoadState=loaded) ;;
      LoadState=masked) rc_my_masked=$rc_my_timer; continue ;;
      *) continue ;;
    esac
    if [ "$(rc_my_ask show -p LoadState -- "${rc_my_timer%timer}service" 2>/dev/null)" = LoadState=masked ]; then
      rc_my_masked=${rc_my_timer%timer}service
      continue
    fi
    rc_my_ask is-enabled -q -- "$rc_my_timer" && rc_my_ask is-active -q -- "$rc_my_timer" && return 0
    rc_my_usable=${rc_my_usable:-$rc_my_timer}
  done
  if [ -n "$rc_my_usable" ]; then
    rc_my_systemctl enable --now -- "$rc_my_usable" || rc_my_explain_unit_failure "$rc_my_usable"
  elif [ -n "$rc_my_masked" ]; then
    rc_fail unit-masked "$rc_my_masked is masked, so nothing would renew the certificate"
  else
    rc_fail no-certbot "nothing would renew the certificate, because none of these exists: $*; install certbot as a package or snap"
  fi
}
