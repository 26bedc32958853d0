// Releases Gitea with rollback_data, while a user keeps creating issues.
import { cpSync, realpathSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { installCondaPackages } from "../conda-packages.ts";
import { DataFleet, SCRIPT } from "./support/data-fleet.ts";

const [OLD, NEW] = ["1.25.4", "1.25.5"];
const IMAGE = `${REGISTRY}/gitea`;
const GIT_FILES = ["bin/git", "lib/libpcre2-8.so.0", "lib/libz.so.1", "lib/libiconv.so.2", "lib/libcrypto.so.3"];

/** Both versions have the same schema, so the faulty image adds a migration, and records it as Gitea does. */
const MIGRATION = "alter table issue add column triage text; update version set version = version + 1";

const BUILD_IMAGES = `cd /opt/gitea
cp /lib/*-linux-gnu/libpthread.so.0 /lib/*-linux-gnu/libdl.so.2 /lib/*-linux-gnu/libresolv.so.2 common/lib
cat >Dockerfile <<'END'
FROM ${REGISTRY}/stores:1 AS common
COPY common /opt/gitea
RUN echo git:x:1000:1000::/data:/bin/sh >>/etc/passwd && echo git:x:1000: >>/etc/group
ENV PATH=/opt/gitea/bin:/bin:/usr/bin LD_LIBRARY_PATH=/opt/gitea/lib GITEA_WORK_DIR=/data
ENTRYPOINT ["/opt/gitea/bin/entrypoint"]
FROM common AS v${OLD}
COPY ${OLD} /opt/gitea/bin/gitea
FROM common AS v${NEW}
COPY ${NEW} /opt/gitea/bin/gitea
FROM v${NEW} AS v${NEW}-faulty
ENV MIGRATION="${MIGRATION}"
END
for tag in ${OLD} ${NEW} ${NEW}-faulty; do
  DOCKER_BUILDKIT=0 docker build -q --target v$tag -t ${IMAGE}:$tag .
  docker push -q ${IMAGE}:$tag
done`;

/** The faulty image fails this health check, but would accept issues. The first probe waits for the start, however slow that is. */
function giteaFiles(tag: string): Record<string, string> {
  return {
    "host-roles/gitea.yaml": `role: gitea
description: Gitea.
rollout: { health_timeout: 5s }
health: [{ http_ok: "http://127.0.0.1:3000/api/healthz" }]
resources: [{ type: compose, name: gitea, source: gitea, rollback_data: true }]
`,
    "host-roles/gitea/files/gitea/compose.yaml": `services:
  server:
    image: ${IMAGE}:${tag}
    restart: always
    ports: ["3000:3000"]
    volumes: ["./gitea:/data"]
    healthcheck:
      test: until [ -e /tmp/started ]; do sleep 0.2; done; wget -qO- 127.0.0.1:3000/api/healthz && test -z "$$MIGRATION"
      interval: 1s
      timeout: 3m
      retries: 10
`,
  };
}

let data: DataFleet;
let node: FleetNode;
let token: string;
/** The title of each acknowledged issue. */
const acknowledged: string[] = [];
let attempts = 0;

async function askGitea(path: string, body?: object) {
  const response = await fetch(`http://${node.address}:3000/api/v1/${path}`, {
    method: body === undefined ? "GET" : "POST",
    body: JSON.stringify(body),
    headers: { authorization: `token ${token}`, "content-type": "application/json", connection: "close" },
    signal: AbortSignal.timeout(60_000),
  });
  if (!response.ok) throw new Error(`${path}: status ${response.status}`);
  return JSON.parse(await response.text());
}

async function createIssue(): Promise<void> {
  // While it stops, Gitea may acknowledge an issue with an answer whose fields are empty.
  const title = `Attempt ${++attempts}`;
  await askGitea("repos/ann/notes/issues", { title });
  acknowledged.push(title);
}

async function runWhileWriting(code: number, ...words: string[]): Promise<string> {
  let isDone = false;
  const write = async (): Promise<void> => {
    while (!isDone) await Promise.allSettled([createIssue(), pause(200)]);
  };
  const writing = write();
  try {
    return await data.run(code, ...words);
  } finally {
    isDone = true;
    await writing;
  }
}

/** Expects this version to accept an issue, and to have every acknowledged one in intact files that it owns. */
async function expectRunning(version: string): Promise<void> {
  expect(await askGitea("version")).toEqual({ version });
  await createIssue();
  const stored: string[] = [];
  for (let page = 1; stored.length === (page - 1) * 50; page++)
    for (const { title } of await askGitea(`repos/ann/notes/issues?limit=50&page=${page}`)) stored.push(title);
  expect(acknowledged.filter((issue) => !stored.includes(issue))).toEqual([]);
  const check = "pragma integrity_check; select name from pragma_table_info('issue') where name = 'triage'";
  expect(await sh(node, `docker exec -u git gitea-server-1 sqlite3 /data/gitea.db "${check}"`)).toBe("ok");
  expect(await sh(node, "find /srv/gitea/gitea ! -uid 1000")).toBe("");
}

beforeAll(async () => {
  const [oldPrefix, newPrefix] = [
    await installCondaPackages([`gitea=${OLD}`]),
    await installCondaPackages([`gitea=${NEW}`]),
  ];
  if (oldPrefix === null || newPrefix === null) throw new Error("could not install Gitea from conda-forge");
  data = await DataFleet.start("real-application", 1);
  [node] = data.nodes;
  const context = `${node.root}/opt/gitea`;
  for (const file of GIT_FILES) cpSync(realpathSync(`${oldPrefix}/${file}`), `${context}/common/${file}`);
  cpSync(new URL("support/gitea-entrypoint.sh", import.meta.url), `${context}/common/bin/entrypoint`);
  cpSync(`${oldPrefix}/bin/gitea`, `${context}/${OLD}`);
  cpSync(`${newPrefix}/bin/gitea`, `${context}/${NEW}`);
  await sh(node, BUILD_IMAGES, 600_000);
  data.commit(giteaFiles(OLD), { n1: ["backup", "gitea"] });
  await data.run(0, "reconcile");
  const admin = "docker exec -u git gitea-server-1 gitea admin user";
  await sh(
    node,
    `${admin} create --username ann --email ann@example.com --random-password --must-change-password=false`,
  );
  token = (await sh(node, `${admin} generate-access-token --username ann --scopes all --raw | tail -n 1`)).trim();
  await askGitea("user/repos", { name: "notes" });
  await createIssue();
});
afterAll(() => data?.stop());

it("undoes a release that migrates and stays unhealthy, and loses no acknowledged issue", async () => {
  data.commit(giteaFiles(`${NEW}-faulty`));
  expect(await data.run(0, "plan")).toMatch(/the stack stops.* Saved first/);
  expect(await runWhileWriting(1, "reconcile")).toMatch(/rolled.back.*server.*healthy/);
  await expectRunning(OLD);
});

it("has saved the migrated database, which the old version refuses", async () => {
  await sh(node, `${SCRIPT} restic restore latest --tag replaced --target /var/tmp/failed`);
  const directory = await sh(node, "dirname $(find /var/tmp/failed -name gitea.db)");
  const { code, stdout } = await node.exec(
    `timeout 60 docker run --rm --network none -v ${directory}:/data ${IMAGE}:${OLD} 2>&1`,
  );
  expect(stdout).toContain("is for a newer Gitea");
  expect(code).toBe(1);
});

it("releases the good version with every acknowledged issue", async () => {
  data.commit(giteaFiles(NEW));
  await runWhileWriting(0, "reconcile");
  await expectRunning(NEW);
  await data.run(0, "check", "n1");
  expect(await data.night(node)).toBe("success");
});
