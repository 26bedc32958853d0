import { expect, it } from "vitest";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const CLASSES = { n1: "server", n2: "server", n3: "db", n4: "server" };
const UNIT = "parcel:note";

it("a claimed canary of staging is no canary of production, and is never called applied", async () => {
  const stages = [{ name: "staging", match: ["n1"] }, { name: "production" }];
  const steps = { apply: "touch /etc/t", verify: "cat /etc/t | head -3", rollback: "rm /etc/t" };
  const names = Object.keys(CLASSES);
  const desk = new FleetDesk(names, {
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "2", signatures: "off", stages }),
    ...Object.fromEntries(
      names.map((name) => [
        `roster/nodes/${name}.yaml`,
        JSON.stringify({ name, class: CLASSES[name], address: `${name}.example.org` }),
      ]),
    ),
    "parcels/note/parcel.yaml": JSON.stringify({ id: "note", title: "Note", targets: ["all"], ...steps }),
    "parcels/note/registration.yaml": JSON.stringify({
      generation: "2",
      by: "octocat",
      at: "2026-11-30",
      targets: names,
    }),
  });
  const texts = [(await desk.reconcile()).text];
  await desk.signal("promote", UNIT, { reason: "checked by hand" });
  for (let wave = 0; wave < 3; wave++) {
    await desk.signal("approve-canary", UNIT);
    texts.push((await desk.reconcile()).text);
  }
  expect(desk.seen.flatMap((event) => (event.kind === "wave" ? event.nodes.join(" ") : []))).toEqual([
    "n1",
    "n2",
    "n3",
    "n4",
  ]);
  expect(texts.join()).not.toContain("already applied");
});
