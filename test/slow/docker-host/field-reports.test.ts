// Situations that people have reported of other tools. The README lists the reports.
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { ask } from "../compose/support/requests.ts";
import { DockerHost, RELOAD_NGINX, type StackEdit } from "./docker-host.ts";
import { edgeProject, PROXIES, wikiProject } from "./projects.ts";

const { file, text, reload } = PROXIES.nginx;
const APP = `${REGISTRY}/app:1`;
const PLAIN = { restart: "unless-stopped", network_mode: "none" };

let host: DockerHost;
let releases = 1;
const address = () => sh(host.node, "docker inspect -f '{{.NetworkSettings.Networks.web.IPAddress}}' shop-shop-1");
const page = (path: string) => sh(host.node, `curl -s 127.0.0.1${path}`);

function commitRelease(stack: object = {}): string {
  const env = { VERSION: String(++releases), DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } };
  host.commit({ shop: { stack: { env, ...stack } } });
  return `version=${releases} site=shop`;
}

/** Drops what a test has committed, so that the next one starts from roles that are applied. */
function restoreWiki(): void {
  host.commit({ wiki: { files: wikiProject(), stack: { build: undefined, ensure_networks: { web: {} } } } });
}

function commitEdge(files: StackEdit["files"], stack: object = {}): void {
  const usual = { reload_with: { proxy: reload }, timeout: undefined, start_first: undefined };
  host.commit({ edge: { files: { ...edgeProject("nginx"), ...files }, stack: { ...usual, ...stack } } });
}

beforeAll(async () => {
  host = await DockerHost.start("field-reports", "nginx");
  const stack = { ensure_networks: { web: {} } };
  await host.takeOver({
    shop: { stack },
    wiki: { stack },
    edge: { stack: { ...stack, reload_with: { proxy: reload } }, role: { requires: ["shop", "wiki"] } },
  });
});
afterEach(async () => {
  await sh(host.node, "docker start wiki-wiki-1; docker exec edge-proxy-1 nginx -s reload || :");
  await host.awaitSites();
});
afterAll(() => host?.stop());

describe("releases", () => {
  it("nginx follows an application that is recreated without start_first, at another address", async () => {
    const [old, wanted] = [await address(), commitRelease()];
    await host.run(0, "reconcile");
    expect(await address()).not.toBe(old);
    expect(await ask(host.origin)).toBe(wanted);
  });

  it("a release is refused while another site's missing container keeps nginx from reloading", async () => {
    const served = await ask(host.origin);
    // Two addresses below the shop's become free, so that neither of its next containers gets the present one.
    await sh(
      host.node,
      `docker stop shop-shop-1; for name in gone1 gone2; do docker run -d --name $name --network web ${APP}; done
docker start shop-shop-1; docker rm -f gone1 gone2
${RELOAD_NGINX}
docker stop wiki-wiki-1`,
    );
    await sh(host.node, "until docker ps | grep -q '(healthy).*shop-shop-1'; do sleep 0.3; done");
    const wanted = commitRelease({ start_first: ["shop"] });
    const { stdout } = await host.repository.rollcall("reconcile");
    expect(await ask(host.origin)).toBe(served);
    expect(stdout.replace(/\s+/g, " ")).toMatch(/edge\/proxy cannot be reloaded.*host not found.*wiki/);
    await sh(host.node, "docker start wiki-wiki-1");
    await host.run(0, "rollout", "retry", "role:shop", "--reason", "the wiki is back");
    await host.run(0, "reconcile");
    expect(await ask(host.origin)).toBe(wanted);
  });

  it("start_first is refused for the proxy itself", async () => {
    commitEdge({}, { start_first: ["proxy"] });
    const said = await host.run(1, "validate").finally(() => commitEdge({}));
    expect(said).toMatch(/proxy cannot start first/);
  });
});

