import { FAILING } from "../role-fleet.ts";
import { type MeetingFleet, ROLES, type RoleName } from "./meeting-fleet.ts";
import { draw, type Meeting } from "./meetings.ts";
import { filled, type Resources, type Shape } from "./shapes.ts";

export const SECRET_PREFIX = "s3cr3t";

/** What one side declares: a version, its removal, or nothing yet. */
export type Declaration = 1 | 2 | "removed" | null;

/** One merge. `failing` is the side whose role also gets something that fails. */
export interface Move {
  readonly first: Declaration;
  readonly second: Declaration;
  readonly failing?: RoleName;
  /** Someone edits files and adds data on the node before this merge. */
  readonly isAfterEdits?: true;
}

/** A meeting with its seeded choices, its place on the node, and the roles of each move. */
export class Scenario {
  readonly meeting: Meeting;
  readonly directory: string;
  readonly #name: string;
  readonly #host: MeetingFleet;
  readonly #seed: string;
  readonly #outputs = new Map<RoleName, readonly string[]>();

  constructor(meeting: Meeting, number: number, seed: string, host: MeetingFleet) {
    this.meeting = meeting;
    this.#name = `m${number}`;
    this.directory = `/srv/${this.#name}`;
    this.#host = host;
    this.#seed = seed;
  }

  chooses(what: string): boolean {
    return draw(this.#seed, `${this.meeting.title} ${what}`) % 2 === 0;
  }

  get #hasTwoRoles(): boolean {
    if (this.meeting.isOneRole) return false;
    return this.chooses("two roles") || (this.meeting.sharesService && this.meeting.first.provides === "service");
  }

  /** Each move changes one role, so that a failed move must leave the whole node as it was. */
  get moves(): readonly Move[] {
    const removal: Move = this.chooses("remove the second")
      ? { first: 2, second: "removed" }
      : { first: "removed", second: 2 };
    if (!this.#hasTwoRoles)
      return [
        { first: 1, second: 1, failing: "first" },
        { first: 1, second: 1 },
        { first: 2, second: 2, failing: "first", isAfterEdits: true },
        { first: 2, second: 2 },
        removal,
      ];
    return [
      { first: 1, second: null },
      { first: 1, second: 1, failing: "second" },
      { first: 1, second: 1 },
      { first: 2, second: 1, failing: "first", isAfterEdits: true },
      { first: 2, second: 1 },
      { first: 2, second: 2 },
      removal,
    ];
  }

  pathOf(side: RoleName): string {
    const { inside } = this.meeting;
    if (side === "second" && inside !== null) return `${this.pathOf("first")}${inside}`;
    return filled(this.meeting[side].path ?? `${this.directory}/${side}`, this.#namesOf(side));
  }

  #namesOf(side: RoleName): Record<string, string> {
    return { NAME: `${this.#name}${side}`, SIDE: side === "first" ? "1" : "2" };
  }

  /** Returns a side's shape with its placeholders filled in. */
  shapeOf(side: RoleName, version: 1 | 2 = 1): Shape {
    const { provides } = this.meeting.first;
    const provided = `${this.#name}first`;
    return filled(this.meeting[side], {
      ...this.#namesOf(side),
      N: String(version),
      PATH: this.pathOf(side),
      OTHER: this.pathOf("first"),
      SOURCE: `/srv/sources/${this.#name}${side}`,
      OUTPUT: this.#outputs.get(side)?.[version - 1] ?? "",
      ACCOUNT: provides === "account" ? provided : this.chooses("root") ? "root" : "deploy",
      GROUP: provides === "group" ? provided : "staff",
      SECRET: `{{ secret_${side} }}`,
      REFERENCE: this.#secretReference(side),
    });
  }

  #secretReference(side: RoleName): string {
    return this.#host.secretReference(side, this.chooses(`${side} secret from a file`));
  }

