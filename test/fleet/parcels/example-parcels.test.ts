import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { TERMINALS_SOCKET } from "../../../src/model/node/terminals.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

const example = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

let fleet: ParcelFleet;

beforeAll(async () => {
  fleet = await ParcelFleet.start("example-parcels", 1, ["tmux", "procps", "curl"]);
});
afterAll(() => fleet?.stop());

async function merge(id: string, manifest: string): Promise<void> {
  fleet.repository.write({ [`parcels/${id}/parcel.yaml`]: manifest });
  expect(await fleet.run("parcel", "register", id)).toMatchObject({ code: 0 });
  fleet.repository.commit();
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
}

function mergeNode(more: string): void {
  const path = `roster/nodes/${fleet.canary.name}.yaml`;
  const kept = fleet.repository.read(path).replace(/^(roles|profiles|agents):.*\n/gm, "");
  fleet.change({ [path]: `${kept}roles: [prober]\nprofiles: [prober]\n${more}` });
}

it("the example's agent, command parcel and upgrade apply to a real node", async () => {
  const node = fleet.canary;
  const paths = ["host-roles/prober/files/prober", "roster/profiles/prober.yaml"];
  fleet.repository.write({
    ...Object.fromEntries(paths.map((path) => [path, example(path)])),
    "host-roles/prober.yaml": `version: 1\n${example("host-roles/prober.yaml")}`,
  });
  mergeNode(`agents: ${JSON.stringify(parse(example("roster/nodes/staging.yaml")).agents)}\n`);
  await merge("login-notice", example("parcels/login-notice/parcel.yaml"));

  await node.exec(
    "mkdir /srv/releases; sed s/1.0.0/1.1.0/ /usr/local/bin/prober >/srv/releases/prober-1.1.0; systemd-run -q busybox httpd -f -p 127.0.0.1:8080 -h /srv/releases",
  );
  const upgrade = example("parcels/prober-1.1.0/parcel.yaml");
  await merge("prober-1.1.0", upgrade.replace("https://releases.example.org", "http://127.0.0.1:8080"));

  const { stdout } = await node.exec("tail -n 1 /etc/issue; prober --version; pgrep -xc top");
  expect(stdout).toBe("Authorized use only.\nprober 1.1.0\n1\n");
});

it("removing the last agent leaves a session that rollcall does not own", async () => {
  const node = fleet.canary;
  const tmux = `tmux -N -S ${TERMINALS_SOCKET}`;
  expect(await node.exec(`${tmux} new-session -d -s mine 'sleep 600'`)).toMatchObject({ code: 0 });

  mergeNode("");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  expect((await node.exec(`${tmux} list-sessions -F '#S' | grep -x mine; pgrep -xc top`)).stdout).toBe("mine\n0\n");
});
