import { expect, it } from "vitest";
import { readDraft } from "../../../../src/desired/draft.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { expandRoles } from "../../../../src/desired/expansion/expand-roles.ts";
import { expandedOn } from "../../../../src/desired/expansion/expanded-role.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { machineQueries } from "../../../../src/features/machine-import/machine/machine-queries.ts";
import { findMentionedPaths } from "../../../../src/features/machine-import/machine/named-paths.ts";
import { proposedRole, roleWrites } from "../../../../src/features/machine-import/machine/proposed-role.ts";
import type { NodeFacts, UnitFact } from "../../../../src/model/node/node-facts.ts";
import { UNKNOWN_UNIT } from "../../../../src/model/node/node-facts.ts";
import { parseSurvey } from "../../../../src/shell/queries/survey.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";

const SURVEY = `host web-01
os ID=debian
os VERSION_ID="12"
unit /etc/systemd/system/shop.service
package installed optional caddy
package installed optional libcaddy1
package installed important apt
package installed optional linux-image-amd64
package deinstall optional gone
needs libcaddy1 (>= 1.0), debconf (>= 0.5) | debconf-2.0
conffile /etc/caddy/Caddyfile
`;

function facts(texts: Readonly<Record<string, string>>, units: readonly Partial<UnitFact>[] = []): NodeFacts {
  const found = { type: "file", mode: "0775", owner: "root", group: "caddy", size: 1, sha256: null } as const;
  const known = {
    texts: new Map(Object.entries(texts).map(([path, text]) => [path, new TextEncoder().encode(text)])),
    paths: new Map(Object.keys(texts).map((path) => [path, { found: { ...found, target: null, empty: null } }])),
    units: new Map(units.map((unit) => [unit.id, { ...UNKNOWN_UNIT, reachable: true, loadState: "loaded", ...unit }])),
    identity: { has: new Set(["dpkg"]) },
  };
  // The code under test reads no other facts.
  return known as unknown as NodeFacts;
}

it("a machine survey lists manually chosen packages, without dependencies or base packages", () => {
  const { packages, release, hostname } = parseSurvey(SURVEY);
  expect({ packages, release, hostname }).toEqual({
    packages: ["caddy"],
    release: { id: "debian", version: "12" },
    hostname: "web-01",
  });
});

it("a role proposed from a machine skips secret files, and restarts a service when its config changes", () => {
  const machine = facts(
    { "/etc/caddy/Caddyfile": "respond hi\n", "/etc/caddy/key.pem": "-----BEGIN PRIVATE KEY-----\n" },
    [
      { id: "caddy.service", activeState: "active", unitFileState: "enabled" },
      { id: "idle.service", activeState: "inactive", unitFileState: "disabled" },
    ],
  );
  const { resources, missed } = proposedRole(parseSurvey(SURVEY), machine);
  expect(missed).toMatchObject([{ what: "/etc/caddy/key.pem", reason: "secret" }]);
  const writes = roleWrites("web-01", "web-01", resources);
  const files = overlayWrites(textFiles({ "roster/fleet.yaml": FLEET }), writes);
  expect(files.paths.join()).not.toContain("key.pem");
  const { diagnostics } = loadDesired(files);
  expect(diagnostics).toEqual([]);
  const draft = readDraft(
    overlayWrites(files, [{ path: "roster/nodes/a.yaml", text: "{ name: a, class: b, address: c, roles: [web-01] }" }]),
  );
  const role = expandedOn(expandRoles(draft).roles.get("web-01"), "a")?.value;
  expect(role).toMatchObject({ mode: "observe" });
  expect(role?.resources.map(({ declared }) => declared.spec)).toMatchObject([
    { id: "package:caddy" },
    { id: "file:/etc/caddy/Caddyfile", mode: "0775", owner: "root", group: "caddy" },
    { name: "caddy.service", state: "started", enabled: true, restart_on: ["file:/etc/caddy/Caddyfile"] },
  ]);
});

it("a role proposed from a machine marks the directories that its services write", () => {
  const writers = [{ unit: "mariadb.service", path: "/var/lib/mysql" }];
  const { resources } = proposedRole(parseSurvey(SURVEY), facts({}), undefined, writers);
  const writes = roleWrites("web-01", "web-01", resources);
  expect(loadDesired(overlayWrites(textFiles({ "roster/fleet.yaml": FLEET }), writes)).diagnostics).toEqual([]);
  expect(writes[0].text).toContain("preserve: [mode, owner, group]\n    data: { written_by: [mariadb.service] }");
});

it("a role proposed from a machine includes the home directory of a service's account", () => {
  const path = "/etc/systemd/system/shop.service";
  const accounts = { "/etc/passwd": "shop:x:99:99::/var/lib/shop:/usr/sbin/nologin\n", "/etc/group": "shop:x:99:\n" };
  const known = facts({ [path]: "User=shop\n", ...accounts });
  const queries = machineQueries(parseSurvey(SURVEY), known);
  expect(queries.paths.map((one) => one.path)).toContain("/var/lib/shop");
  const home = {
    found: {
      type: "directory",
      mode: "0750",
      owner: "shop",
      group: "shop",
      size: 0,
      sha256: null,
      target: null,
      empty: null,
    },
  } as const;
  const machine = { ...known, paths: new Map([...known.paths, ["/var/lib/shop", home]]) };
  expect(proposedRole(parseSurvey(SURVEY), machine).resources).toContainEqual({
    id: "directory:/var/lib/shop",
    keys: expect.arrayContaining([
      ["mode", "0750"],
      ["owner", "shop"],
      ["group", "shop"],
    ]),
    bytes: null,
  });
});