  /** The service that both sides restart, or null. */
  get service(): string | null {
    const { sharesService, first } = this.meeting;
    return sharesService ? `${this.#name}${first.provides === "service" ? "first" : ""}.service` : null;
  }

  /** Creates the sources of both sides. Returns the directories that exist before rollcall uses them. */
  async prepare(): Promise<readonly string[]> {
    const { repository, canary } = this.#host.fleet;
    const isThere = this.meeting.first.occupies === "directory" && this.chooses("existing directory");
    const existing = isThere ? [this.pathOf("first"), `${this.pathOf("first")}/bin`] : [];
    const owner = this.meeting.first.provides === "account" || this.chooses("root") ? "root" : "deploy";
    await canary.exec(`mkdir ${this.directory}; ${existing.map((path) => `install -d -o ${owner} ${path};`).join(" ")}
printf '[Service]\\nExecStart=/bin/sleep 9999\\n' >/run/systemd/system/${this.#name}.service`);
    for (const side of ROLES) {
      const { setup = "", files = {} } = this.shapeOf(side);
      const { code, stdout, stderr } = await canary.exec(`set -e; ${setup}`);
      if (code !== 0) throw new Error(stderr);
      this.#outputs.set(side, stdout.split("\n"));
      for (const [name, text] of Object.entries(files))
        repository.write({ [`host-roles/${this.#hasTwoRoles ? side : "first"}/files/${name}`]: text });
    }
    return existing;
  }

  async cleanUp(): Promise<void> {
    const resets = ROLES.map((side) => `${this.shapeOf(side).reset ?? ""}\nrm -rf ${this.pathOf(side)}`);
    await this.#host.fleet.canary.exec(`${resets.join("\n")}
systemctl stop ${this.#name}.service; rm -rf ${this.directory} /srv/sources/* /run/systemd/system/${this.#name}.service`);
    await this.#host.clear();
  }

  merge(move: Move): void {
    for (const side of ROLES)
      this.#host.setSecret(side, `${SECRET_PREFIX}-${this.#name}-${side}-${move[side] === 1 ? 1 : 2}`);
    const [first = [], second = []] = ROLES.map((side) => this.#resources(side, move[side]));
    const isUnitDeclared = this.service === null || this.meeting.first.provides === "service";
    const unit = isUnitDeclared ? [] : [{ type: "systemd_unit", name: this.service, state: "started" }];
    this.#host.merge(
      this.#hasTwoRoles
        ? {
            first: this.#role([...first, ...unit], move.failing === "first"),
            second: this.#role(second, move.failing === "second"),
          }
        : { first: this.#role([...first, ...second, ...unit], move.failing !== undefined), second: { resources: [] } },
    );
  }

  #resources(side: RoleName, declaration: Declaration): Resources {
    if (declaration === null || (declaration === "removed" && this.chooses("release"))) return [];
    const { declare, remove, provides } = this.shapeOf(side, declaration === 1 ? 1 : 2);
    const resources =
      declaration === "removed"
        ? (remove ?? declare.toReversed().map((one) => ({ ...one, state: "absent" })))
        : declare;
    const restarts = this.service === null || provides === "service" ? {} : { restarts: [this.service] };
    return resources.map((resource) => (resource.type === "assert" ? resource : { ...resource, ...restarts }));
  }

  #role(resources: Resources, isFailing: boolean): object {
    const byHealth = isFailing && this.chooses("failing health check");
    // This check prints every secret that is in the directory, the old ones included.
    const health = [`grep -rhs '[${SECRET_PREFIX[0]}]${SECRET_PREFIX.slice(1)}' ${this.directory}; test -e /nowhere`];
    return {
      vars: Object.fromEntries(ROLES.map((side) => [`secret_${side}`, { secret_ref: this.#secretReference(side) }])),
      on_release: this.chooses("release") ? "remove" : "keep",
      resources: isFailing && !byHealth ? [...resources, FAILING] : resources,
      ...(byHealth ? { health } : {}),
    };
  }
}
