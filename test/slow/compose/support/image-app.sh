#!/bin/sh
# The application of the test images. VERSION and MODE come from the image.
#   app [serve]   serves HTTP on port 8000 after START_SECONDS, and answers ?slow after 3 seconds and ?slower after 25
#   app worker    runs without a port
#   app job       adds a row to the table `orders` if DB_HOST is set, and exits

sql() { PGPASSWORD=$DB_PASSWORD PGCONNECT_TIMEOUT=2 psql -h "$DB_HOST" -U "${DB_USER:-postgres}" -d postgres -Atc "$1"; }

if [ -n "$GATEWAY_INTERFACE" ]; then
  [ -z "$CONTENT_LENGTH" ] || head -c "$CONTENT_LENGTH" >/dev/null
  case $QUERY_STRING in slow) sleep 3 ;; slower) sleep 25 ;; esac
  if [ "$MODE" = sick ] || { [ -n "$DB_HOST" ] && ! rows=$(sql 'select count(*) from orders'); }; then
    printf 'HTTP/1.0 500 Failed\r\n\r\nunhealthy\n'
  else
    printf 'Content-Type: text/plain\r\n\r\n'
    echo "version=$VERSION greeting=$GREETING file=$(cat /etc/app/message 2>/dev/null)${DB_HOST:+ rows=$rows}"
  fi
  exit
fi

fail() {
  echo "fatal: $1" >&2
  exit 1
}

trap 'exit 0' TERM INT
echo "starting version $VERSION"
[ "$MODE" != crash ] || fail "cannot load module payments"
case ${1:-serve} in
  serve) sleep "${START_SECONDS:-0}" && httpd -p 8000 -h /www ;;
  job)
    [ -z "$DB_HOST" ] || sql 'insert into orders default values'
    exit
    ;;
esac
[ "$MODE" = late ] || CRASH_AFTER=2147483647
sleep "$CRASH_AFTER" &
wait $!
fail "out of memory"