describe("builds", () => {
  const FROM = `FROM ${APP}\n`;

  it("a copied file reaches a service with pull_policy: always, and an account other than root can read it", async () => {
    const tool = { ...PLAIN, build: "tool", pull_policy: "always" };
    const Dockerfile = `${FROM}COPY settings /settings\nUSER 1000\n`;
    await sh(host.node, "sed -i '1i session optional pam_umask.so umask=077' /etc/pam.d/common-session*");
    for (const word of ["first", "second"]) {
      const files = { ...wikiProject({ tool }), "tool/Dockerfile": Dockerfile, "tool/settings/deep/word": word };
      host.commit({ wiki: { files, stack: { build: ["tool"] } } });
      await host.run(0, "reconcile");
      expect(await sh(host.node, "docker exec wiki-tool-1 cat /settings/deep/word")).toBe(word);
    }
  });

  it("a worker gets each new image that another service builds", async () => {
    const services = { worker: { ...PLAIN, image: "tools" }, tool: { ...PLAIN, build: "tool", image: "tools" } };
    for (const word of ["third", "fourth"]) {
      const files = { ...wikiProject(services), "tool/Dockerfile": `${FROM}RUN echo ${word} >/word\n` };
      host.commit({ wiki: { files, stack: { build: ["tool"] } } });
      await host.run(0, "reconcile");
      expect(await sh(host.node, "docker exec wiki-worker-1 cat /word")).toBe(word);
    }
  });

  it("a Dockerfile that starts from another service's build is refused, because it would get the previous one", async () => {
    const services = { tool: { ...PLAIN, build: "tool", image: "tools" }, child: { ...PLAIN, build: "child" } };
    const files = { "tool/Dockerfile": `${FROM}RUN echo fifth >/word\n`, "child/Dockerfile": "FROM tools\n" };
    host.commit({ wiki: { files: { ...wikiProject(services), ...files }, stack: { build: ["tool", "child"] } } });
    const { stdout, stderr } = await host.repository.rollcall("reconcile").finally(restoreWiki);
    expect(await sh(host.node, "docker exec wiki-child-1 cat /word || :")).toBe("");
    expect(stdout + stderr).toContain("uses tools, which tool builds");
  });
});

describe("reloads", () => {
  it("a template that the entrypoint renders at the start is not taken for reloaded", async () => {
    const render = "cp /etc/nginx/templates/site.template /tmp/site.conf; exec nginx -g 'daemon off;'";
    const volumes = [`./${file}:/etc/nginx/nginx.conf:ro`, "./templates:/etc/nginx/templates:ro"];
    const project = edgeProject("nginx", { volumes, command: ["sh", "-c", render] });
    const unused = { ...project, [file]: text("first"), "templates/site.template": "#\n" };
    commitEdge({ ...unused, [file]: text("first", "include /tmp/site.conf;") });
    const edition = await host.edition();
    expect(await host.run(1, "reconcile")).toMatch(/is not recreated.*site\.conf.*merge that first/);
    expect(await host.edition()).toBe(edition);
    commitEdge(unused);
    await host.run(0, "reconcile");
    for (const word of ["first", "second"]) {
      const template = `location = /word { return 200 ${word}; }`;
      commitEdge({ ...project, [file]: text("first", "include /tmp/site.conf;"), "templates/site.template": template });
      await host.run(0, "reconcile");
      expect(await page("/word")).toBe(word);
    }
  });

  it("a site whose file is deleted is no longer served", async () => {
    const main = { [file]: text("sites", "include /etc/nginx/sites/*;"), "conf/sites/empty": "#\n" };
    commitEdge({ ...main, "conf/sites/old": "location = /old { return 200 served; }" });
    await host.run(0, "reconcile");
    expect(await page("/old")).toBe("served");
    const before = await host.instances();
    commitEdge({ ...main, "conf/sites/old": undefined });
    await host.run(0, "reconcile");
    expect([await page("/old"), await host.instances()]).toEqual([await ask(host.origin), before]);
  });

  it("a wrong file fails the change although the commands read another one", async () => {
    const other = "user root; pid /tmp/nginx.pid; events {}";
    const commands = { validate: "nginx -t -c /etc/nginx/other", run: "nginx -s reload -c /etc/nginx/other" };
    const edition = await host.edition();
    commitEdge({ [file]: text("wrong", "nonsense;"), "conf/other": other }, { reload_with: { proxy: commands } });
    expect(await host.run(1, "reconcile")).toMatch(/has not loaded its new files.*nonsense/);
    expect(await host.edition()).toBe(edition);
  });

  it.each([
    ["finds no process", "nginx -s reload -c /etc/nginx/other", /reload of proxy failed.*\/none/],
    ["never returns", "! mkdir /hung || sleep 600", /the reload of proxy .*\b8 seconds/],
  ])("a reload that %s fails with its cause, and the sites come back", async (_what, run, cause) => {
    const edition = await host.edition();
    const other = "user root; pid /none; events {}";
    commitEdge({ [file]: text("unloaded"), "conf/other": other }, { reload_with: { proxy: { run } }, timeout: "8s" });
    expect(await host.run(1, "reconcile")).toMatch(cause);
    await host.awaitSites();
    expect(await host.edition()).toBe(edition);
  });

  it("a file outside the stack that is mounted singly reaches the proxy", async () => {
    const project = edgeProject("nginx", { volumes: ["/etc/proxy.conf:/etc/nginx/nginx.conf:ro"] });
    for (const edition of ["outside", "again"]) {
      host.commit({ edge: { above: [{ type: "file", path: "/etc/proxy.conf", content: text(edition) }] } });
      commitEdge(project);
      await host.run(0, "reconcile");
      expect(await host.edition()).toBe(edition);
    }
  });
});

