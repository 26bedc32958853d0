import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FleetRepository } from "../../fleet/command-line.ts";
import { DOCKER_LAYER, type Fleet, startFleet } from "../../fleet/fleet.ts";
import { CONTRACT_PACKAGES, TOOL_PACKAGES } from "../../fleet/resources/catalogue-contract.ts";
import {
  type FixedAddresses,
  fixturePath,
  forwardTo,
  isAtLeast,
  RELEASE_COMMITS,
  type Release,
  type ReleaseVersion,
  SECRETS,
  STORED_FORMATS,
} from "../releases/fixture.ts";
import { START_EDGE } from "./built-stack.ts";
import { START_DATA_STACKS } from "./data-node.ts";
import { CREATE_ENDED_SERVICES } from "./ended-services.ts";
import { START_WIKI } from "./referenced-stack.ts";
import { START_FRONT } from "./rolled-back-roles.ts";
import { SERVED_PACKAGES, SERVED_SUITE, START_STACK, START_TIMERS } from "./served-node.ts";
import { START_LETTER } from "./templated-roles.ts";

const SERVED_IMAGE = {
  sharedLayers: [DOCKER_LAYER],
  extraPackages: [...CONTRACT_PACKAGES, ...SERVED_PACKAGES],
  suite: SERVED_SUITE,
};

const IMAGES = {
  "0.2.0": { extraPackages: TOOL_PACKAGES },
  "0.3.0": { extraPackages: CONTRACT_PACKAGES },
  "0.4.0": SERVED_IMAGE,
  "0.5.0": SERVED_IMAGE,
  "0.6.0": SERVED_IMAGE,
  "0.7.0": SERVED_IMAGE,
  "0.8.0": SERVED_IMAGE,
  "0.9.0": SERVED_IMAGE,
  "0.10.0": SERVED_IMAGE,
};

/** Three real nodes at the fixture's addresses, and a repository with a new signing key. n1 is staging. */
export class FixtureFleet {
  readonly version: ReleaseVersion;
  readonly release: Release;
  readonly nodes: Fleet["nodes"];
  readonly repository: FleetRepository;
  readonly forwarded: FixedAddresses;
  readonly scratch = mkdtempSync(join(tmpdir(), "rollcall-release-"));
  readonly environment: Record<string, string> = {
    ...SECRETS,
    GITHUB_ACTOR: "operator",
    ROLLCALL_SIGNING_KEY_FILE: join(this.scratch, "signer"),
  };
  readonly #fleet: Fleet;

  private constructor(version: ReleaseVersion, fleet: Fleet, forwarded: FixedAddresses) {
    this.version = version;
    this.release = RELEASE_COMMITS[version];
    this.environment.ROLLCALL_AGE_KEY_FILE = fixturePath(this.release, "age-key.txt");
    this.#fleet = fleet;
    this.nodes = fleet.nodes;
    this.forwarded = forwarded;
    this.repository = new FleetRepository(fleet, this.environment);
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", join(this.scratch, "signer")]);
  }

  static async start(version: ReleaseVersion): Promise<FixtureFleet> {
    const fleet = await startFleet({ id: `release-${RELEASE_COMMITS[version]}`, nodes: 3, ...IMAGES[version] });
    return new FixtureFleet(version, fleet, await forwardTo(fleet, RELEASE_COMMITS[version]));
  }

  /** Whether the release could write this stored format, and so had the features that need it. */
  hasFormat(format: number): boolean {
    return STORED_FORMATS[this.version] >= format;
  }

  get keyFile(): string {
    return this.#fleet.keyFile;
  }

  /** The lines of `roster/allowed_signers` that let this key sign parcels and observed state. */
  get signerLines(): string {
    const key = readFileSync(join(this.scratch, "signer.pub"), "utf8").trim();
    return `operator namespaces="git,rollcall-parcel" ${key}\n`;
  }

  /** Runs a script on every node, and throws if it fails. */
  async everywhere(script: string, nodes = this.nodes): Promise<string[]> {
    const results = await Promise.all(nodes.map((node) => node.exec(script)));
    for (const { code, stderr } of results) if (code !== 0) throw new Error(`${script}: ${stderr}`);
    return results.map(({ stdout }) => stdout.trim());
  }

  /** Runs a script on n3, and throws if it fails. */
  async onServedNode(script: string): Promise<string> {
    return (await this.everywhere(script, this.nodes.slice(2))).join("");
  }

  /** Runs a script on n2, and throws if it fails. */
  async onDataNode(script: string): Promise<string> {
    return (await this.everywhere(script, this.nodes.slice(1, 2))).join("");
  }

  async json(...words: string[]) {
    return JSON.parse((await this.repository.rollcall(...words, "--json")).stdout);
  }

  async succeeds(...words: string[]): Promise<void> {
    const { code, stdout, stderr } = await this.repository.rollcall(...words);
    if (code !== 0) throw new Error(`${words.join(" ")} exited ${code}:\n${stdout}${stderr}`);
  }

  async merge(files: Readonly<Record<string, string>> = {}): Promise<void> {
    this.repository.write(files);
    if (!this.repository.read("roster/fleet.yaml").includes("counters: derived"))
      await this.succeeds("generation", "bump");
    this.repository.commit();
  }

  /** Puts the nodes and the repository into the saved state. Only this fleet's host keys and signer are added. */
  async restore(): Promise<void> {
    const { repository } = this;
    await this.everywhere(`set -e
cp -r /srv/apt /srv/vendor; apt-get install -qy demo-tool; apt-get upgrade -qy
groupadd -g 4000 shop; useradd -u 4000 -g shop -c 'The shop' -M shop`);
    for (const node of this.nodes) {
      const stdin = readFileSync(fixturePath(this.release, `${node.name}.tar.gz`));
      const { code, stderr } = await node.exec("tar -xzC / --overwrite --xattrs --xattrs-include='*'", { stdin });
      if (code !== 0) throw new Error(stderr);
    }
    await this.everywhere(`set -e
apt-get update -q; sysctl -p /etc/sysctl.d/zz-*; systemctl daemon-reload; systemctl start app api releases`);
    await this.nodes[0]?.exec("cd /etc/systemd/system && systemctl start rollcall-agent*.service");
    if (this.hasFormat(5)) await this.onServedNode(START_FRONT);
    if (this.hasFormat(4)) await this.onServedNode(`${START_STACK}\n${START_TIMERS}`);
    if (this.hasFormat(6)) await this.onServedNode(START_EDGE);
    if (this.hasFormat(7)) await this.onDataNode(START_DATA_STACKS);
    if (isAtLeast(this.version, "0.8.0")) await this.onServedNode(START_WIKI);
    if (isAtLeast(this.version, "0.9.0")) await this.onServedNode(CREATE_ENDED_SERVICES);
    if (isAtLeast(this.version, "0.10.0")) await this.everywhere(START_LETTER);
    repository.git("fetch", "-q", "--update-head-ok", fixturePath(this.release, "repository.bundle"), "refs/*:refs/*");
    repository.git("reset", "-q", "--hard");
    await this.merge({
      "roster/known_hosts": repository.read("roster/known_hosts") + this.forwarded.knownHosts,
      "roster/allowed_signers": repository.read("roster/allowed_signers") + this.signerLines,
    });
  }

  async stop(): Promise<void> {
    this.forwarded.close();
    this.repository.remove();
    rmSync(this.scratch, { recursive: true });
    await this.#fleet.stop();
  }
}
