import { expect, it } from "vitest";
import { ControllerKilled } from "../../../../src/simulation/adapters/faults.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const NODES = ["n1", "n2"];

function deskWith(count: number): FleetDesk {
  const files = { "roster/fleet.yaml": "version: 3\ngeneration: 1\nsignatures: off\n" };
  for (const name of NODES)
    files[`roster/nodes/${name}.yaml`] = `{ name: ${name}, class: a, address: ${name}.example.org }`;
  for (const id of Array.from({ length: count }, (_, index) => `parcel-${index}`)) {
    const steps = { apply: `touch /srv/${id}`, verify: `test -e /srv/${id}`, rollback: `rm /srv/${id}` };
    const registration = { generation: 1, by: "b", at: "2026-11-30T09:00:00Z", targets: NODES };
    files[`parcels/${id}/parcel.yaml`] = JSON.stringify({ id, title: "A change", targets: ["all"], ...steps });
    files[`parcels/${id}/registration.yaml`] = JSON.stringify(registration);
  }
  return new FleetDesk(NODES, files);
}

const visits = ({ sent }: FleetDesk) =>
  sent.filter(({ steps }) => steps.length > 0).map(({ node, steps }) => `${node} ${steps[0].role}`);

it("a run stores boards and reports as often for eight parcels as for three, and the last ones are complete", async () => {
  const counts = [];
  for (const desk of [deskWith(3), deskWith(8)]) {
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    const { commits, files } = desk.refs.observed;
    const written = commits.flatMap(({ paths }) => paths);
    counts.push(["board.md", "/report.json"].map((name) => written.filter((path) => path.endsWith(name)).length));
    const reports = [...files, ...desk.refs.live.files].filter(([path]) => /report/.test(path));
    expect(reports.map(([, text]) => JSON.parse(text).items)).toEqual([[], [], [], []]);
  }
  expect(counts[1]).toEqual(counts[0]);
});

it.each([0, 1, 2, 3, 4, 5, 6].flatMap((nth) => [[nth, "before"] as const, [nth, "after"] as const]))(
  "a run that is killed at push %d, %s it lands, repeats no parcel",
  async (nth, at) => {
    const desk = deskWith(3);
    desk.storeFaults.push({ on: "record", nth, fault: "controller-killed", at });
    await expect(desk.reconcile()).rejects.toThrow(ControllerKilled);
    desk.storeFaults.length = 0;
    desk.refs.dead.add(desk.refs.lock.run_id);
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect([visits(desk).length, new Set(visits(desk)).size]).toEqual([6, 6]);
    expect([await desk.board(), await desk.audit()]).toMatchObject([{ exit: 0 }, { exit: 0 }]);
  },
);
