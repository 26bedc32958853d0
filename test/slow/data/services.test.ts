// A service with two data directories and a socket, and others that need it.
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { useCheapKey } from "./support/cheap-key.ts";
import { backupRole, DataFleet, PASSWORD, SCRIPT } from "./support/data-fleet.ts";

const SITE = `role: site
description: A site.
resources:
  - { type: directory, path: /srv/site, data: { written_by: [site.service] } }
  - { type: directory, path: /srv/index, data: { written_by: [site.service] } }
  - { type: systemd_unit, name: site.service, state: started }
`;
const BARE = {
  "host-roles/bare.yaml":
    "role: bare\ndescription: No data.\nresources: [{ type: compose, name: bare, source: bare }]\n",
};
const SETUP = `mkdir -p /srv/site /srv/index /mnt/photos; ln -s /mnt/photos /srv/site/photos; ln -s /srv/index /srv/site/index
echo one | tee /srv/site/state >/srv/index/state
echo 'cat /srv/site/state /srv/index/state | xargs >>/var/log/starts; exec sleep infinity' >/usr/local/bin/site
printf '[Service]\\nExecStart=/bin/sh /usr/local/bin/site\\n' >/etc/systemd/system/site.service
printf '[Unit]\\nRequires=site.service\\n[Service]\\nExecStart=/bin/sleep infinity\\n' >/etc/systemd/system/front.service
printf '[Unit]\\nRequisite=site.service\\n[Service]\\nExecStart=/bin/sleep infinity\\n' >/etc/systemd/system/side.service
printf '[Unit]\\nRequires=site.socket\\n[Service]\\nExecStart=/bin/sleep infinity\\n' >/etc/systemd/system/client.service
printf '[Socket]\\nListenStream=/run/site\\n' >/etc/systemd/system/site.socket
echo one >/mnt/main.db; ln -s /mnt/main.db /srv/site/main.db
systemctl daemon-reload; systemctl start site.socket; systemctl start front; systemctl start side client`;

let data: DataFleet;
let node: FleetNode;

beforeAll(async () => {
  data = await DataFleet.start("data-services", 1);
  [node] = data.nodes;
  await sh(node, SETUP);
  const backup = backupRole("repository: /mnt/usb/restic");
  data.commit({ "host-roles/site.yaml": SITE, "host-roles/backup.yaml": backup }, { n1: ["backup", "site"] });
  await data.run(0, "reconcile");
  await useCheapKey(node, "/mnt/usb/restic/n1", PASSWORD);
  await data.run(0, "backup", "role:site");
});
afterAll(() => data?.stop());

it("the board names what is only linked from the data", async () => {
  const board = await data.run(0, "board");
  expect(board).toContain("not backed up: /mnt/main.db, /mnt/photos");
  expect(board).not.toMatch(/not backed up: \S*(, )?\/srv\/index/);
});

