import { expect, it } from "vitest";
import { DRAIN, installedSite, type ServedSite } from "../../../support/engine/served-site.ts";

const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBozCCAUigAwIBAgIUYzDk8JytWOWaknIpz9FrsZXdZ8QwCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEc2hvcDAeFw0yNzAxMDkwMTMwMDVaFw0yNzA0MDkwMTMwMDVa
MA8xDTALBgNVBAMMBHNob3AwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAR9x8qi
r/JsFElgVv1S+xLP3tC1wJELoCVtgn/qtSkOFtGuAVKNnHBQ0Fkf5Wv0BrismUos
PCyyeFklMi4sa3/Zo4GBMH8wHQYDVR0OBBYEFFZuoQRBi3E6uqQ9iMlnWHE8yJpQ
MB8GA1UdIwQYMBaAFFZuoQRBi3E6uqQ9iMlnWHE8yJpQMA8GA1UdEwEB/wQFMAMB
Af8wLAYDVR0RBCUwI4IQc2hvcC5leGFtcGxlLm9yZ4IPd3d3LmV4YW1wbGUub3Jn
MAoGCCqGSM49BAMCA0kAMEYCIQDMs4bo5Zcqkf857ZsTljTnyu4QUU08/x4+3rAw
kqy7agIhAJuqa+dz7+eEFOcDTdAcn+odPNRWTN1RqPBbESr73i+J
-----END CERTIFICATE-----
`;

const NOTE = { settings: { note: "new" } };
const file = (path: string, content: string, more: object = {}) => ({ type: "file", path, content, ...more });

async function planOf(site: ServedSite, changes: Parameters<ServedSite["change"]>[0]): Promise<string> {
  site.desk.paint = { ...site.desk.paint, isBrief: true };
  site.desk.earlier = site.desk.files;
  site.change(changes);
  return (await site.desk.plan({ diff: true })).text.replace(/\s+/g, " ");
}

it("the plan names the roles whose checks guard a change, or says that none does", async () => {
  expect(await planOf(await installedSite(), { db: NOTE })).toContain(
    "Checked by the health checks of roles lb, web after each wave.",
  );

  const unchecked = await installedSite({ web: { health: [] }, lb: { health: [] } });
  expect(await planOf(unchecked, { db: NOTE })).toContain("No health check guards it.");
});

it("the checks of a node that does not answer are not promised", async () => {
  const site = await installedSite();
  site.desk.faults = [{ node: "lb", fault: "unreachable" }];
  await site.desk.audit();
  expect(await planOf(site, { db: NOTE })).toContain("Checked by the health checks of role web after each wave.");
});

it.each([
  { nodes: ["w1"], fails: true },
  { nodes: ["w1", "w2"], fails: false },
])("the plan says that requests fail while $nodes are drained in turn: $fails", async ({ nodes, fails }) => {
  const site = await installedSite({ web: { nodes, keys: { drain: DRAIN } } });
  const outage = "w1 is the only backend of role:web, so requests fail while it is drained";
  expect((await planOf(site, { web: NOTE })).includes(outage)).toBe(fails);

  await site.reconcile();
  expect(site.events).toContain("out w1");
});

it.each([
  { place: "different nodes", nodes: ["lb"], warns: true },
  { place: "the same nodes", nodes: ["w1", "w2", "w3"], warns: false },
])("a variable that changes two roles on $place gets a warning: $warns", async ({ nodes, warns }) => {
  const resources = (name: string) => [file(`/etc/${name}`, "port {{ port }}\n")];
  const roles = { web: { resources: resources("listen") }, proxy: { nodes, resources: resources("backend") } };
  const site = await installedSite(roles, { vars: { port: 8080 } });
  site.fleet = { vars: { port: 8090 } };
  expect((await planOf(site, {})).includes("if they must agree on it, requests fail in between")).toBe(warns);
});

it.each([
  { nodes: ["w2"], warns: true },
  { nodes: ["w2", "w3"], warns: false },
])("a role that keeps $nodes, of which w2 is marked down, gets a warning: $warns", async ({ nodes, warns }) => {
  const site = await installedSite({ web: { hasService: true } });
  site.nodeKeys = { w2: { down: { reason: "disk", by: "ann", since: "2026-11-30T00:00:00Z", recheck: "never" } } };
  expect(await planOf(site, {})).not.toContain("no-live-node");

  const text = await planOf(site, { web: { nodes } });
  expect(text.includes("without w1, w3, role:web is left only on nodes that are marked down: w2")).toBe(warns);
});

it("a certificate is shown as its names and its expiry", async () => {
  const site = await installedSite({ lb: { resources: [file("/etc/site.pem", "none\n")] } });
  const text = await planOf(site, { lb: { resources: [file("/etc/site.pem", CERTIFICATE)] } });
  expect(text).toContain("<certificate for shop.example.org, www.example.org; expires 2027-04-09;");
  expect(text).not.toContain("BEGIN CERTIFICATE");
});

it("the headline of a new role names the service of another role that it restarts", async () => {
  const site = await installedSite({ web: { hasService: true } });
  const status = { nodes: ["w1", "w2", "w3"], resources: [file("/etc/status", "on", { restarts: ["web.service"] })] };
  expect((await planOf(site, { status })).slice(0, 200)).toMatch(/restarts \W?web/i);
});

it("an account that only moves to another role of the same nodes changes no access", async () => {
  const account = { type: "user", name: "ann", groups: ["sudo"] };
  const start = () => installedSite({ db: { resources: [{ type: "group", name: "sudo" }, account] } });
  const moved = { db: { resources: [{ type: "group", name: "sudo" }] }, team: { nodes: ["db"], resources: [account] } };
  expect(await planOf(await start(), moved)).not.toContain("Access and trust");
  expect(await planOf(await start(), { ...moved, team: { ...moved.team, nodes: ["db", "lb"] } })).toContain(
    "Access and trust",
  );
});

it("an unless below a changed file is asked again, and the plan says that its command may run", async () => {
  const migrate = { type: "command", id: "migrate", unless: "is-migrated", run: "migrate-now" };
  const schema = (version: string) => ({ db: { resources: [file("/etc/wanted", version), migrate] } });
  const site = await installedSite(schema("v1"));
  const database = site.desk.nodes.get("db");
  const text = await planOf(site, schema("v2"));
  expect(text).toMatch(/May run\W+migrate/);
  expect(text).toContain("rolled back unless migrate has run");

  // The check reads the file, so it fails from the moment that the file has changed.
  const put = database.files.put.bind(database.files);
  database.files.put = (path, entry) => {
    if (path === "/etc/wanted") database.passing.clear();
    return put(path, entry);
  };
  const answer = await site.reconcile();
  const steps = site.desk.sent.flatMap((request) => request.steps.map(({ resource }) => resource));
  expect([answer.exit, steps], answer.text).toEqual([0, ["file:/etc/wanted", "migrate"]]);
});

it("the move of a service without declared data says that its data stays behind", async () => {
  const site = await installedSite({ store: { nodes: ["db"], hasService: true } });
  expect(await planOf(site, { store: { nodes: ["db", "lb"] } })).not.toContain("Data stays");

  const moved = await installedSite({ store: { nodes: ["db"], hasService: true } });
  expect(await planOf(moved, { store: { nodes: ["lb"] } })).toContain(
    "whatever it has stored stays there, and it starts empty on lb",
  );
});

it("a node that waits for a role in a later stage is named with that promotion, once", async () => {
  const stages = [
    { name: "early", match: ["label:ring=early"] },
    { name: "rest", approval: "manual" },
  ];
  const site = await installedSite({ web: { keys: { rollout: { after: ["role:db"] } } } });
  site.nodeKeys = { w1: { labels: { ring: "early" } } };
  site.fleet = { stages };
  await site.release({});

  const text = await planOf(site, { db: NOTE, web: NOTE });
  expect(text, text).toMatch(/Stays pending[^.]*w1[^.]*waits for role:db on db \(after its promotion to rest\)/);
  expect((await site.reconcile()).text.replace(/\s+/g, " ")).not.toContain("role:db on db, role:db on db");
});

it("a reboot names the nodes that nothing stands in for", async () => {
  const keys = { reboot: "if-needed" };
  const site = await installedSite({
    db: { hasService: true },
    web: { hasService: true },
    kernel: { nodes: ["db", "lb", "w1"], keys },
  });

  const text = await planOf(site, { kernel: NOTE });
  expect(text).toContain("nothing stands in for role:db on db, so a reboot there interrupts the service");
  expect(await planOf(await installedSite({ db: { hasService: true } }), { db: NOTE })).not.toContain("reboot");
});

it("a finished command whose unless was edited may run, since only the node can ask the new check", async () => {
  const command = (unless: string) => ({ type: "command", id: "migrate", unless, run: "migrate-now" });
  const site = await installedSite({ db: { resources: [command("is-migrated")] } });
  const text = await planOf(site, { db: { resources: [command("set +e; is-migrated")] } });

  expect(text).toContain("May run for command:migrate as root, if its unless fails:");
});
