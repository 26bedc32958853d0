import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { FleetDesk, fleetFiles } from "../workspace/fleet-desk.ts";

export const BACKUP = "parcel:backup";
export const APPLY = "pg_dumpall > /var/backups/all.sql";

interface Setup {
  readonly repeat?: string;
  readonly manifest?: object;
  readonly fleet?: object;
  readonly names?: readonly string[];
  readonly now?: string;
}

/** Returns the files of a registered command parcel that recurs. */
export function recurringFiles(manifest: object = {}, id = "backup") {
  const steps = {
    apply: APPLY,
    verify: 'test "$(stat -c %Y /var/backups/all.sql)" -ge "$ROUND_START"',
    rollback: "restore",
  };
  const registration = { generation: "2", by: "octocat", at: "2026-01-01", targets: ["n1"] };
  return {
    [`parcels/${id}/parcel.yaml`]: JSON.stringify({
      id,
      title: "Backup",
      targets: ["all"],
      repeat: "0 4 * * *",
      ...steps,
      ...manifest,
    }),
    [`parcels/${id}/registration.yaml`]: JSON.stringify(registration),
  };
}

/** A fleet with a parcel that runs each day at 04:00 UTC. The clock starts on 2026-11-30 at 10:00. */
export class RecurringDesk extends FleetDesk {
  readonly #fleet: object;
  #generation = 2;

  constructor({ repeat = "0 4 * * *", manifest = {}, fleet = {}, names = ["n1", "n2", "n3"], now }: Setup = {}) {
    const settings = { version: "3", signatures: "off", ...fleet };
    super(names, {
      ...fleetFiles(names, 1, "site\n"),
      ...recurringFiles({ repeat, ...manifest }),
      "roster/fleet.yaml": JSON.stringify({ ...settings, generation: "2" }),
    });
    this.#fleet = settings;
    if (now !== undefined) this.nowMs = Date.parse(now);
  }

  /** Merges files with a new generation. */
  commit(files: Readonly<Record<string, string>>, fleet: object = {}): void {
    this.earlier ??= this.files;
    const generation = String(++this.#generation);
    this.merge({ ...files, "roster/fleet.yaml": JSON.stringify({ ...this.#fleet, ...fleet, generation }) });
  }

  join(name: string, more: object = {}): void {
    this.nodes.set(name, debianNode({ name }));
    this.commit({
      [`roster/nodes/${name}.yaml`]: JSON.stringify({ name, class: "server", address: `${name}.example.org`, ...more }),
    });
  }

  /** Runs `reconcile` at a time, and returns its result with the nodes on which the parcel's command ran. */
  async runAt(time?: string) {
    if (time !== undefined) this.nowMs = Date.parse(time);
    const before = this.sent.length;
    const answer = await this.reconcile();
    this.earlier = null;
    const isApply = (operation) => operation.do === "run-step" && operation.purpose === "apply";
    const sent = this.sent
      .slice(before)
      .filter(({ steps }) => steps.some(({ operations }) => operations.some(isApply)));
    return { ...answer, ran: sent.map(({ node }) => node).sort() };
  }

  async parcelOnBoard() {
    return (await this.board()).document.units.find(({ unit }) => unit === BACKUP);
  }
}
