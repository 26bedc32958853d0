import type { EmbeddedFleet } from "../fleet.ts";
import type { Stage } from "./stage.ts";
import type { Audience } from "./tell.ts";

/** One step of the demo, with its narration, its action and the expected result. */
export interface Scene {
  readonly title: string;
  /** Plain lines, at most 100 characters each. */
  readonly says: readonly string[];
  readonly does:
    | RollcallCommand
    | AtTheConsole
    | MergedChange
    | ProposedEdit
    | CustomAction
    | { readonly kind: "comment" };
  /** Checks the nodes directly. Returns a message if they are not as expected, and otherwise null. */
  readonly proof?: (fleet: EmbeddedFleet) => Promise<string | null>;
}

/** A command that the reader could type, and its expected exit status. */
export interface RollcallCommand {
  readonly kind: "rollcall";
  readonly args: readonly string[];
  readonly exit: number;
  /** Commits the proposed edit to main with this message before the command runs. */
  readonly mergeFirst?: string;
}

/** An unmerged change to one line, with the generation incremented. */
export interface ProposedEdit {
  readonly kind: "edit";
  readonly path: string;
  readonly from: string;
  readonly to: string;
}

/** Commands that an operator runs on a node by hand. */
export interface AtTheConsole {
  readonly kind: "console";
  readonly node: string;
  readonly lines: readonly string[];
}

/** The file changes of a merged pull request. */
export interface MergedChange {
  readonly kind: "merge";
  readonly message: string;
  /** The name of a new parcel, whose directory is next to this file. */
  readonly adds?: string;
  /** `from` must occur exactly once in its file. */
  readonly edits: readonly { readonly path: string; readonly from: string; readonly to: string }[];
}

/** An action that does not use the embedded nodes. `run` returns what went wrong, or null. */
interface CustomAction {
  readonly kind: "function";
  readonly run: (stage: Stage, audience: Audience) => Promise<string | null>;
}

const VICTIM = "web-01";
const WORKS = "systemctl is-active chrony.service gyrum-prober.service";

/** The tour of `npm start -- --full`: a first rollout, agents, parcels, a failing upgrade, drift repair and a new parcel. */
export function story(): readonly Scene[] {
  return [...firstRollout(), ...agents(), ...emptyProof(), ...failingUpgrade(), ...driftByHand(), ...newParcel()];
}

function firstRollout(): readonly Scene[] {
  return [
    {
      title: "Validate the repository",
      says: ["rollcall checks every file and reports all errors at once, with file and line."],
      does: { kind: "rollcall", args: ["validate"], exit: 0 },
    },
    {
      title: "Plan: what would a merge do?",
      says: [
        "The plan uses git and earlier observations and contacts no machine.",
        "These machines are not set up yet.",
        "Each role is rolled out in waves: a canary, a machine of another kind, then the rest.",
      ],
      does: { kind: "rollcall", args: ["plan"], exit: 0 },
      proof: (fleet) =>
        everywhere(fleet, "test ! -e /etc/gyrum && test ! -e /var/lib/rollcall", "was changed by a plan"),
    },
    {
      title: "Apply it",
      says: [
        "The merge runs this command. The next wave starts only after rollcall has verified the change on",
        "every machine of the wave before. The exit code of a command is not enough.",
      ],
      does: { kind: "rollcall", args: ["reconcile"], exit: 0 },
      proof: (fleet) => everywhere(fleet, `${WORKS} && test -s /etc/gyrum/prober.yaml`, "does not run what it should"),
    },
    {
      title: "The board",
      says: ["Each unit is applied, claimed or pending on each machine. Here everything is applied."],
      does: { kind: "rollcall", args: ["board"], exit: 0 },
    },
  ];
}

function agents(): readonly Scene[] {
  return [
    {
      title: "Agents: programs with a terminal",
      says: [
        "Two small programs are declared on desk-01. Each runs in a terminal that people can look at:",
        "rollcall agent attach desk-01/clock. They are kept running, and come back after a reboot.",
      ],
      does: { kind: "rollcall", args: ["agent", "status", "desk-01"], exit: 0 },
    },
  ];
}

function emptyProof(): readonly Scene[] {
  return [
    {
      title: "A check that proves nothing",
      says: [
        "Three parcels were applied too: changes that happen once, such as a patch day. Each names a check",
        "that must fail before the change and pass after it. This one would always pass, and rollcall",
        "says so beforehand:",
      ],
      does: {
        kind: "rollcall",
        args: ["parcel", "proof", "--field", "verify", "--", "systemctl is-active api || true"],
        exit: 1,
      },
    },
  ];
}

