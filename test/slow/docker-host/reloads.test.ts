import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isDeep, sampled } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { ask } from "../compose/support/requests.ts";
import { DockerHost } from "./docker-host.ts";
import { PROXIES, RARELY_CHECKED } from "./projects.ts";

/** Lines that pass each proxy's validation, and name an address on which it cannot listen. */
const UNLOADABLE = { caddy: "bind 192.0.2.1", nginx: "listen 127.0.0.1:8099;" };

describe.each(sampled(["caddy", "nginx"] as const, (name) => name === "caddy"))("behind %s", (proxy) => {
  const { file, text, reload } = PROXIES[proxy];
  const path = `/srv/edge/${file}`;
  let host: DockerHost;
  const commitEdition = (edition: string, more = "", role: object = { health: [] }): void =>
    host.commit({ edge: { files: { [file]: text(edition, more) }, role } });

  /** Runs a command that must neither lose a request nor touch a container. */
  async function unnoticed(code: number, ...words: string[]): Promise<string> {
    const before = await host.instances();
    const printed = await host.losingNothing(() => host.run(code, ...words));
    expect(await host.instances()).toBe(before);
    return printed;
  }

  beforeAll(async () => {
    host = await DockerHost.start("reloads", proxy, RARELY_CHECKED);
    const before = await host.instances();
    await host.takeOver({ edge: { stack: { reload_with: { proxy: reload }, ensure_networks: { web: {} } } } });
    expect(await host.instances()).toBe(before);
  });
  afterAll(() => host?.stop());

  it("an edit of the proxy's file is loaded without a lost request, as its plan says", async () => {
    commitEdition("second");
    expect(await host.run(0, "plan", "--base", "HEAD~1")).toContain("proxy reloaded");
    await unnoticed(0, "reconcile");
    expect(await host.edition()).toBe("second");
    // The race that this setting ends is too rare to show in so few requests.
    const migrates = "cat /proc/sys/net/ipv4/tcp_migrate_req";
    expect(await sh(host.node, `docker exec edge-proxy-1 ${migrates}; ${migrates}`)).toBe("1\n0");
    await host.run(0, "check");
  });

  it("an edit on the node counts as deployed once it is merged, so releases behind the proxy go on", async () => {
    writeFileSync(`${host.node.root}${path}`, text("kept"));
    commitEdition("kept");
    await host.run(0, "reconcile");
    expect(await host.edition()).toBe("kept");
    await sh(host.node, "sha256sum -c /var/lib/rollcall/stack-edge.shipped");

    // Only nginx must be reloaded in a release.
    if (proxy === "nginx") {
      host.commit({ wiki: { stack: { env: { VERSION: "kept" } } } });
      await host.run(0, "reconcile");
      expect(await ask(host.origin, "/wiki")).toContain("kept");
    }
    commitEdition("second");
    await host.run(0, "reconcile");
  });

  it("a wrong file is never loaded, and the result quotes the proxy", async () => {
    commitEdition("wrong", "nonsense;");
    expect(await unnoticed(1, "reconcile")).toMatch(/the validation of proxy failed.*nonsense/);
    expect(await host.edition()).toBe("second");
    expect(await sh(host.node, `cat ${path}`)).toBe(text("second").trim());
  });

  it("a file that fails the role's health check is rolled back with a reload", async () => {
    commitEdition("unhealthy", "", { health: ["curl -s 127.0.0.1/edition | grep -q second"] });
    expect(await unnoticed(1, "reconcile")).toContain("[rolled-back]");
    expect(await host.edition()).toBe("second");
  });

  it("a rollback leaves it running if it refuses a restored manual edit, and the next change reloads it", async () => {
    await sh(host.node, `echo 'nonsense {' >>${path}`);
    commitEdition("stays", "", { health: ["curl -s 127.0.0.1/edition | grep -q second"] });
    expect(await unnoticed(1, "reconcile")).toMatch(/proxy keeps running with the change.*validation of proxy failed/);
    expect(await host.edition()).toBe("stays");
    commitEdition("second");
    await unnoticed(0, "reconcile");
    expect(await host.edition()).toBe("second");
  });

  // The other proxies and cases are in releases.test.ts.
  if (proxy === "caddy")
    it("a release of an application with start_first loses no request", async () => {
      const env = { VERSION: "2", DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } };
      host.commit({ shop: { stack: { env, start_first: ["shop"] } } });
      await host.losingNothing(() => host.run(0, "reconcile"));
      expect(await ask(host.origin)).toMatch(/^version=2 site=shop/);
    });

  if (!isDeep) return;

  it("a file that passes the validation and cannot be loaded fails the change", async () => {
    await sh(host.node, "docker exec edge-proxy-1 httpd -p 127.0.0.1:8099");
    commitEdition("unloadable", UNLOADABLE[proxy]);
    expect(await unnoticed(1, "reconcile")).toMatch(/cannot assign requested address|Address already in use/);
    expect(await host.edition()).toBe("second");
  });

  it("rollback reloads the previous file", async () => {
    commitEdition("third");
    await host.run(0, "reconcile");
    await unnoticed(0, "rollback", "role:edge", "--reason", "a wrong route");
    expect(await host.edition()).toBe("second");
    commitEdition("fourth");
    await unnoticed(0, "reconcile");
  });

  it("an edit on the node is repaired with a reload", async () => {
    await sh(host.node, `text=$(sed s/fourth/manual/ ${path}); echo "$text" >${path}`);
    await unnoticed(0, "apply");
    expect([await host.edition(), await sh(host.node, `cat ${path}`)]).toEqual(["fourth", text("fourth").trim()]);
  });

  it("the next run loads a file that a killed run has written", async () => {
    const pause = "touch /tmp/paused; [ -e /tmp/go ] || sleep 60";
    const stack = { reload_with: { proxy: { ...reload, validate: pause } } };
    host.commit({ edge: { files: { [file]: text("fifth") }, stack } });
    const pidFile = `${host.repository.directory}/.git/pid`;
    const running = host.repository.start(pidFile, "reconcile");
    await sh(host.node, "until docker exec edge-proxy-1 test -e /tmp/paused; do sleep 0.2; done");
    process.kill(Number(readFileSync(pidFile, "utf8")), "SIGKILL");
    await running.ended;
    await sh(
      host.node,
      "docker exec edge-proxy-1 touch /tmp/go; kill -9 $(find /proc/[0-9]*/fd -lname /var/lib/rollcall/lock 2>/dev/null | cut -d / -f 3) $(pgrep -f '^docker exec')",
    );
    expect(await host.edition()).toBe("fourth");
    await unnoticed(0, "reconcile", "--take-over-lock", "--reason", "the test has killed its holder");
    expect(await host.edition()).toBe("fifth");
  });

  if (proxy === "caddy")
    it("a file that was replaced on the node is validated in a copy, and then restarts its container once", async () => {
      await sh(host.node, `sed -i '' ${path}`);
      host.commit({ edge: { files: { [file]: ":80 {\n\trespnd\n}\n" }, stack: { reload_with: { proxy: reload } } } });
      expect(await unnoticed(1, "reconcile")).toContain("unrecognized directive: respnd");
      expect(await host.edition()).toBe("fifth");

      commitEdition("sixth");
      await host.run(0, "reconcile");
      await host.awaitSites();
      expect(await host.edition()).toBe("sixth");

      commitEdition("seventh");
      await unnoticed(0, "reconcile");
      expect(await host.edition()).toBe("seventh");
    });

  it("a secret in a template is rotated with a reload", async () => {
    const role = { vars: { token: { secret_ref: "env:TOKEN" } } };
    const stack = { templates: [file], modes: { [file]: "0600" }, reload_with: { proxy: reload } };
    host.commit({ edge: { files: { [file]: text("{{ token }}") }, stack, role } });
    await unnoticed(0, "reconcile");
    host.secrets.TOKEN = "the-second-token";
    expect(await unnoticed(0, "reconcile")).not.toContain("-token");
    expect([await host.edition(), await sh(host.node, `stat -c %a ${path}`)]).toEqual(["the-second-token", "600"]);
  });

  it("a host without containers and networks serves again after one run", async () => {
    const stack = { ensure_networks: { web: { subnet: "172.30.7.0/24" } } };
    host.commit({ shop: { stack }, wiki: { stack }, edge: { stack, role: { requires: ["shop", "wiki"] } } });
    expect(await host.run(1, "check")).toContain("network-differs");
    await sh(host.node, "docker rm -f $(docker ps -aq); docker network prune -f");
    await host.run(0, "reconcile");
    await host.awaitSites();
    const subnet = "docker network inspect -f '{{range .IPAM.Config}}{{.Subnet}}{{end}}' web";
    expect(await sh(host.node, subnet)).toBe("172.30.7.0/24");
  });
});
