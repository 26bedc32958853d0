import { createHash } from "node:crypto";

const [HOST, WEB, DB, LB] = ["host", "web", "db", "lb"].map((role) => `host-roles/${role}.yaml`);
const NGINX = "host-roles/web/files/nginx.conf.j2";
const HAPROXY = "host-roles/lb/files/haproxy.cfg.j2";

function exporter({ setting = "", enabled }) {
  return `  - type: file
    path: /etc/systemd/system/exporter.service
    content: |
      [Service]
      ExecStart=/bin/sleep infinity
      DynamicUser=yes
      ProtectSystem=strict
      PrivateDevices=yes
      ${setting}
      [Install]
      WantedBy=multi-user.target
  - { type: systemd_unit, name: exporter.service, state: started${enabled ? ", enabled: true" : ""} }`;
}

/** A download of a file that is expected to have this content. The test's server sends "tool". */
export function download(content, url = "http://releases.test/tool") {
  const sha256 = createHash("sha256").update(`${content}\n`).digest("hex");
  return `  - { type: download, url: "${url}", sha256: "${sha256}", path: /usr/local/bin/tool, mode: "0755" }`;
}

function firewall(ports) {
  return `  - { type: package, name: nftables }
  - type: file
    path: /etc/nftables.conf
    mode: "0755"
    content: |
      flush ruleset
      table inet filter {
        chain input {
          type filter hook input priority 0; policy drop;
          iif lo accept; ct state established,related accept; tcp dport { ${ports} } accept;
        }
      }
    reloads: [nftables.service]
  - { type: systemd_unit, name: nftables.service, state: started, enabled: true }`;
}

/**
 * Changes of the example fleet that `validate` and `plan` accept. `fails` is the phase that must catch the change, and
 * `says` what the report must contain.
 */
export const EXAMPLE_CHANGES = [
  {
    name: "a typo in nginx's configuration",
    edit: (fleet) => fleet.replace(NGINX, "proxy_pass", "proxy_pas"),
    fails: "change",
    says: 'unknown directive "proxy_pas"',
  },
  {
    name: "a wrong package name",
    edit: (fleet) => fleet.append(HOST, "  - { type: package, name: log-rotate }"),
    fails: "change",
    says: "log-rotate",
  },
  {
    name: "a wrong upstream port",
    edit: (fleet) => fleet.replace(NGINX, ":8000", ":8001"),
    fails: "change",
    says: "502",
  },
  {
    name: "a file in a missing directory",
    edit: (fleet) => fleet.append(WEB, '  - { type: file, path: /etc/shop.d/extra.conf, content: "x = 1" }'),
    fails: "change",
    says: "/etc/shop.d",
  },
  {
    name: "a command that is not idempotent",
    edit: (fleet) =>
      fleet.append(
        HOST,
        `  - type: command
    id: limits
    run: echo "shop soft nofile 4096" >> /etc/security/limits.conf
    unless: grep -q "^shop hard nofile" /etc/security/limits.conf`,
      ),
    fails: "change",
    says: "unless-fails",
  },
  {
    name: "a download with a wrong checksum",
    edit: (fleet) => fleet.append(HOST, download("other")),
    fails: "change",
    says: "sha256",
  },
  {
    name: "a firewall that locks out SSH",
    edit: (fleet) => fleet.append(HOST, firewall("2222, 80, 5432, 8080")),
    fails: "change",
    says: "new connections",
  },
  {
    name: "a bad value that only production gets",
    edit: (fleet) => fleet.replace(DB, "work_mem: 8MB", "work_mem: 16 MiB"),
    fails: "change",
    says: "shop.conf",
  },
  {
    name: "a wrong backend port in the load balancer",
    edit: (fleet) => fleet.replace(HAPROXY, ":{{ web_port }} check", ":8081 check"),
    fails: "change",
    says: "503",
  },
  {
    name: "a service that is not enabled",
    edit: (fleet) => fleet.append(HOST, exporter({ enabled: false })),
    fails: "reboot",
    says: "exporter.service",
  },
  {
    name: "a service that needs a directory in /run",
    edit(fleet) {
      fleet.append(HOST, "  - { type: directory, path: /run/exporter }");
      fleet.append(HOST, exporter({ setting: "WorkingDirectory=/run/exporter", enabled: true }));
    },
    fails: "reboot",
    says: "/run/exporter",
  },
  {
    name: "database rules that omit the web nodes, which open connections hide",
    edit: (fleet) => fleet.replace(DB, "{{ web.facts.ipv4 }}/32", "{{ facts.ipv4 }}/32"),
    fails: "reboot",
    says: "8080",
  },
  {
    name: "an undo that does not undo",
    edit: (fleet) =>
      fleet.append(
        DB,
        `  - type: command
    id: connection-limit
    user: postgres
    run: psql -c 'alter role shop connection limit 50'
    unless: psql -Atc "select rolconnlimit from pg_roles where rolname = 'shop'" | grep -qx 50
    undo: psql -c 'alter role shop reset all'`,
      ),
    fails: "rollback",
    says: "connection-limit is still in effect",
  },
  {
    name: "a file above the package that creates its directory",
    edit: (fleet) =>
      fleet.replace(
        LB,
        "resources:\n",
        'resources:\n  - { type: file, path: /etc/haproxy/errors/maintenance.http, content: "HTTP/1.0 503 Later\\n" }\n',
      ),
    options: ["--from-scratch"],
    fails: "scratch",
    says: "/etc/haproxy/errors",
  },
  {
    name: "a new release behind a drain",
    edit: (fleet) => fleet.replace("host-roles/web/files/shop/shop.py", 'VERSION = "1.0"', 'VERSION = "1.1"'),
  },
  {
    name: "a firewall",
    edit: (fleet) => fleet.append(HOST, firewall("22, 80, 5432, 8080")),
  },
  {
    name: "a sandboxed service with a download and kernel settings",
    edit(fleet) {
      fleet.append(HOST, download("tool"));
      fleet.append(HOST, exporter({ enabled: true }));
      fleet.append(HOST, "  - { type: sysctl, name: net.core.somaxconn, value: 2048 }");
      fleet.append(HOST, "  - { type: sysctl, name: vm.swappiness, value: 7 }");
    },
  },
  {
    name: "a TLS secret",
    edit(fleet) {
      fleet.append("roster/fleet.yaml", 'rehearsal: { secrets: { "age:tls_pem": tls-bundle } }');
      fleet.replace(HAPROXY, "bind :80\n", "bind :80\n    bind :443 ssl crt /etc/haproxy/shop.pem\n");
      const bundle = '{ type: file, path: /etc/haproxy/shop.pem, content: { secret_ref: "age:tls_pem" } }';
      fleet.replace(LB, "socat] }\n", `socat] }\n  - ${bundle}\n`);
    },
  },
  {
    name: "a parcel",
    edit: (fleet) =>
      fleet.write(
        "parcels/orders/parcel.yaml",
        `id: orders
title: Create the table of orders
targets: ["role:db"]
verify: runuser -u postgres -- psql -Atc 'select tablename from pg_tables' shop | grep -qx orders
apply: runuser -u postgres -- psql -c 'create table orders (id int)' shop
rollback: runuser -u postgres -- psql -c 'drop table if exists orders' shop
`,
      ),
  },
];
