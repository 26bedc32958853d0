import { expect, it } from "vitest";
import { desiredFleet, World } from "../run/reconcile-world.ts";

const resources = [1, 2, 3].flatMap((number) => [
  { type: "command", id: `create-${number}`, run: `touch /etc/f${number}`, creates: `/etc/f${number}` },
  { type: "line", path: `/etc/f${number}`, line: "ready" },
]);
const FLEET = desiredFleet({ nodes: { n1: { roles: ["app"] } }, roles: { app: { resources } } });

/** Applies the role, while another run claims the node before each of these requests. */
async function applyOvertaken(isOvertaken) {
  const world = new World(["n1"]);
  const node = world.node("n1");
  let requests = 0;
  const beforeChange = () => {
    requests += 1;
    if (isOvertaken(requests)) node.fence = { epoch: 0, runId: `other-${requests}` };
  };
  const { result } = await world.reconcile(FLEET, { beforeChange });
  const textOf = (number) => new TextDecoder().decode(node.files.get(`/etc/f${number}`)?.content.bytes());
  return { ...result.outcomes[0], texts: [1, 2, 3].map(textOf) };
}

it("an edit still waits for the command that creates its file after another run came between two passes", async () => {
  const { outcome, texts } = await applyOvertaken((request) => request === 2);
  expect(outcome).toBe("converged");
  expect(texts).toEqual(Array(3).fill(expect.stringMatching(/ready\n$/)));
});

it("a change gives up if another run comes between all of its passes", async () => {
  expect(await applyOvertaken((request) => request % 2 === 0)).toMatchObject({ outcome: "busy" });
});
