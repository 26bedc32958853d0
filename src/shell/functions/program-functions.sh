rc_up_get() {
  local url="$1" file="$2" options="$3" advice="$4" status
  rc_up_status=
  if command -v curl >/dev/null; then
    rc_up_status=$(rc_timed curl -sSfL --retry 3 --connect-timeout 20 --speed-time 60 --proto '=http,https' $options -o "$file" -w '%{http_code} %{content_type}' -- "$url")
  elif command -v wget >/dev/null; then
    rc_timed wget -O "$file" -- "$url" && return 0
    status=$?
    rc_up_status=$(tail -n 4 "$rc_log" | sed -n -E 's,.*(ERROR|HTTP/[0-9.]+) ([0-9]{3}).*,\2,p' | tail -n 1)
    return "$status"
  else
    rc_fail no-downloader "it has neither curl nor wget${advice:+, and here: $advice}"
  fi
}

rc_up_missed() {
  local url="$1" status="$2" problem
  problem=$(tail -n 1 "$rc_log")
  [ "$status" != 124 ] || problem="not finished within the timeout of acquire_artifact, $rc_timeout s"
  case $rc_up_status in *text/html*) problem='got a web page' ;; esac
  problem="$url: $problem${rc_up_status:+ (status ${rc_up_status% })}"
  case "$status ${rc_up_status%% *}" in
    *' '408 | *' '425 | *' '429 | *' '5??) rc_fail fetch-later "$problem" ;;
    3' '* | 23' '* | *' '[34]??) rc_fail fetch-failed "$problem" ;;
    *) rc_fail fetch-later "$problem" ;;
  esac
  return 1
}

rc_up_fetch() {
  local path="$1" url="$2" sha256="$3" advice="$4" status found
  rc_up_alone "$path" || return 1
  rm -f -- "$rc_up_gone"
  if rc_up_has_sum "$rc_up_real" "$sha256" 2>/dev/null; then
    rm -f -- "$rc_up_new"
    return
  fi
  if [ -s "$rc_up_new" ]; then
    rc_up_has_sum "$rc_up_new" "$sha256" && return 0
    if rc_up_get "$url" "$rc_up_new" '-C -' && rc_up_has_sum "$rc_up_new" "$sha256"; then return 0; fi
    rm -f -- "$rc_up_new"
    rc_code='' rc_detail=''
  fi
  rc_up_begin || rc_fail write-failed || return
  rc_up_get "$url" "$rc_up_new" '' "$advice" || {
    status=$?
    [ -n "$rc_code" ] || rc_up_missed "$url" "$status"
    return 1
  }
  rc_up_sum "$rc_up_new" || return 1
  [ "$rc_up_said" != "$sha256" ] || {
    sync "$rc_up_new"
    return
  }
  found=$rc_up_said
  rc_up_kind "$rc_up_new"
  rm -f -- "$rc_up_new"
  case $rc_up_said in 'a web page' | *archive) rc_up_said="got $rc_up_said" ;; *) rc_up_said='the address gives another file than the one that was registered' ;; esac
  rc_fail content-mismatch "$url: $rc_up_said${rc_up_status:+ (status ${rc_up_status% })}; its sha256 is $found, not $sha256"
}

rc_up_check() {
  local path="$1"
  rc_up_at "$path"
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
  rc_up_like 0755 || rc_fail write-failed || return
  sync "$rc_up_new" || rc_fail write-failed || return
  [ -x "$rc_up_new" ] || rc_fail wrong-program "its mode does not let it run, as that of $path did not either" || return
}
