# SOURCE: prints the id of the certificate in a directory.
rc_my_cert_id() { sha256sum <"$1/fullchain.pem" | cut -c1-16; }

# SOURCE: succeeds if the directory has a certificate together with its key.
rc_my_cert_is_pair() {
  rc_my_public=$(openssl x509 -in "$1/fullchain.pem" -noout -pubkey 2>/dev/null) &&
    [ "$rc_my_public" = "$(openssl pkey -in "$1/privkey.pem" -pubout 2>/dev/null)" ]
}

# TARGET MODE GROUP FILE...: replaces TARGET with the joined files.
rc_my_cert_put() (
  target=$1 mode=$2 group=$3
  shift 3
  umask 077
  cat -- "$@" >"$target.new" && chgrp -- "$group" "$target.new" && chmod "$mode" "$target.new" &&
    sync "$target.new" && mv -f -T -- "$target.new" "$target"
)

# SERVED COPY: points `current` to a copy in one step, so that a service never reads the key of another certificate.
rc_my_cert_switch() { ln -sfn -- "$2" "$1/current.new" && mv -f -T -- "$1/current.new" "$1/current" && sync "$1"; }

# SERVED COPY SOURCE GROUP: copies a certificate, and makes it the current one.
rc_my_cert_serve() {
  mkdir -p -- "$1/$2" && chmod 755 "$1/$2" &&
    rc_my_cert_put "$1/$2/privkey.pem" 640 "$4" "$3/privkey.pem" &&
    rc_my_cert_put "$1/$2/combined.pem" 640 "$4" "$3/fullchain.pem" "$3/privkey.pem" &&
    rc_my_cert_put "$1/$2/cert.pem" 644 0 "$3/cert.pem" &&
    rc_my_cert_put "$1/$2/chain.pem" 644 0 "$3/chain.pem" &&
    rc_my_cert_put "$1/$2/fullchain.pem" 644 0 "$3/fullchain.pem" &&
    sync "$1/$2" && rc_my_cert_switch "$1" "$2"
}
