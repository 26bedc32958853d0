import type { ParcelFleet } from "../parcels/parcel-fleet.ts";

export const ROLES = ["first", "second"] as const;
export type RoleName = (typeof ROLES)[number];

const BACKUP_ROLE = `role: backup
version: 1
description: Test.
resources: [{ type: backup, repository: /var/backups/pairs, password: { secret_ref: "env:BACKUP_KEY" } }]
`;

/** One real node with two Jinja roles, and a secret for each that comes from the environment or from a file. */
export class MeetingFleet {
  readonly fleet: ParcelFleet;
  readonly #manifests = new Map<RoleName, string>();
  #version = 0;
  /** A meeting gets a backup once a stack needs one. */
  #hasBackup = false;

  private constructor(fleet: ParcelFleet) {
    this.fleet = fleet;
  }

  static async on(fleet: ParcelFleet): Promise<MeetingFleet> {
    const { repository, canary } = fleet;
    repository.write({
      ".gitignore": "/secrets\n",
      "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}rollout: { health_wait: 100ms, health_timeout: 100ms }
secrets: { env: [SECRET_first, SECRET_second, BACKUP_KEY], folder: ${repository.directory}/secrets }\n`,
    });
    fleet.environment.BACKUP_KEY = "correct-horse-battery";
    await canary.exec(`git config --system user.name t; git config --system user.email t@example.org
git config --system safe.directory '*'; mkdir /srv/sources`);
    return new MeetingFleet(fleet);
  }

  secretReference(role: RoleName, fromFile: boolean): string {
    return fromFile ? `file:${role}` : `env:SECRET_${role}`;
  }

  setSecret(role: RoleName, value: string): void {
    this.fleet.environment[`SECRET_${role}`] = value;
    this.fleet.repository.write({ [`secrets/${role}`]: value });
  }

  /** Commits the manifests that differ from the last ones. */
  merge(roles: Readonly<Record<RoleName, object>>): void {
    this.#version += 1;
    const { repository, canary } = this.fleet;
    const nodeFile = `roster/nodes/${canary.name}.yaml`;
    this.#hasBackup ||= JSON.stringify(roles).includes("rollback_data");
    const names = [...(this.#hasBackup ? ["backup"] : []), ...ROLES];
    repository.write({
      [nodeFile]: repository.read(nodeFile).replace(/^roles: .*/m, `roles: [${names}]`),
      ...(this.#hasBackup && { "host-roles/backup.yaml": BACKUP_ROLE }),
    });
    const changed = ROLES.filter((role) => this.#manifests.get(role) !== JSON.stringify(roles[role]));
    for (const role of changed) this.#manifests.set(role, JSON.stringify(roles[role]));
    const head = { version: String(this.#version), description: "Test.", risk: "safe" };
    this.fleet.change(
      Object.fromEntries(
        changed.map((role) => [`host-roles/${role}.yaml`, JSON.stringify({ role, ...head, ...roles[role] })]),
      ),
    );
  }

  /** Forgets the last meeting on the node and in observed state, so that later ones do not get slower. */
  async clear(): Promise<void> {
    const { canary, repository } = this.fleet;
    await canary.exec("cd /var/lib/rollcall && rm -rf owned saved pending/* undo secrets-* downloads checkout-edits");
    repository.git("rm", "-rqf", "--ignore-unmatch", "host-roles");
    const refs = repository.git("for-each-ref", "--format=%(refname)").split("\n");
    for (const ref of refs.filter((name) => name.includes("observed"))) repository.git("update-ref", "-d", ref);
    this.#manifests.clear();
    this.#hasBackup = false;
  }
}