describe("while another site is stopped, so that nginx refuses its files", () => {
  async function expectKeptRunning(cause: RegExp, ...words: string[]): Promise<void> {
    await sh(host.node, "docker stop wiki-wiki-1");
    const before = await host.instances();
    expect(await host.run(1, ...words)).toMatch(cause);
    expect(await host.instances()).toBe(before);
    expect(await ask(host.origin)).toContain("site=shop");
  }

  beforeEach(async () => {
    host.commit({ edge: { above: [], role: { health: ["! curl -s 127.0.0.1/edition | grep typo"] } } });
    commitEdge({ [file]: text("serving") });
    await host.run(0, "reconcile");
  });

  it.each([
    ["with", reload],
    ["without", { run: reload.run }],
  ])("the rollback of its removal does not restart the proxy, %s a validation", async (_how, proxy) => {
    commitEdge({ [file]: text("typo").replace(/.*wiki.*/, "") }, { reload_with: { proxy } });
    await expectKeptRunning(/proxy keeps running with the change.*host not found in upstream/, "reconcile");
  });

  it("an edit without a validation is rolled back, and does not restart the proxy", async () => {
    commitEdge({ [file]: text("edited") }, { reload_with: { proxy: { run: reload.run } } });
    await expectKeptRunning(/host not found in upstream.*\[rolled-back\]/, "reconcile");
    expect(await host.edition()).toBe("serving");
  });

  it("a restart of the proxy is refused", () =>
    expectKeptRunning(/is not restarted.*host not found in upstream/, "restart", "role:edge", "--reason", "a leak"));

  it("a file outside the stack does not restart the proxy", async () => {
    const above = [{ type: "file", path: "/etc/proxy.key", content: "new", restarts: ["compose:edge"] }];
    host.commit({ edge: { above } });
    await expectKeptRunning(/is not restarted.*host not found in upstream/, "reconcile");
    host.commit({ edge: { above: [] } });
  });
});

describe("a proxy that is recreated", () => {
  const INCLUDE = "include /etc/motd;";
  const withMotd = (motd: string, more = INCLUDE) => ({ "image/motd": motd, [file]: text("recreated", more) });
  const proxyInstance = () => sh(host.node, "docker inspect -f '{{.Id}} {{.State.StartedAt}}' edge-proxy-1");

  async function expectKeptRunning(cause: RegExp): Promise<void> {
    const before = await host.instances();
    expect(await host.losingNothing(() => host.run(1, "reconcile"))).toMatch(cause);
    expect(await host.instances()).toBe(before);
    expect(await sh(host.node, "docker ps -aq --filter name=trial")).toBe("");
  }

  beforeEach(async () => {
    host.commit({ edge: { role: { health: ["! curl -s 127.0.0.1/edition | grep typo"] } } });
    commitEdge({ [file]: text("serving") });
    await host.run(0, "reconcile");
  });

  it("keeps running if a new variable comes with a wrong file", async () => {
    commitEdge({ ...edgeProject("nginx", { environment: { A: "1" } }), [file]: text("wrong", "nonsense;") });
    await expectKeptRunning(/is not recreated.*nonsense.*\[rolled-back\]/);
  });

  it("takes a file that only its new image accepts, and refuses an image that rejects the same file", async () => {
    commitEdge(withMotd("# valid\n"));
    await host.run(0, "reconcile");
    expect(await host.edition()).toBe("recreated");
    commitEdge(withMotd("nonsense;\n"));
    await expectKeptRunning(/is not recreated.*nonsense.*\[rolled-back\]/);
  });

  it("takes a file that names a service of the same change, and gets both back in a rollback", async () => {
    const edge = edgeProject("nginx", { environment: { A: "2" } });
    const project = JSON.parse(edge["compose.yaml"]);
    project.services.blog = { image: APP, restart: "unless-stopped", networks: ["web"] };
    const blog = text("blog", "location /blog/ { proxy_pass http://blog:8000; }");
    commitEdge({ "compose.yaml": JSON.stringify(project), [file]: blog });
    await host.run(0, "reconcile");
    commitEdge({ [file]: text("typo") });
    expect(await host.run(1, "reconcile")).toContain("[rolled-back]");
    expect(await host.edition()).toBe("blog");
  });

  it("takes a release although its validation needs a file that its entrypoint writes", async () => {
    const entrypoint = ["sh", "-c", "touch /tmp/rendered; exec nginx -g 'daemon off;'"];
    for (const version of ["1", "2"]) {
      const more = version === "1" ? "" : "include /tmp/rendered;";
      commitEdge({ ...edgeProject("nginx", { entrypoint, environment: { version } }), [file]: text(version, more) });
      await host.run(0, "reconcile");
    }
    expect(await host.edition()).toBe("2");
  });

  it("is left running by a rollback whose files name a stopped site", async () => {
    await sh(host.node, "docker stop wiki-wiki-1");
    const before = await proxyInstance();
    const withoutWiki = text("typo").replace(/.*wiki.*/, "");
    commitEdge({ ...edgeProject("nginx", { environment: { A: "3" } }), [file]: withoutWiki });
    expect(await host.run(1, "reconcile")).toMatch(/proxy keeps running with the change.*host not found in upstream/);
    expect(await proxyInstance()).not.toBe(before);
    expect(await ask(host.origin)).toContain("site=shop");
  });
});

