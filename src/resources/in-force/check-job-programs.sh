# Reports why a cron job cannot start its program. A key is `USER|PATH|DIRECTORY|OUTPUT|PROGRAM`, where the three
# in the middle may be empty. The program is only looked up, and never run. An OUTPUT that ends in a slash is a directory.

# It runs as the job's user, with the arguments PATH DIRECTORY PROGRAM OUTPUT.
rc_find_program='PATH=$1
[ -z "$2" ] || cd -- "$2" || { echo "cannot enter $2"; exit; }
case $3 in */*) file=$3 ;; *) file=$(command -v -- "$3") || { echo "does not find $3 in PATH=$PATH"; exit; } ;; esac
[ -e "$file" ] || { echo "does not find $3"; exit; }
[ -x "$file" ] && [ ! -d "$file" ] || { echo "may not execute $file"; exit; }
if [ -e "$4" ]; then output=$4; else output=${4%/*}/.; fi
[ -z "$4" ] || [ -w "$output" ] || { echo "cannot write $4"; exit; }
IFS= read -r line <"$file"
case $line in "#!"*) set -f; set -- ${line#??} ;; *) exit ;; esac
[ "$#" = 0 ] || [ -x "$1" ] || { echo "does not find $1, which runs $file"; exit; }
case $1:${2-} in
  */env:-* | */env:*=* | */env:) ;;
  */env:*) command -v -- "$2" >/dev/null || echo "does not find $2, which runs $file, in PATH=$PATH" ;;
esac'

# cron takes its PATH from /etc/environment, from its own environment with -P, or else from its build. That of cronie and
# of systemd-cron varies, so they get the widest one.
rc_cron_path() {
  local path pid
  path=$(sed -n 's/^\(export \)\{0,1\}PATH=//p' /etc/environment | tr -d "\"'" | tail -n 1)
  if [ -n "$path" ]; then
    printf '%s\n' "$path"
  elif [ -x /usr/sbin/cron ] && grep -qa '^/usr/bin:/bin$' -z /usr/sbin/cron &&
    ! { read -r pid </run/crond.pid && grep -qaz '^-[a-z]*P' "/proc/$pid/cmdline"; }; then
    echo /usr/bin:/bin
  else
    echo /usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  fi
}

rc_default_path=$(rc_cron_path)
for rc_key; do
  IFS='|' read -r rc_user rc_path rc_directory rc_output rc_program <<RC_KEY
$rc_key
RC_KEY
  rc_as=''
  if [ "$rc_user" != root ]; then
    rc_group=$(id -g -- "$rc_user") || continue
    rc_as="setpriv --reuid=$rc_user --regid=$rc_group --init-groups"
  fi
  rc_fault=$(timeout -k 1 5 $rc_as /bin/sh -c "$rc_find_program" sh "${rc_path:-$rc_default_path}" "$rc_directory" "$rc_program" "$rc_output")
  [ -z "$rc_fault" ] || rc_answer "$rc_key" "$rc_fault"
done
