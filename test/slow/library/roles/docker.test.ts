// The tests depend on their order.

import { expect, it } from "vitest";
import { AdoptedServer, loadEdited } from "../adopted-server.ts";

const server = new AdoptedServer("lib-docker", ["container"]);
server.roles = ["docker"];
const FILE = "/etc/docker/daemon.json";
const withSettings = (more: object) => ({ docker_settings: { ...(server.vars.docker_settings as object), ...more } });
const serves = async () => expect((await server.fleet.startTraffic().stop()).down).toEqual([]);

it("packages that would replace the engine are refused", async () => {
  await server.followsRefusal("would replace the installed docker.io", { docker_packages: ["docker-ce"] });
  delete server.vars.docker_packages;
});

it("options on dockerd's command line are kept, with the containers that run", async () => {
  const state = "docker info -f '{{.LoggingDriver}} {{.Debug}}'; docker inspect -f '{{.State.StartedAt}}' wiki";
  await server.sh(`cp -a ${FILE} /etc/default/docker /root
echo 'DOCKER_OPTS="--log-driver=json-file --live-restore -D"' >>/etc/default/docker; systemctl restart docker; docker start wiki`);
  const before = await server.sh(state);
  await server.followsRefusal("would be lost", { docker_settings: { debug: false } });
  await server.followsRefusal('live-restore: "{{ none }}", debug: "{{ none }}" }');
  await server.applies();
  expect(await server.sh(state)).toBe(before);
  await server.forget("/usr/local/bin/docker-settings /etc/systemd/system/docker.service.d");
  await server.sh(`docker stop wiki; cp -a /root/daemon.json ${FILE}; cp -a /root/docker /etc/default
systemctl daemon-reload; systemctl reset-failed docker; systemctl restart docker; docker start wiki`);
});

it("a password in daemon.json is not printed, and a log tag is carried over as text", async () => {
  await server.sh(`sed -i '1a "proxies": { "http-proxy": "http://me:hunter2@localhost" },' ${FILE}`);
  const { text } = await server.apply();
  await server.sh(`sed -i '/proxies/d; s/"max-size"/"tag": "{{.Name}}, {{.ID}}", &/' ${FILE}`);
  expect(text, text).toContain('"proxies": COPY-FROM-THE-NODE');
  expect(text).not.toContain("hunter2");
  await server.followsRefusal("would be lost");
});

it("a first apply that is rolled back brings back a container without a restart policy", async () => {
  const { text } = await server.apply(withSettings({ "metrics-addr": "none-such" }));
  expect(text, text).toContain("rolled-back");
  await serves();
});

it("a swarm is refused until live restore is off and every container can come back", async () => {
  await server.sh("docker swarm init --advertise-addr 127.0.0.1 --listen-addr 127.0.0.1");
  await server.followsRefusal("A swarm cannot", withSettings({ "metrics-addr": undefined }));
  await server.followsRefusal("unless-stopped wiki");
  await server.applies();
  await serves();
  await server.sh("docker swarm leave --force");
  await server.applies(withSettings({ "live-restore": undefined }));
  expect(JSON.parse(await server.sh(`cat ${FILE}`))["log-opts"].tag).toBe("{{.Name}}, {{.ID}}");
});

it("a container whose log has no limit is named until it is recreated", async () => {
  const { docker_settings } = server.vars;
  await server.applies(withSettings({ "log-driver": "local", "log-opts": { "max-size": "5m" } }));
  await server.sh("docker run -d --name early --log-driver json-file app:1.0");
  expect((await server.apply()).text.replace(/\s+/g, " ")).toMatch(/no limit until they are recreated, .*: early/);
  await server.sh("docker rm -f early");
  expect(await server.applies({ docker_settings })).not.toContain("no limit");
});

it.each([
  [{ "data-root": undefined }, "containers and volumes are in /data/docker"],
  [{ "storage-driver": "vfs" }, "would hide all containers"],
  [{ features: { "containerd-snapshotter": true } }, "Another image store"],
  [{ "userns-remap": "default" }, "Another userns-remap"],
  [{ hosts: ["unix:///run/other.sock"] }, '{ hosts: "{{ none }}" }'],
])("the later change %o is refused", (settings, message) => server.followsRefusal(message, withSettings(settings)));

it("an engine that has loaded other settings is repaired without restarting containers", async () => {
  await server.applies(withSettings({ hosts: undefined, labels: ["site=a"] }));
  const query = "docker info -f '{{.Labels}} {{.LiveRestoreEnabled}}'; docker inspect -f '{{.State.StartedAt}}' wiki";
  const reload = (edit: string, word: string) =>
    loadEdited(FILE, edit, `systemctl reload docker; until (${query}) | grep ${word}; do sleep 0.2; done`);
  await server.repairs(reload("s/site=a/site=b/", "site=b"), "not started with the present daemon.json", query);
  await server.repairs(reload("s/true/false/", "false"), "live-restore false, not true", query);
});

it("settings that Docker ignores while containers run are rolled back with the cause, and apply without them", async () => {
  const network = {
    bip: "172.30.0.1/24",
    "fixed-cidr": "172.30.0.0/25",
    icc: true,
    ip: "0.0.0.0",
    "ip-masq": false,
    ipv6: false,
    mtu: 1400,
  };
  for (const settings of [{ bridge: "none-such" }, { ...network, bridge: undefined }]) {
    const { text } = await server.apply(withSettings(settings));
    expect(text, text).toMatch(/rolled-back.*only in a restart without running containers/);
    await serves();
  }
  await server.sh("docker stop wiki");
  await server.applies();
  expect(await server.sh("ip -br -4 address show docker0")).toContain(network.bip);
});

it("userns-remap applies without containers, and its directory is not taken for another data-root", async () => {
  await server.sh("docker rm wiki");
  await server.applies(withSettings({ "userns-remap": "default" }));
  expect(await server.sh("docker volume create -d local new >/dev/null; ls /data/docker/*.*/volumes")).toContain("new");
  expect(await server.rollcall("check")).toMatchObject({ code: 0 });
});