describe("networks", () => {
  // The last test has left the proxy's role failed.
  beforeAll(async () => {
    commitEdge({});
    await host.run(0, "reconcile");
  });

  const joining = (network: string) => ({ tool: { image: APP, restart: "unless-stopped", networks: [network] } });

  it("a network is created under its name, and not under its key", async () => {
    const files = wikiProject(joining("key"), { key: { name: "real", external: true } });
    host.commit({ wiki: { files, stack: { build: undefined, ensure_networks: { web: {}, real: {} } } } });
    await host.run(0, "reconcile");
    expect(await sh(host.node, "docker ps --filter network=real --format '{{.Names}}'")).toBe("wiki-tool-1");
  });

  it("a switch on a network that was given only a subnet leaves connections to the node alone", async () => {
    const { services, networks } = JSON.parse(wikiProject(joining("own"), { own: { external: true } })["compose.yaml"]);
    services.wiki.networks.push("own");
    const commit = (VERSION: string): void => {
      const ensure_networks = { web: {}, own: { subnet: "172.30.0.0/24" } };
      const stack = { ensure_networks, start_first: ["wiki"], env: { VERSION } };
      host.commit({ wiki: { files: { "compose.yaml": JSON.stringify({ services, networks }) }, stack } });
    };
    commit("1");
    await host.run(0, "reconcile");
    commit("2");
    const greet = "curl -fs -m 5 172.30.0.1:9000/greeting || echo lost";
    const serve = "echo hello >/tmp/greeting; exec httpd -f -p 172.30.0.1:9000 -h /tmp";
    await sh(host.node, `docker run -d --name greeter --network host ${APP} sh -c '${serve}'`);
    await sh(host.node, "until curl -fs 172.30.0.1:9000/greeting; do sleep 0.2; done");
    const answers = sh(
      host.node,
      `pid=$(docker inspect -f '{{.State.Pid}}' wiki-tool-1)
until [ -e /run/released ]; do nsenter -t $pid -n ${greet}; sleep 0.1; done 2>/dev/null | sort -u`,
    );
    await host.run(0, "reconcile");
    await sh(host.node, "touch /run/released");
    expect(await answers).toBe("hello");
    await sh(host.node, "docker rm -f greeter");
    host.commit({ wiki: { stack: { start_first: undefined } } });
  });

  it("a subnet that is taken fails with the engine's reason, and touches no container", async () => {
    const before = await host.instances();
    const subnet = await sh(host.node, "docker network inspect -f '{{range .IPAM.Config}}{{.Subnet}}{{end}}' web");
    const files = wikiProject(joining("second"), { second: { external: true } });
    host.commit({ wiki: { files, stack: { ensure_networks: { web: {}, second: { subnet } } } } });
    expect(await host.run(1, "reconcile").finally(restoreWiki)).toMatch(/second could not be created.*Pool overlaps/);
    expect(await host.instances()).toBe(before);
  });

  it("a network that another stack defines must not be ensured first, because Compose would then refuse it", async () => {
    const files = wikiProject(joining("shop_default"), { shop_default: { external: true } });
    host.commit({ wiki: { files, stack: { ensure_networks: { web: {}, shop_default: {} } } } });
    expect(await host.run(0, "validate").finally(restoreWiki)).toMatch(
      /shop_default.*Add shop to this role's requires/,
    );
  });

  it("stopped containers whose networks were pruned serve again after a repair", async () => {
    await host.run(0, "reconcile");
    await sh(host.node, "docker stop $(docker ps -q); docker network prune -f");
    await host.run(0, "apply");
    await host.awaitSites();
    await host.run(0, "check");
  });
});