it("the service starts only once both directories are restored, and what requires it runs again", async () => {
  await sh(node, "echo two | tee /srv/site/state >/srv/index/state; : >/var/log/starts");
  await data.run(0, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
  expect(await sh(node, "cat /var/log/starts; systemctl is-active site front side site.socket client | xargs")).toBe(
    "one one\nactive active active active active",
  );
});

it("if the second directory is refused, the first is not restored either", async () => {
  await sh(node, "echo two | tee /srv/site/state >/srv/index/state; : >/var/log/starts");
  await sh(node, "systemd-run -qu reader sh -c 'exec sleep 600 >>/srv/index/state'");
  const printed = await data.run(1, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
  expect(printed).toContain("nothing was changed");
  expect(await sh(node, "systemctl stop reader; cat /var/log/starts; systemctl is-active site")).toBe(
    "two two\nactive",
  );
  await data.run(0, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
});

it("if a restore fails between the two directories, that cannot be canceled, and the next run finishes it", async () => {
  await sh(
    node,
    `echo two | tee /srv/site/state >/srv/index/state; : >/var/log/starts
printf '#!/bin/sh\\ncase "$*" in */old/srv/index*) exit 1 ;; esac\\nexec /usr/bin/mv "$@"' >/usr/local/sbin/mv
chmod +x /usr/local/sbin/mv`,
  );
  await data.run(1, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
  expect(await sh(node, "rm /usr/local/sbin/mv; cat /srv/site/state /srv/index/state")).toBe("one\ntwo");
  expect((await node.exec(`${SCRIPT} accept directory:/srv/index`)).stderr).toContain("half a restore");
  await data.run(0, "apply", "n1");
  expect(await sh(node, "cat /var/log/starts; systemctl is-active site")).toBe("one one\nactive");
});

it("a run that has missed the end of a restore does not hold the service", async () => {
  await sh(node, `${SCRIPT} hold directory:/srv/site`);
  expect(await sh(node, "systemctl restart site; systemctl is-active site")).toBe("active");
});

it("a hand-over that cannot save one directory leaves the service running, and the next one stops it", async () => {
  const handOver = `${SCRIPT} hand-over '' directory:/srv/site directory:/srv/index`;
  const state = "systemctl start site; systemctl is-active site front | xargs";
  await sh(node, "mv /srv/index/state /tmp");
  expect((await node.exec(handOver)).stderr).toContain("nothing was changed");
  expect(await sh(node, "systemctl is-active site front | xargs")).toBe("active active");
  // A file that the service removes when it stops is not lost.
  await sh(
    node,
    `mv /tmp/state /srv/index; mkdir /run/systemd/system/site.service.d /srv/site/locks
mount -t tmpfs locks /srv/site/locks; touch /srv/site/locks/a; ${SCRIPT} save directory:/srv/site
printf '[Service]\\nExecStopPost=/bin/rm /srv/site/locks/a\\n' >/run/systemd/system/site.service.d/stop.conf; systemctl daemon-reload
${handOver}
rm -r /run/systemd/system/site.service.d; systemctl daemon-reload; umount /srv/site/locks`,
  );
  expect(await sh(node, state)).toBe("inactive inactive");
  // An attempt that was killed before it started its shared units again leaves this.
  await sh(node, "echo 'unit cron-like.service shared.service' >/var/lib/rollcall/data/directory:%srv%site/stopped");
  await sh(node, `printf '[Service]\\nExecStart=/bin/sleep 600\\n' >/run/systemd/system/cron-like.service`);
  await sh(node, handOver.replace("''", "shared.service"));
  expect(await sh(node, "systemctl is-active cron-like")).toBe("active");
  // No role declares the socket, which the hand-over has stopped.
  await sh(node, "systemctl start site.socket");
  await data.run(0, "restore", "role:site", "n1", "--as-is", "--reason", "r");
});

it("a refused restore does not let data of unknown origin become the newest backup", async () => {
  await sh(node, "rm /var/lib/rollcall/data/*site/id; systemd-run -qu other sh -c 'exec sleep 600 >>/srv/site/state'");
  await data.run(1, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
  expect((await node.exec(`${SCRIPT} save directory:/srv/site`)).stderr).toContain("from another machine");
  await sh(node, "systemctl stop other");
  await data.run(0, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
});

it("a disk inside the data that is no longer mounted fails the backup", async () => {
  await sh(
    node,
    `mkdir /srv/site/wal; mount -t tmpfs wal /srv/site/wal; echo a >/srv/site/wal/a; ${SCRIPT} save directory:/srv/site`,
  );
  await sh(node, "umount /srv/site/wal; echo fresh >/srv/site/wal/b");
  expect(await data.run(1, "backup", "role:site")).toContain("/srv/site/wal is missing or has become empty");
  await data.run(0, "restore", "role:site", "n1", "--as-is", "--reason", "r");
});

it("a restore leaves another role's data inside the directory alone", async () => {
  const inner =
    "role: inner\ndescription: Data.\nresources: [{ type: directory, path: /srv/site/db, data: { written_by: [] } }]\n";
  data.commit({ "host-roles/inner.yaml": inner }, { n1: ["backup", "site", "inner"] });
  await data.run(0, "reconcile");
  await sh(
    node,
    `echo old >/srv/site/db/orders; ${SCRIPT} save directory:/srv/site directory:/srv/index; echo new >/srv/site/db/orders`,
  );
  await data.run(0, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
  expect(await sh(node, "cat /srv/site/db/orders")).toBe("new");
});

it("and also once it is no longer declared, because the snapshot has left it out", async () => {
  data.commit({}, { n1: ["backup", "site"] });
  await data.run(0, "reconcile");
  await sh(node, "rm -rf /var/lib/rollcall/data/*site%db");
  await data.run(0, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
  expect(await sh(node, "cat /srv/site/db/orders")).toBe("new");
});

it("a restore leaves alone what another role declares in the directory", async () => {
  const declare = async (version: string, more: object[]) => {
    const resources = [
      { type: "file", path: "/srv/site/users", content: version },
      { type: "link", path: "/srv/site/theme", target: `/usr/share/${version}` },
      ...more,
    ];
    const role = JSON.stringify({ role: "access", description: "Access.", resources });
    data.commit({ "host-roles/access.yaml": role }, { n1: ["backup", "site", "access"] });
    await data.run(0, "reconcile");
  };
  await declare("doc", [{ type: "file", path: "/srv/site/revoked", content: "key" }]);
  await data.run(0, "backup", "role:site");
  await declare("man", [
    { type: "file", path: "/srv/site/revoked", state: "absent" },
    { type: "file", path: "/srv/site/groups", content: "staff" },
    { type: "directory", path: "/srv/site/spool" },
  ]);
  await data.runPrinted(0, await data.run(2, "restore", "role:site", "n1", "--reason", "r"), /--snapshot latest/);
  expect(await sh(node, "cd /srv/site; cat users groups; readlink theme; ls -d spool revoked 2>/dev/null || :")).toBe(
    "manstaff/usr/share/man\nspool",
  );
  data.commit({}, { n1: ["backup", "site"] });
  await data.run(0, "reconcile");
});

it("what another role declares in a directory does not hide that its data is gone", async () => {
  const resources = [
    { type: "file", path: "/srv/site/index/settings", content: "fast" },
    { type: "file", path: "/srv/index/seed", content: "none", create_only: true },
    { type: "link", path: "/srv/index/words", target: "/usr/share" },
  ];
  const role = JSON.stringify({ role: "access", description: "Access.", resources });
  data.commit({ "host-roles/access.yaml": role }, { n1: ["backup", "site", "access"] });
  await data.run(0, "reconcile");
  await data.run(0, "backup", "role:site");
  await sh(node, "mv /srv/index/state /run/state");
  expect(await data.run(1, "backup", "role:site")).toContain("/srv/index is missing or has become empty");
  await sh(node, "echo written >>/srv/index/seed");
  await data.run(0, "backup", "role:site");
  await sh(node, "mv /run/state /srv/index/state; rm /srv/index/seed");
  data.commit({}, { n1: ["backup", "site"] });
  await data.run(0, "reconcile");
});

it("only the timer removes expired snapshots, and it frees their space", async () => {
  const [state, index] = ["/var/lib/rollcall/backup", "directory:/srv/index"];
  const kilobytes = async () => Number(await sh(node, "du -sk /mnt/usb/restic | cut -f 1"));
  await sh(node, `head -c 20M /dev/urandom >/srv/index/large; ${SCRIPT} save ${index}; rm /srv/index/large`);
  await sh(
    node,
    `cp ${state}/settings /run; sed -i 's/^retention .*/retention 0/; s/^keep .*/keep 1/' ${state}/settings`,
  );
  await sh(node, `touch -d '8 days ago' ${state}/pruned; ${SCRIPT} save ${index}; ${SCRIPT} save ${index}`);
  expect(await kilobytes()).toBeGreaterThan(20_000);
  expect(await data.night(node)).toBe("success");
  expect(await kilobytes()).toBeLessThan(5_000);
  await sh(node, `cp /run/settings ${state}; ${SCRIPT} restic check --read-data`);
  const newest = `${SCRIPT} restic dump --tag complete,data=${index} latest /srv/index/state`;
  expect(await sh(node, newest)).toBe(await sh(node, "cat /srv/index/state"));
});

it("a backup that saves nothing fails", async () => {
  await data.fleet.registry.pushApp("1.0");
  const stack = `services: { app: { image: "${REGISTRY}/app:1.0", command: [sleep, "600"], volumes: ["/etc/photos:/data"] } }\n`;
  data.commit({ ...BARE, "host-roles/bare/files/bare/compose.yaml": stack }, { n1: ["backup", "site", "bare"] });
  await data.run(0, "reconcile");
  expect(await data.run(1, "backup", "role:bare")).toContain("no snapshot, because data does not include /etc/photos");
});

it("an empty volume without a name fails no night, unless a service under holds_data needs it", async () => {
  const stack = `services: { app: { image: "${REGISTRY}/app:1.0", command: [sleep, "600"], volumes: ["/cache"] } }\n`;
  const commit = async (keys: string) => {
    const role = BARE["host-roles/bare.yaml"].replace("source: bare", `source: bare, ${keys}`);
    data.commit({ "host-roles/bare.yaml": role, "host-roles/bare/files/bare/compose.yaml": stack });
    await data.run(0, "reconcile");
  };
  await commit('data: { "app:/cache": include }, holds_data: [app]');
  expect((await node.exec(`${SCRIPT} save compose:bare`)).stderr).toContain("there is no file in app:/cache");
  await commit("");
  expect(await data.night(node)).toBe("success");
});

describe("a stack inside a data directory", () => {
  const app = { image: `${REGISTRY}/app:1.0`, command: ["sleep", "600"], stop_grace_period: "1s" };
  const read = ["./content:/content:ro", "/srv/site/state:/state:ro", "books:/books:ro"];
  const services = {
    app: { ...app, volumes: ["up:/up", ...read, "sockets:/var/run/app"] },
    db: { ...app, volumes: ["db:/wrong"] },
    proxy: { ...app, volumes: ["./conf.d:/conf.d"] },
  };
  const commit = (keys: string) =>
    data.commit(
      {
        "host-roles/blog.yaml": `role: blog\ndescription: A blog.\nresources: [{ type: compose, name: blog, source: blog, path: /srv/site/blog, ${keys} }]\n`,
        "host-roles/blog/files/blog/conf.d/site.conf": "shipped\n",
        "host-roles/blog/files/blog/compose.yaml": JSON.stringify({
          services,
          volumes: { up: {}, db: {}, books: {}, sockets: {} },
        }),
      },
      { n1: ["backup", "site", "bare", "blog"] },
    );
  const listing = (name: string) => sh(node, `${SCRIPT} restic ls latest --tag complete,data=${name}`);

  it("leaves what it only reads to that directory's backup, and names the volumes that have none", async () => {
    await sh(node, "mkdir -p /srv/site/blog/content; echo a >/srv/site/blog/content/post");
    commit("");
    await data.run(0, "reconcile");
    await sh(
      node,
      "cd /var/lib/docker/volumes; echo a | tee blog_up/_data/photo blog_sockets/_data/lock >blog_books/_data/book",
    );
    await sh(node, `${SCRIPT} save directory:/srv/site compose:blog`);
    expect((await listing("directory:/srv/site")).match(/blog\/.*/g)).toEqual(["blog/content", "blog/content/post"]);
    expect(await listing("compose:blog")).not.toContain("lock");
    await data.run(0, "backup", "role:blog");
    const board = await data.run(0, "board");
    expect(board).toContain("not backed up: blog_books; no file in db:/wrong");
    expect(board).not.toContain("conf.d");
  });

  it("keeps running in a restore of that directory, and sees the restored files", async () => {
    const started = "docker inspect -f '{{.State.StartedAt}}' blog-app-1";
    const before = await sh(node, `${started}; cat /srv/site/state`);
    await sh(node, "cd /srv/site; echo a longer text | tee state blog/content/post >blog/content/later");
    await data.run(0, "restore", "role:site", "n1", "--snapshot", "latest", "--reason", "r");
    expect(await sh(node, `${started}; docker exec blog-app-1 sh -c 'cat /state /content/*'`)).toBe(`${before}\na`);
  });

  it("can include a volume that it only reads, and fails the audit for a database without a file", async () => {
    commit("data: { books: include }, holds_data: [db]");
    await data.run(0, "reconcile");
    await data.run(0, "backup", "role:blog");
    expect(await listing("compose:blog")).toContain("_data/book");
    expect(await data.run(1, "audit")).toContain("its backup has no file of db");
  });
});

it("a new setting creates no repository where the present one is missing", async () => {
  await sh(node, "mv /mnt/usb /mnt/unplugged");
  data.commit({ "host-roles/backup.yaml": backupRole("repository: /mnt/usb/restic, retention: 7d") });
  expect(await data.run(1, "reconcile")).toContain("is missing or cannot be reached");
  expect(await sh(node, "ls /mnt")).toBe("main.db\nphotos\nunplugged");
});
