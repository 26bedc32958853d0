#!/bin/bash
# set-up.sh CLIENT PART...: sets a node up as a small team would, without rollcall. CLIENT is the address of the
# machine that uses its database. The images app:1.0 and postgres:17 are made from the layers in /tmp/layers.
set -euo pipefail
client=$1
shift

set_up_accounts() {
  useradd -m -s /bin/bash -G sudo,docker admin
  useradd -m -s /bin/bash uploads
  echo uploads:uploads | chpasswd
  echo '15 4 * * 0 find /var/tmp -name "*.old" -delete' | crontab -
  systemctl -q enable --now cron
}

# import_image NAME:TAG OPTION...
import_image() {
  local root=/tmp/layers/root
  mkdir "$root"
  tar -xzf /tmp/layers/base.tar.gz -C "$root"
  tar -xzf "/tmp/layers/${1%:*}.tar.gz" -C "$root"
  tar -c -C "$root" . | docker import -c 'ENV PATH=/bin' "${@:2}" - "$1"
  rm -r "$root"
}

set_up_docker() {
  # Docker cannot keep its layers on the node's overlay, so its data disk is the mount that nodes have for them.
  mkdir -p /data/docker /var/lib/docker/data-disk
  echo '/var/lib/docker/data-disk /data/docker none bind' >>/etc/fstab
  systemctl daemon-reload
  mount /data/docker
  cat >/etc/docker/daemon.json <<'END'
{
  "data-root": "/data/docker",
  "log-opts": { "max-size": "5m" },
  "default-address-pools": [{ "base": "172.29.0.0/16", "size": 24 }]
}
END
  systemctl -q enable --now containerd docker.socket docker
  import_image app:1.0 -c 'ENV VERSION=1.0' -c 'CMD ["app"]'
}

# It has no restart policy, so it stays down if anything stops it.
set_up_container() {
  docker run -d --name wiki -p 8081:8000 -v wiki:/etc/app app:1.0
  docker exec wiki sh -c 'echo pages >/etc/app/message'
}

set_up_project() {
  import_image postgres:17 -c 'ENV PGDATA=/var/lib/postgresql/data' -c 'CMD ["start-postgres"]' -c 'STOPSIGNAL SIGINT'
  mkdir /opt/shop /var/backups/shop
  cd /opt/shop
  cat >compose.yaml <<'END'
services:
  app:
    image: app:1.0
    restart: unless-stopped
    entrypoint: /entrypoint.sh
    ports: ["8080:8000"]
    env_file: app.env
    environment: { DB_HOST: db, DB_PASSWORD: "${DB_PASSWORD}" }
    volumes: ["./entrypoint.sh:/entrypoint.sh:ro", "./uploads:/etc/app"]
    depends_on: [db]
  db:
    image: postgres:17
    restart: unless-stopped
    environment: { POSTGRES_PASSWORD: "${DB_PASSWORD}" }
    volumes: ["data:/var/lib/postgresql/data"]
volumes:
  data:
END
  printf '#!/bin/sh\nexec app serve\n' >entrypoint.sh
  echo DB_PASSWORD=project-password >.env
  printf 'GREETING=hello\nOTP_SECRET=project-otp-secret\n' >app.env
  mkdir uploads
  echo uploaded >uploads/message
  cat >/home/admin/backup.sh <<'END'
#!/bin/sh
cd /opt/shop && docker compose exec -T db psql -U postgres -c 'copy orders to stdout' >/var/backups/shop/orders.txt
END
  chown -R admin:docker . /var/backups/shop /home/admin/backup.sh
  chmod 755 entrypoint.sh /home/admin/backup.sh
  chmod 640 .env
  chmod 600 app.env
  echo '30 2 * * * /home/admin/backup.sh' | crontab -u admin -
  runuser -u admin -- docker compose up -d
  until docker exec shop-app-1 app job; do sleep 0.5; done
}

set_up_postgresql() {
  pg_conftool 17 main set listen_addresses '*'
  pg_conftool 17 main set max_connections 60
  echo "host crm crm $client/32 scram-sha-256" >>/etc/postgresql/17/main/pg_hba.conf
  systemctl -q enable --now postgresql
  systemctl start postgresql@17-main
  runuser -u postgres -- psql -v ON_ERROR_STOP=1 <<'END'
alter system set work_mem = '6MB';
select pg_reload_conf();
create role crm login password 'crm-password';
create database crm owner crm;
\connect crm
set role crm;
create table customers as select 'first' as name;
END
}

set_up_nginx() {
  echo welcome >/var/www/html/index.html
  systemctl -q enable --now nginx
}

set_up_ufw() {
  # Nodes share the host's kernel, whose settings and log are not theirs.
  sed -i 's/^IPT_SYSCTL=/#&/' /etc/default/ufw
  ufw logging off
  ufw allow 22/tcp
  ufw allow 80/tcp
  ufw allow from "$client" to any port 5432 proto tcp
  ufw --force enable
}

set_up_ssh() {
  printf 'Match User uploads\n  PasswordAuthentication yes\n' >>/etc/ssh/sshd_config
  systemctl -q disable --now ssh.service
  systemctl -q enable --now ssh.socket
}

systemctl -q disable --now docker.socket docker containerd postgresql nginx cron
systemctl stop postgresql@17-main
for part; do
  cd /
  "set_up_$part"
done
rm -rf /tmp/layers
