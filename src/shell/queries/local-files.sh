# Lists the files under /etc and those that packages installed there. The difference is the machine's local
# configuration.
find /etc -name .git -prune -o \( -type f -o -type l ! -path '/etc/ssl/certs/*' \) -print 2>/dev/null | sed 's/^/etc /'
if [ -d /var/lib/dpkg/info ]; then
  cat /var/lib/dpkg/info/*.list 2>/dev/null | sed -n 's|^/etc/|packaged &|p'
  cat /var/lib/dpkg/info/*.md5sums 2>/dev/null | sed -n 's|  etc/|  /etc/|p' |
    md5sum -c --quiet 2>/dev/null | sed -n 's/^\(.*\): FAILED$/conffile \1/p'
elif command -v rpm >/dev/null 2>&1; then
  rpm -qal 2>/dev/null | sed -n 's|^/etc/|packaged &|p'
  rpm -Va --configfiles --nodeps --noscripts 2>/dev/null | sed -n 's|^..5[^/]*\(/etc/.*\)|edited \1|p'
fi
