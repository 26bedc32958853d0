import { managedSecret, secretFile } from "../../../../src/model/secret/managed-secret.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import type { Paint } from "../../../../src/output/text/colour.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { CHECKOUT, serverFiles, UNTRACKED_FILES } from "../../../slow/reference-fleet/projects.ts";
import { type Answer, FleetDesk } from "../../../support/workspace/fleet-desk.ts";
import { importMachine, type Machine, NEW_FLEET } from "../../features/machine-import/projects/imported-machine.ts";

const SERVICES = { gitea: ["gitea", "db"], proxy: ["caddy"], tiny1: ["app"] };
const TRACKED = Object.entries(serverFiles(1)).filter(([path]) => path.split("/")[0] in SERVICES);
const CADDY = "caddy run --config /etc/caddy/Caddyfile --adapter caddyfile".split(" ");

const mount = (...fields: string[]) => `mount ${JSON.stringify([...fields, true])}`;

/** Three stacks of the reference fleet, with the answers of its server. */
const SERVER: Machine = {
  files: {
    ...Object.fromEntries(TRACKED.map(([path, text]) => [`${CHECKOUT}/${path}`, text])),
    [`${CHECKOUT}/gitea/.env`]: UNTRACKED_FILES[`${CHECKOUT}/gitea/.env`],
    [`${CHECKOUT}/gitea/data/issues`]: "Try GitOps\n",
    [`${CHECKOUT}/proxy/data/certificate`]: "\n",
    [`${CHECKOUT}/.git/HEAD`]: "ref: refs/heads/main\n",
  },
  containers: Object.entries(SERVICES).flatMap(([project, services]) =>
    services.map((service) => ({ project, service, directory: `${CHECKOUT}/${project}` })),
  ),
  probes: { "proxy-caddy-1": ["program caddy", 'launcher ["caddy"]', "directory /", `arguments ${CADDY.join("\t")}`] },
  needs: [
    `checkout ${CHECKOUT}`,
    `network ${JSON.stringify(["web", "bridge", false, false, ""])}`,
    mount("/gitea-db-1", "volume", "gitea_db", "", "/var/lib/postgresql/data"),
    mount("/gitea-gitea-1", "bind", "", `${CHECKOUT}/gitea/data`, "/data"),
  ],
  localFiles: ["/etc/ssh/sshd_config", "/etc/fstab"],
};

const STAGES = `stages: [{ name: staging, match: ["label:env=staging"] }, { name: production, approval: manual }]\n`;

/** The roles that an import has written, on nodes in memory. With several nodes, the first two are a stage. */
export class ImportedFleet {
  readonly desk: FleetDesk;
  /** Every command with its output. */
  transcript = "";

  private constructor(desk: FleetDesk) {
    this.desk = desk;
  }

  static async create(count: number, paint: Paint): Promise<ImportedFleet> {
    const sources = new Map(TRACKED.map(([path, text]) => [path, textContent(text)]));
    const { after, result } = await importMachine(
      SERVER,
      { ...NEW_FLEET, ...Object.fromEntries(TRACKED) },
      { sources },
    );

    const names = Array.from({ length: count }, (_, index) => `n${index + 1}`);
    const roles = Object.keys(SERVICES).join(", ");
    for (const [index, name] of names.entries())
      after[`roster/nodes/${name}.yaml`] =
        `name: ${name}\nclass: server\naddress: ${name}.example.org\nlabels: { env: ${index < 2 ? "staging" : "production"} }\nroles: [${roles}]\n`;
    if (count > 1) after["roster/fleet.yaml"] += STAGES;

    const desk = Object.assign(new FleetDesk(names, after), { paint, isReferenced: true, hasWorkflows: false });
    const readSecret = (_: object, reference: string) =>
      Buffer.from(desk.files[secretFile(managedSecret(reference).name)], "hex").toString();
    desk.secrets = new Proxy({}, { get: readSecret });
    for (const node of desk.nodes.values()) {
      node.engine.state = "running";
      for (const [path, text] of Object.entries(SERVER.files)) putFile(node, path, text);
    }

    const fleet = new ImportedFleet(desk);
    fleet.transcript = `$ rollcall node import n1.example.org --sources /\n${result.text(paint)}\n`;
    return fleet;
  }

  /** Merges edits, each of which is a file's new text or a replacement in it. It increments the counters of these roles. */
  merge(title: string, roles: string[], edits: Record<string, string | [string | RegExp, string]>): void {
    const files = { ...this.desk.files };
    for (const [pattern, edit] of Object.entries(edits)) {
      const paths = pattern.endsWith("/") ? Object.keys(files).filter((path) => path.startsWith(pattern)) : [pattern];
      for (const path of paths) files[path] = typeof edit === "string" ? edit : files[path].replace(...edit);
    }

    const increment = (number: string) => String(Number(number) + 1);
    files["roster/fleet.yaml"] = files["roster/fleet.yaml"].replace(/(?<=^generation: )\d+/m, increment);
    for (const path of roles.map((role) => `host-roles/${role}.yaml`))
      files[path] = files[path].replace(/(?<=^version: )\d+/m, increment);

    this.desk.merge(files);
    this.transcript += `# ${title}\n\n`;
  }

  async show(command: string, running: Promise<Answer>): Promise<Answer> {
    const answer = await running;
    this.transcript += `$ rollcall ${command}\n${answer.text}${answer.exit === 0 ? "" : `[exit ${answer.exit}]\n`}\n`;
    return answer;
  }

  /** Plans and reconciles, and promotes what waits for that. */
  async deploy(): Promise<void> {
    await this.show("plan", this.desk.plan());
    const { document } = await this.show("reconcile", this.desk.reconcile());

    const staged = document.units.filter(({ standing }) => standing === "staged");
    for (const { unit } of staged) await this.desk.signal("promote", unit);
    if (staged.length > 0) await this.show("reconcile   # after the promotion", this.desk.reconcile());
  }
}
