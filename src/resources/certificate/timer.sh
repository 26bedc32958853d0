# TIMER...: enables and starts the first of these timers that can run, unless one runs already. Some packages leave it stopped.
rc_my_cert_start_timer() {
  local masked='' usable='' timer
  (PATH=$PATH:/snap/bin && command -v certbot >/dev/null) ||
    rc_fail no-certbot "certbot is not installed; declare the package certbot above" || return
  rc_my_manager '' || return 1
  for timer; do
    case $(rc_my_ask show -p LoadState -- "$timer" 2>/dev/null) in
      LoadState=loaded) ;;
      LoadState=masked) masked=$timer; continue ;;
      *) continue ;;
    esac
    if [ "$(rc_my_ask show -p LoadState -- "${timer%timer}service" 2>/dev/null)" = LoadState=masked ]; then
      masked=${timer%timer}service
      continue
    fi
    rc_my_ask is-enabled -q -- "$timer" && rc_my_ask is-active -q -- "$timer" && return 0
    usable=${usable:-$timer}
  done
  if [ -n "$usable" ]; then
    rc_my_systemctl enable --now -- "$usable" || rc_my_explain_unit_failure "$usable"
  elif [ -n "$masked" ]; then
    rc_fail unit-masked "$masked is masked, so nothing would renew the certificate"
  else
    rc_fail no-certbot \
      "nothing would renew the certificate, because none of these exists: $*; install certbot as a package or snap"
  fi
}
