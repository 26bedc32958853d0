// Where a role with a stack stops, and where a later step cures it.
import { afterAll, beforeAll, expect, it } from "vitest";
import { StackNode, service } from "./support/stack-node.ts";

let node: StackNode;

beforeAll(async () => {
  node = await StackNode.start("stack-stops");
});
afterAll(() => node?.stop());

const stack = (name: string, keys: object = {}) => ({ type: "compose", name, source: `/stacks/${name}`, ...keys });

it.each([
  ["runs", "true"],
  ["was taken down", "docker compose down"],
])(
  "a refused .env stops the change before any container is touched, if the stack that was tried by hand %s",
  async (_how, end) => {
    const files = { "kb/compose.yaml": { services: { app: service({ environment: ["KEY"] }) } } };
    await node.startByHand("/opt/stacks", { ...files, "kb/.env": "KEY=tried\n" }, ["kb"]);
    await node.sh(`cd /opt/stacks/kb; chmod 0664 .env; ${end} 2>&1`);
    const readState = () =>
      node.sh("docker ps -aq | xargs -r docker inspect -f '{{.Id}} {{.State.StartedAt}}'; cat /opt/stacks/kb/.env");
    const before = await readState();

    node.writeRole("kb", [stack("kb", { path: "/opt/stacks/kb", env: { KEY: { secret_ref: "env:KEY" } } })], {
      description: end,
      on_release: "keep",
    });
    expect(await node.merge(1, files)).toContain("readable-by-others");
    expect(await readState()).toBe(before);
  },
);

it("a crash loop of a container fails a change that does not cure it, and passes one that writes its missing file", async () => {
  const command = ["sh", "-c", "[ -e /conf/ready ] && exec sleep 999"];
  const files = {
    "reader/compose.yaml": { services: { app: service({ command, init: true, volumes: ["/etc/reader:/conf:ro"] }) } },
  };
  const write = (name: string) =>
    node.writeRole("reader", [stack("reader"), { type: "file", path: `/etc/reader/${name}`, content: "" }]);
  node.deleteRole("kb");
  await node.sh("mkdir /etc/reader; touch /etc/reader/ready");
  write("first");
  await node.merge(0, files);
  await node.sh(`rm /etc/reader/ready; docker restart -t 0 reader-app-1
until [ "$(docker inspect -f '{{.RestartCount}}' reader-app-1)" -gt 7 ]; do sleep 0.2; done`);

  write("other");
  expect(await node.merge(1)).toContain("crash-loop");
  write("ready");
  await node.merge(0);
  expect(await node.sh("docker inspect -f '{{.State.Status}}' reader-app-1")).toBe("running");
  await node.run(0, "audit");
});