function failingUpgrade(): readonly Scene[] {
  return [
    {
      title: "A new version that does not work",
      says: ["The web machines run a shop, upgraded to 1.1.0 above. A pull request brings the next version."],
      does: {
        kind: "merge",
        message: "shop 1.2.0",
        adds: "shop-1.2.0",
        edits: [{ path: "roster/fleet.yaml", from: "generation: 7", to: "generation: 8" }],
      },
    },
    {
      title: "The canary is rolled back, and the other node stays unchanged",
      says: [
        "rollcall upgrades one machine and watches the service, which ends a moment after its start. That",
        "machine gets back the program that it had, and the rollout stops with exit status 1.",
      ],
      does: { kind: "rollcall", args: ["reconcile"], exit: 1 },
      proof: (fleet) => inTheShop(fleet, "1.1.0"),
    },
    {
      title: "The board shows the failure",
      says: ["Which machine failed and why, which machines wait, and the next command."],
      does: { kind: "rollcall", args: ["board", "--unit", "parcel:shop-1.2.0"], exit: 1 },
    },
    {
      title: "Withdraw the upgrade",
      says: ["The next pull request is what rollcall parcel withdraw shop-1.2.0 writes."],
      does: {
        kind: "merge",
        message: "Withdraw shop 1.2.0",
        edits: [
          {
            path: "roster/fleet.yaml",
            from: "generation: 8\n",
            to: 'generation: 9\nwithdrawn: [{ parcel: shop-1.2.0, reason: "it ends", by: octocat, at: "2026-12-24" }]\n',
          },
        ],
      },
    },
    {
      title: "Everything is in order again",
      says: ["Version 1.1.0 is wanted, and it runs: there is nothing to do."],
      does: { kind: "rollcall", args: ["reconcile"], exit: 0 },
      proof: (fleet) => inTheShop(fleet, "1.1.0"),
    },
  ];
}

function driftByHand(): readonly Scene[] {
  return [
    {
      title: "Manual changes on a machine",
      says: [`At three in the morning an operator logs in to ${VICTIM}:`],
      does: {
        kind: "console",
        node: VICTIM,
        lines: [
          "echo '# temporary fix' >>/etc/caddy/Caddyfile",
          "chmod 0666 /etc/gyrum/prober.yaml",
          "systemctl stop gyrum-prober.service",
          "apt-get install -y telnetd",
        ],
      },
    },
    {
      title: "The audit",
      says: [
        "The audit reads every machine and changes nothing. It separates manual changes from merged changes",
        "that are not rolled out yet.",
      ],
      does: { kind: "rollcall", args: ["audit"], exit: 1 },
    },
    {
      title: "Repair the drift",
      says: [
        `rollcall changes only ${VICTIM}, and only what differs. It restarts caddy because the Caddyfile`,
        "changes, then reads the machine again to verify the result.",
      ],
      does: { kind: "rollcall", args: ["apply", VICTIM], exit: 0 },
      proof: (fleet) => everywhere(fleet, `${WORKS} && ! dpkg-query -W telnetd`, "was not healed"),
    },
    {
      title: "The final audit",
      says: ["Every machine matches the repository again."],
      does: { kind: "rollcall", args: ["audit"], exit: 0 },
    },
  ];
}

function newParcel(): readonly Scene[] {
  const register = ["parcel", "register", "2026-12-notice"];
  const path = "parcels/2026-12-notice/parcel.yaml";
  return [
    {
      title: "A new parcel",
      says: ["A parcel is one file. This draft is risky, and does not say how to take it back."],
      does: { kind: "merge", message: "Draft a notice", adds: "2026-12-notice", edits: [] },
    },
    {
      title: "A gate refuses it",
      says: ["Registration checks the targets, the steps and the rollback."],
      does: { kind: "rollcall", args: register, exit: 2 },
    },
    {
      title: "Add the rollback",
      says: [],
      does: {
        kind: "merge",
        message: "Add a rollback",
        edits: [{ path, from: "risk: risky\n", to: "risk: risky\nrollback: rm -f /etc/holiday\n" }],
      },
    },
    {
      title: "It passes its gates",
      says: ["Its targets are now frozen."],
      does: { kind: "rollcall", args: register, exit: 0 },
    },
    {
      title: "The merge applies it behind a canary",
      says: ["Its verify must fail on the canary first, and pass after apply."],
      does: { kind: "rollcall", args: ["reconcile"], exit: 0, mergeFirst: "Register the notice" },
      proof: (fleet) => everywhere(fleet, "test -s /etc/holiday", "does not have the notice"),
    },
  ];
}

async function inTheShop(fleet: EmbeddedFleet, version: string): Promise<string | null> {
  const look = `/usr/local/bin/shop --version | grep -qx "shop ${version}" && systemctl is-active shop.service`;
  for (const name of ["web-01", "web-02"])
    if ((await fleet.node(name).shell(look)).exitCode !== 0) return `${name} does not run version ${version}`;
  return null;
}

export async function everywhere(fleet: EmbeddedFleet, script: string, otherwise: string): Promise<string | null> {
  for (const node of fleet.nodes) {
    const { exitCode } = await node.shell(script);
    if (exitCode !== 0) return `${node.name} ${otherwise}`;
  }
  return null;
}
