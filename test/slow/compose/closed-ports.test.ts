// A service that stays up and no longer listens is named by the result. If it listens on nothing, the change fails.
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { StackNode, service } from "./support/stack-node.ts";

let node: StackNode;

beforeAll(async () => {
  node = await StackNode.start("closed-ports", ["nginx", "haproxy", "apache2", "logrotate"]);
  await node.sh("systemctl -q disable --now haproxy apache2; rm /etc/nginx/sites-enabled/*; systemctl restart nginx");
});
afterAll(() => node?.stop());

function mergeSite(code: number, listens: readonly string[], keys: object = {}): Promise<string> {
  const content = listens.map((address) => `server { listen ${address}; return 200; }\n`).join("");
  const file = { type: "file", path: "/etc/nginx/conf.d/site.conf", content, restarts: ["nginx.service"] };
  node.writeRole("web", [file, { type: "systemd_unit", name: "nginx.service", state: "started" }], keys);
  return node.merge(code);
}

it("every port and socket that nginx has lost is named, and a health check fails such a change", async () => {
  const all = ["80", "81", "127.0.0.1:82", "unix:/run/site.sock"];
  expect(await mergeSite(0, all)).not.toContain("no longer listens");

  const result = await mergeSite(0, ["8080", "81"]);
  expect(result).toContain(
    "nginx.service no longer listens on /run/site.sock, 80/tcp, 127.0.0.1:82/tcp, but on 8080/tcp",
  );
  expect(await node.run(0, "audit")).not.toContain("listens on nothing");
  expect(await node.run(0, "apply")).not.toContain("no longer listens");

  const keys = { health: [{ http_ok: "http://127.0.0.1/" }], rollout: { health_timeout: "1s" } };
  await mergeSite(0, ["80"], keys);
  await mergeSite(1, ["8080"], keys);
  await node.sh("curl -fsS http://127.0.0.1/");
});

it("nginx may listen on nothing only for a reason, and the audit then fails until the role's next change", async () => {
  await mergeSite(0, ["80", "81"]);
  expect(await mergeSite(1, [], { rollout: { health_timeout: "1s" } })).toContain("listens on nothing, and had 80/tcp");
  await node.sh("curl -fsS http://127.0.0.1/");

  await node.run(0, "rollout", "start", "role:web", "--reason", "the site has closed");
  expect(await node.run(0, "reconcile")).toContain("nginx.service no longer listens on 80/tcp, 81/tcp");
  expect(await node.run(1, "audit")).toContain("nginx.service listens on nothing, and had 80/tcp, 81/tcp");

  expect(await node.run(0, "restart", "role:web")).toContain("no longer listens on 80/tcp");
  expect(await node.run(1, "audit")).toContain("listens on nothing");

  node.writeRole("web", [
    { type: "file", path: "/etc/nginx/conf.d/site.conf", content: "# None.\n", reloads: ["nginx.service"] },
    { type: "systemd_unit", name: "nginx.service", state: "started" },
  ]);
  expect(await node.merge(0)).not.toContain("no longer listens");
  expect(await node.run(0, "audit")).not.toContain("listens on nothing");
});

function mergeUnit(command: string, version: number): Promise<string> {
  const content = `[Service]\nEnvironment=VERSION=${version}\nExecStart=${command}\n`;
  node.writeRole("worker", [
    { type: "file", path: "/etc/systemd/system/worker.socket", content: "[Socket]\nListenStream=9100\n" },
    { type: "file", path: "/etc/systemd/system/worker.service", content },
    { type: "systemd_unit", name: "worker.socket", state: "started" },
    { type: "systemd_unit", name: "worker.service", state: "started" },
  ]);
  return node.merge(0);
}

it("a unit keeps an activated socket and a port that the kernel chose, and loses a fixed one on a node without ss", async () => {
  const listen = (port: number) =>
    `/usr/bin/perl -MIO::Socket::INET -e "my @s = map { IO::Socket::INET->new(Listen => 1, LocalPort => int) } (0, ${port}); sleep"`;
  await node.sh("mv /usr/bin/ss /usr/bin/no-ss");
  await mergeUnit(listen(9200), 1);
  expect(await mergeUnit(listen(9200), 2)).not.toContain("no longer listens");
  expect(await mergeUnit(listen(9201), 3)).toContain("worker.service no longer listens on 9200/tcp, but on 9201/tcp");
  await node.sh("mv /usr/bin/no-ss /usr/bin/ss");
});

function mergeStack(script: string, code = 0): Promise<string> {
  const command = ["sh", "-c", `httpd -p 2222; ${script}; exec sleep 999`];
  const app = service({ command, init: true, ports: ["8001:8000"] });
  node.writeRole("shop", [{ type: "compose", name: "shop", source: "/stacks/shop" }], {
    rollout: { health_timeout: "5s" },
  });
  return node.merge(code, { "shop/compose.yaml": { services: { app } } });
}

it("a container that keeps its second server is read from inside, and fails if its published port has no listener", async () => {
  await mergeStack("httpd -p 8000");
  expect(await node.run(0, "audit")).not.toContain("nothing listens");

  const failure = await mergeStack("httpd -p 127.0.0.1:8000", 1);
  expect(failure).toContain("compose:shop/app publishes its port 8000, on which nothing listens any more");

  await node.run(0, "rollout", "start", "role:shop", "--reason", "only for itself");
  const result = await node.run(0, "reconcile");
  expect(result).toContain("compose:shop/app no longer listens on 8000/tcp, but on 127.0.0.1:8000/tcp");
  expect(await node.run(1, "audit")).toContain("compose:shop/app publishes its port 8000, on which nothing listens");

  await node.sh("docker exec shop-app-1 sh -c 'kill $(pidof httpd); sleep 0.2; httpd -p 8000'");
  expect(await node.run(0, "audit")).not.toContain("nothing listens");
});

it.each([
  ["root", "sh", "read k -,now k - 22/tcp"],
  ["root", "env PATH=/root/busybox /root/busybox/sh", "read k -,now k - 22/tcp"],
  ["deploy", "sh", ""],
])("%s reads the ports of sshd with `%s` as %j", async (user, shell, expected) => {
  await node.sh(
    `mkdir -p /root/busybox; docker cp shop-app-1:/bin/busybox /root/busybox/; /root/busybox/busybox --install -s /root/busybox`,
  );
  const script = `${readFileSync("src/shell/listeners/list-listeners.sh", "utf8")}\nrc_list_listeners 'k - ssh.service'`;
  const command = `echo ${btoa(script)} | base64 -d | runuser -u ${user} -- ${shell}`;
  expect(await node.sh(`${command} | paste -sd ,`)).toBe(expected);
});
