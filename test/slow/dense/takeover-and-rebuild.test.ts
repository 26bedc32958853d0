// Counts the calls of Compose and restic with which one server's stacks are taken over, and brought back after its loss.
import { afterAll, beforeAll, expect, it } from "vitest";
import { stackNames } from "../../support/desired/many-stacks.ts";
import { SCRIPT } from "../data/support/data-fleet.ts";
import { DenseServer, volumeOf } from "./dense-server.ts";

const NAMES = stackNames(3);

let server: DenseServer;

beforeAll(async () => {
  server = await DenseServer.start("dense-takeover");
  server.setRollout("health_wait: 300ms");
  await server.data.run(0, "reconcile");
});
afterAll(() => server?.data.stop());

async function measure(...words: string[]) {
  let output = "";
  const cost = await server.measure(async () => {
    output = await server.run(0, ...words);
  });
  return { ...cost, output };
}

it("takeovers share a visit and restart nothing, except that of a container which differs from its file", async () => {
  await server.composeByHand(NAMES.slice(0, 2), 1);
  await server.composeByHand(["s003"], 1, "config -q");
  await server.sh(`cd /srv/s003; cp compose.yaml /run/declared; sed -i s/unless-stopped/always/ compose.yaml
docker compose up -d --wait; cp /run/declared compose.yaml`);
  const listStarts = async () =>
    (await server.sh("docker inspect -f '{{.Id}} {{.State.StartedAt}}' s001-app-1 s002-app-1 s003-app-1")).split("\n");
  const [first, second, third] = await listStarts();

  server.declare(NAMES);
  const { compose, bytes, output } = await measure("reconcile");

  expect(await listStarts()).toEqual([first, second, expect.not.stringContaining(third)]);
  expect(output.match(/converged: role:\w+/g)).toEqual(["converged: role:s001", "converged: role:s002"]);
  expect(compose.filter((call) => call.includes(" -p s001 "))).toHaveLength(5);
  expect(compose.filter((call) => call.includes(" up -d "))).toEqual([expect.stringContaining(" -p s003 ")]);
  expect(bytes).toBeLessThan(1_400_000);
});

it("a rebuild opens the repository four times for each stack, and says when the services are back", async () => {
  await server.writeData(NAMES);
  await server.data.run(0, "backup", "n1");
  await server.replaceMachine();

  const { restic, bytes, output } = await measure("restore", "n1", "--reason", "the server was lost");

  expect(await server.readData(NAMES)).toEqual(NAMES);
  expect(output).toContain("n1 restored 3 of 3, whose services are back; taking new backups");
  expect(restic).toBe(7 + 4 * NAMES.length);
  expect(bytes).toBeLessThan(3_800_000);

  // Each stack has continued its own succession of IDs, and has saved under the new one.
  const listed = await server.sh("sh /var/lib/rollcall/backup/backup restic snapshots --json --tag complete");
  const saved = JSON.parse(listed).map(({ tags }) => tags.join(" ").replace(/.*compose:(\w+).* id=(\d+)-.*/, "$1 $2"));
  expect(saved.toSorted()).toEqual(NAMES.flatMap((name) => [`${name} 1`, `${name} 2`]));
});

it("a hundred other stacks add few processes to a backup, which leaves their files out", async () => {
  const save = () => server.measure(() => server.sh(`${SCRIPT} save compose:s001`));
  const alone = await save();

  // A path may end with a space.
  await server.sh(`for number in $(seq 100); do
directory="${volumeOf("s001")}/other$number "; record=/var/lib/rollcall/stack-other$number
mkdir "$directory"; touch "$directory/.env" "$directory/shipped file"
printf 'stack 1 other\\npath %s\\n' "$directory" >$record; echo "0 $directory/shipped file" >$record.shipped
done`);
  const among = await save();

  expect(among.processes - alone.processes).toBeLessThan(400);
  const listed = await server.sh(`${SCRIPT} restic ls latest --tag data=compose:s001,complete`);
  expect(listed).toContain("/other100");
  expect(listed).not.toMatch(/other\d+ \/./);
});
