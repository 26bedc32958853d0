# Runs in a database's container, after the assignments of its globals. `judge_password` prints
# unchanged, accepted, rejected or unknown.

# Clients get the password from their environment. The images trust their socket and 127.0.0.1, so they use the address.
log_in() {
  local tried="$1" program
  case $rc_db_client in
    postgres) PGPASSWORD=$tried PGCONNECT_TIMEOUT=5 psql -X -w -h "$rc_db_address" -U "$rc_db_user" -d postgres -c 'select 1' ;;
    mysql)
      program=$(command -v mariadb || command -v mysql) || return
      MYSQL_PWD=$tried "$program" --no-defaults --connect-timeout=5 -h "$rc_db_address" -u "$rc_db_user" -e 'select 1'
      ;;
    *) return 1 ;;
  esac
} 2>&1 </dev/null

judge_password() {
  local current='' file='' answer
  eval "current=\${$rc_db_variable-} file=\${${rc_db_variable}_FILE-}"
  [ -z "$file" ] || current=$(cat -- "$file")

  if [ "$current" = "$rc_db_password" ]; then
    echo unchanged
  elif [ -z "$rc_db_address" ]; then
    echo unknown
  elif answer=$(log_in "$rc_db_password"); then
    echo accepted
  else
    # Only a login that works with the present password shows that the new one is the cause.
    case $answer in
      *'password authentication failed'* | *'ERROR 1045'*) log_in "$current" >/dev/null && echo rejected && return ;;
    esac
    echo unknown
  fi
}