it("a role proposed from a machine includes a service's unpackaged program as a restart trigger", () => {
  const unit = `[Service]
ExecStart=/usr/local/bin/shopd --config=/etc/shop.yaml /usr/bin/env x/opt/none
ExecStop=/opt/shop/bin/../stop //etc/passwd /opt/../home/shop/.ssh/id_ed25519 /opt/./../../../etc/passwd
`;
  const path = "/etc/systemd/system/shop.service";
  const named = findMentionedPaths(facts({ [path]: unit }));
  expect(named).toEqual(["/etc/shop.yaml", "/opt/shop/stop", "/usr/local/bin/shopd"]);
  const service = { id: "shop.service", activeState: "active", unitFileState: "enabled", fragmentPath: path };
  const machine = facts({ [path]: unit, "/usr/local/bin/shopd": "#!/bin/sh\n", "/usr/local/bin/other": "" }, [service]);
  const { resources } = proposedRole(parseSurvey(SURVEY), machine);
  expect(resources.at(-1)).toMatchObject({ id: "systemd_unit:shop.service" });
  expect(resources.at(-1)?.keys).toContainEqual(["restart_on", ["file:/usr/local/bin/shopd"]]);
});

it("a role proposed from a machine includes the files that a service's scripts refer to", () => {
  const path = "/etc/systemd/system/shop.service";
  const texts = {
    [path]: "[Service]\nExecStart=/opt/shop/run.sh\n",
    "/opt/shop/run.sh": '#!/bin/sh\n# not /etc/old.conf\n. /opt/shop/common.sh\nexec sleep inf <"/etc/x.conf"\n',
    "/opt/shop/common.sh": "#!/bin/sh\nLIMITS=/etc/limits.d/shop\n",
    "/etc/x.conf": "/etc/z.conf\n",
  };
  const service = { id: "shop.service", activeState: "active", unitFileState: "enabled", fragmentPath: path };
  const machine = facts({ ...texts, "/etc/limits.d/shop": "9\n", "/etc/other.conf": "1\n" }, [service]);
  const queries = machineQueries(parseSurvey(SURVEY), machine);
  expect(queries.texts).toEqual(expect.arrayContaining(["/etc/x.conf", "/etc/limits.d/shop"]));
  expect(queries.texts.join()).not.toMatch(/old\.conf|z\.conf/);
  const { resources } = proposedRole(parseSurvey(SURVEY), machine);
  const restartOn = resources.at(-1)?.keys.find(([key]) => key === "restart_on")?.[1];
  const own = ["/opt/shop/run.sh", "/opt/shop/common.sh", "/etc/x.conf", "/etc/limits.d/shop"];
  expect(restartOn).toEqual(own.map((file) => `file:${file}`));
});

it("the machine's role leaves out the files of Compose projects, and files that repeat their secrets", () => {
  const texts = {
    "/opt/shop/start.sh": "true",
    "/opt/compose.yaml": "",
    "/opt/tool": "",
    "/etc/shop.conf": "opensesame",
  };
  const projects = { paths: ["/opt/shop", "/opt", "/opt/compose.yaml"], secrets: ["opensesame"] };
  const { resources, missed } = proposedRole(parseSurvey(""), facts(texts), projects);
  expect(resources.map(({ id }) => id)).toEqual(["file:/opt/tool"]);
  expect(missed).toEqual([{ what: "/etc/shop.conf", reason: "secret", detail: "of a Compose project" }]);
});

it("a proposed role validates and reloads a web server, and advises a health check", () => {
  const machine = facts({ "/etc/nginx/nginx.conf": "events {}\n" }, [{ id: "nginx.service", activeState: "active" }]);
  const { resources } = proposedRole(parseSurvey(SURVEY), machine);
  expect(resources.at(-1)?.keys.slice(-2)).toEqual([
    ["validate", "nginx -t"],
    ["reload_on", ["file:/etc/nginx/nginx.conf"]],
  ]);
  const writes = roleWrites("web", "web", resources);
  expect(writes[0].text).toContain("# health: [");
  expect(loadDesired(overlayWrites(textFiles({ "roster/fleet.yaml": FLEET }), writes)).diagnostics).toEqual([]);
});

it("the service of an imported package stays off if it was turned off", () => {
  const machine = facts({}, [{ id: "caddy.service", activeState: "inactive", unitFileState: "disabled" }]);
  expect(Object.fromEntries(proposedRole(parseSurvey(SURVEY), machine).resources.at(-1).keys)).toMatchObject({
    name: "caddy.service",
    state: "stopped",
    enabled: false,
  });
});
