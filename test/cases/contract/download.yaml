- setup: |
    mkdir -p /srv/www/shop/bin; cd /srv/www
    echo 1 >shop/bin/run; chmod 4755 shop/bin/run; echo old >shop/old; ln -s bin/run shop/link
    tar -czf 1.tgz shop; rm shop/old; echo 2 >shop/bin/run; zip -qry 2.zip shop
    systemd-run -q busybox httpd -f -p 127.0.0.1:8099 -h /srv/www
    sha256sum 1.tgz 2.zip | cut -c-64
  look: cd /opt/shop && ls && cat link && stat -c '%U %a' bin/run
  create: [{ type: download, url: "http://127.0.0.1:8099/1.tgz", sha256: SETUP1, path: /opt/shop, unpack: true, strip_components: 1, owner: daemon }]
  created: bin link old 1 daemon 755
  change: [{ type: download, url: "http://127.0.0.1:8099/2.zip", sha256: SETUP2, path: /opt/shop, unpack: true, strip_components: 1, owner: bin }]
  changed: bin link 2 bin 755
  tamper: echo 9 >/opt/shop/bin/run

- setup: cd /srv/www; echo one >one; echo two >two; sha256sum one two | cut -c-64
  look: cat /opt/tool; stat -c %a /opt/tool
  create: [{ type: download, url: "http://127.0.0.1:8099/one", sha256: SETUP1, path: /opt/tool, mode: "0755" }]
  created: one 755
  change: [{ type: download, url: "http://127.0.0.1:8099/two", sha256: SETUP2, path: /opt/tool }]
  changed: two 644
  tamper: echo 9 >/opt/tool
