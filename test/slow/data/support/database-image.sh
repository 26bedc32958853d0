#!/bin/sh
# BASE TAG: builds an image on a node from the shop's stores, the servers in /opt/image/opt, and the node's bash.
set -e
cd /opt/image
programs='/usr/bin/bash /usr/bin/setpriv'
# shellcheck disable=SC2046,SC2086 # One word for each file.
cp -L --parents $programs $(ldd $programs | grep -o ' /[^ ]*' | sort -u) /lib/*-linux-gnu/libpthread.so.0 /lib/*-linux-gnu/libdl.so.2 \
  /lib/*-linux-gnu/librt.so.1 /lib/*-linux-gnu/libutil.so.1 /lib/*-linux-gnu/libresolv.so.2 .
cat >usr/bin/gosu <<'END'
#!/bin/sh
shift
exec /usr/bin/setpriv --reuid 999 --regid 999 --clear-groups "$@"
END
chmod +x usr/bin/gosu entrypoint
mkdir -p run/mysqld
DOCKER_BUILDKIT=0 docker build -q -t "$2" -f - . <<END
FROM $1
COPY . /
ENV PATH=\$PATH:/opt/mysql/bin:/opt/mongodb/bin:/opt/mongo-shell/bin
ENTRYPOINT ["/entrypoint"]
END
