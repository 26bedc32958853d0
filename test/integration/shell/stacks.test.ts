import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { ServiceChange } from "../../../src/model/node/stack-change.ts";
import { changeStack } from "../../../src/shell/compose/release/change-stack.ts";
import { fakeTools } from "./fake-tools.ts";
import { perform } from "./perform.ts";

/** Installs a stack with a fake docker, whose `up` fails and whose container `db` is healthy from the fourth check on. */
async function install(settings: (directory: string) => Partial<ServiceChange>) {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-stacks-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const docker = `cd ${directory}
case "$*" in
  *' up '*) touch created; echo 'port is already allocated'; exit 1 ;;
  'ps -aq'*) [ ! -e created ] || echo 1 ;;
  'container inspect'*)
    if [ "$(grep -sc . checks)" = 3 ]; then health=healthy; else health=starting; fi
    echo $health >>checks
    echo "container 1 shop db running $health 0 0"
    ;;
esac`;
  const db: ServiceChange = {
    name: "db",
    action: "create",
    isJob: false,
    initializes: false,
    containerName: null,
    neededFiles: [],
    neededStorage: [],
    storage: null,
    image: "postgres:17",
    keepsImage: false,
    grants: [],
    digest: "-",
    releaseDigest: "-",
    secrets: "-",
    replicas: 1,
    writableMounts: [],
    ...settings(directory),
  };
  const operation = changeStack({
    stack: { name: "shop", directory, files: ["compose.yaml"] },
    sources: [],
    role: "shop",
    adopts: false,
    groups: [[db]],
    removals: [],
    groupsBeforeRemovals: 0,
    leftovers: [],
    irreversible: null,
    previous: null,
    before: [],
  });
  const result = await perform(["sh", "-s"], directory, operation, fakeTools(directory, { docker, sleep: ":" }));
  const checks = existsSync(`${directory}/checks`) ? readFileSync(`${directory}/checks`, "utf8") : "";
  return { result, isCreated: existsSync(`${directory}/created`), lastHealth: checks.trim().split("\n").at(-1) };
}

it.each([
  [true, "healthy"],
  [false, ""],
])("a failed change waits for a database only if it initializes (%s)", async (initializes, lastHealth) => {
  expect(await install(() => ({ initializes }))).toMatchObject({
    result: "container-failed port is already allocated",
    lastHealth,
  });
});

it("no container is created if a file that it mounts is missing", async () => {
  expect(await install((directory) => ({ neededFiles: [`${directory}/calls`, `${directory}/db.conf`] }))).toMatchObject(
    {
      result: expect.stringMatching(/^container-failed db mounts \S+db\.conf, which does not exist/),
      isCreated: false,
    },
  );
});
