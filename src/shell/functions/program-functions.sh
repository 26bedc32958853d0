rc_up_get() {
  rc_up_status=
  if command -v curl >/dev/null; then
    rc_up_status=$(rc_timed curl -sSfL --retry 3 --connect-timeout 20 --speed-time 60 --proto '=http,https' $3 -o "$2" -w '%{http_code} %{content_type}' -- "$1")
  elif command -v wget >/dev/null; then
    rc_timed wget -O "$2" -- "$1" && return 0
    rc_up_left=$?
    rc_up_status=$(tail -n 4 "$rc_log" | sed -n -E 's,.*(ERROR|HTTP/[0-9.]+) ([0-9]{3}).*,\2,p' | tail -n 1)
    return "$rc_up_left"
  else
    rc_fail no-downloader "it has neither curl nor wget${4:+, and here: $4}"
  fi
}

rc_up_missed() {
  rc_up_said=$(tail -n 1 "$rc_log")
  [ "$2" != 124 ] || rc_up_said="not finished within the timeout of acquire_artifact, $rc_timeout s"
  case $rc_up_status in *text/html*) rc_up_said='got a web page' ;; esac
  rc_up_said="$1: $rc_up_said${rc_up_status:+ (status $rc_up_status)}"
  case "$2 ${rc_up_status%% *}" in
    *' '408 | *' '425 | *' '429 | *' '5??) rc_fail fetch-later "$rc_up_said" ;;
    3' '* | 23' '* | *' '[34]??) rc_fail fetch-failed "$rc_up_said" ;;
    *) rc_fail fetch-later "$rc_up_said" ;;
  esac
  return 1
}

rc_up_fetch() {
  rc_up_alone "$1" || return 1
  rm -f -- "$rc_up_gone"
  if { rc_up_sum "$rc_up_real" && [ "$rc_up_said" = "$3" ]; } 2>/dev/null; then
    rm -f -- "$rc_up_new"
    return
  fi
  if [ -s "$rc_up_new" ]; then
    rc_up_sum "$rc_up_new" && [ "$rc_up_said" = "$3" ] && return 0
    rc_up_get "$2" "$rc_up_new" '-C -' && rc_up_sum "$rc_up_new" && [ "$rc_up_said" = "$3" ] && return 0
    rm -f -- "$rc_up_new"
    rc_code='' rc_detail=''
  fi
  rc_up_begin || {
    rc_fail write-failed
    return 1
  }
  rc_up_get "$2" "$rc_up_new" '' "$4" || {
    rc_up_left=$?
    [ -n "$rc_code" ] || rc_up_missed "$2" "$rc_up_left"
    return 1
  }
  rc_up_sum "$rc_up_new" || return 1
  [ "$rc_up_said" != "$3" ] || {
    sync "$rc_up_new"
    return
  }
  rc_up_found=$rc_up_said
  rc_up_kind "$rc_up_new"
  rm -f -- "$rc_up_new"
  case $rc_up_said in 'a web page' | *archive) rc_up_said="got $rc_up_said" ;; *) rc_up_said='the address gives another file than the one that was registered' ;; esac
  rc_fail content-mismatch "$2: $rc_up_said${rc_up_status:+ (status $rc_up_status)}; its sha256 is $rc_up_found, not $3"
}

rc_up_check() {
  rc_up_at "$1"
  if rc_up_said=$(rc_package_of "$rc_up_real"); then
    rc_fail package-owned "$rc_up_real belongs to the package $rc_up_said, whose next version would replace it again"
    return 1
  fi
  rc_up_machine
  rc_up_kind "$rc_up_new" || return 1
  case $rc_up_said in
    "$rc_up_own" | script | unknown) ;;
    a*' '*)
      case $rc_up_said in another*) rc_up_said='a program for another kind of machine' ;; esac
      rc_fail wrong-program "it is $rc_up_said"
      return 1
      ;;
    *) [ "$rc_up_own $rc_up_said" = 'amd64 i386' ] || {
      rc_fail wrong-program "it is made for $rc_up_said, and this node is $rc_up_own"
      return 1
    } ;;
  esac
  rc_up_like 0755 && sync "$rc_up_new" || {
    rc_fail write-failed
    return 1
  }
  [ -x "$rc_up_new" ] || {
    rc_fail wrong-program "its mode does not let it run, as that of $1 did not either"
    return 1
  }
}
