rc_ct() { timeout -k 5 60 docker "$@"; }
rc_ct_ask() { rc_ct container inspect -f "$2" "$1"; }
