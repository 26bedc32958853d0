# Sets rc_st_engine. Asking a stopped Docker would start it through its socket.
rc_st_find_engine() {
  rc_st_engine=running
  if ! command -v docker >/dev/null 2>&1; then
    rc_st_engine=missing
  elif [ ! -e /run/docker.pid ]; then
    case $(systemctl is-active docker.socket docker.service 2>/dev/null | tr '\n' ' ') in
      'active inactive ' | 'active failed ') rc_st_engine=stopped ;;
    esac
  fi
}
