import { parseUnit } from "../../../model/unit.ts";
import { STEP_GATES } from "../../../registration/index.ts";
import type { OperatorCommand } from "../../rollouts/signals/rollout-signal.ts";
import type { CommentArguments } from "./comment-arguments.ts";

/** One row of `/rollcall help`. */
export interface CommandRow {
  readonly usage: string;
  readonly does: string;
}

/** How one command is written, and what it parses to. */
export interface CommandSyntax<Command> extends CommandRow {
  /** The options that it accepts, without dashes. */
  readonly flags?: readonly string[];
  /** What each operand must look like. The default is the name of a unit or node. */
  readonly operand?: RegExp;
  /** Returns the command, or null if the arguments do not fit `usage`. Every argument must end up in the command. */
  read(given: CommentArguments): Command | null;
}

const GATE_OVERRIDES = STEP_GATES.flatMap(({ overrideFlag: flag }) =>
  flag?.startsWith("--allow-") ? flag.slice(2) : [],
);

/** The syntax of every comment command, in the order of `/rollcall help`. Its `kind` selects the handler in comment.ts. */
export const COMMENT_SYNTAX = {
  plan: {
    usage: "plan [--live]",
    does: "post the plan of this pull request again; with `--live`, read the nodes first",
    flags: ["live"],
    read: ({ operands, flags }: CommentArguments) =>
      operands.length === 0 ? ({ kind: "plan", live: flags.includes("live") } as const) : null,
  },
  bump: withoutArguments(
    "bump",
    "merge main into the branch of this pull request, increment the generation there, and check it again",
  ),
  register: {
    usage: 'register [PARCEL…] [--allow-… --reason "…"]',
    does: "check, sign and commit the registration of the parcels that this pull request adds",
    flags: ["reason", ...GATE_OVERRIDES],
    read: ({ operands, flags, reason }: CommentArguments) => {
      const allowed = flags.filter((flag) => flag !== "reason").map((flag) => `--${flag}`);
      const parcels = [
        ...new Set(
          operands.map((operand) =>
            parseUnit(operand)?.kind === "parcel" ? operand.slice(operand.indexOf(":") + 1) : operand,
          ),
        ),
      ];

      return allowed.length > 0 === (reason !== null)
        ? ({ kind: "register", parcels, allowed, reason } as const)
        : null;
    },
  },
  accept: {
    usage: 'accept [--reason "…"]',
    does: "run the combined plan that a refused run posted here",
    flags: ["reason"],
    read: ({ operands, reason }: CommentArguments) =>
      operands.length === 0 ? ({ kind: "accept", reason } as const) : null,
  },
  status: {
    usage: "status [UNIT…]",
    does: "show status, reason and next command",
    read: ({ operands }: CommentArguments) => ({ kind: "status", units: operands }) as const,
  },
  history: {
    usage: "history [role:NAME…]",
    does: "list the releases of each stage, with their titles and tags",
    read: ({ operands }: CommentArguments) => ({ kind: "history", units: [...new Set(operands)] }) as const,
  },
  promote: {
    ...signal(
      "promote",
      '[--all or --partial] [--reason "…"]',
      "approve the next stage; a reason also overrides a soak or a blocked stage",
    ),
    flags: ["reason", "all", "partial"],
  },
  pause: signal("pause", "", "start no further wave until `resume`"),
  resume: {
    ...signal(
      "resume",
      '[--accept-already-true --reason "…"]',
      "continue a paused rollout; failed nodes wait for retry",
    ),
    flags: ["reason", "accept-already-true"],
  },
  cancel: signal("cancel", "", "start no further wave until `start`; applied changes stay"),
  start: {
    ...signal(
      "start",
      '[--allow-irreversible --reason "…"]',
      "end the hold of a rolled-back role, restart a canceled rollout, or begin a round of a recurring parcel",
    ),
    flags: ["reason", "allow-irreversible"],
  },
  retry: signal("retry", "[NODE…]", "retry the failed nodes, or the nodes named"),
  skip: signal("skip", 'NODE… --reason "…"', "parcels only: continue without these nodes; recorded as an override"),
  force: signal("force", '--reason "…"', "parcels only: continue without verification; recorded as an override"),
  "approve-canary": signal(
    "approve-canary",
    "",
    "let the other nodes follow a claimed canary, or the canary of a breaking upgrade",
  ),
  rollback: {
    usage:
      'rollback [UNIT…] [NODE…] [--to RELEASE] [--stage NAME] [--without NODE…] [--allow-irreversible] [--dry-run] [--reason "…"]',
    does: "return to the previous release now, or to `v3`, `pr:5` or a commit; roles need a reason, and `rollback` in `github.allow_comments`; a command parcel takes nodes",
    flags: ["reason", "to", "stage", "without", "allow-irreversible", "dry-run"],
    read: ({ operands, beforeExcept, flags, reason, stage, to }: CommentArguments) => {
      const units = [...new Set(operands.slice(0, beforeExcept))];
      const without = operands.slice(beforeExcept);
      if (without.some(isUnitOperand) || (flags.includes("without") && without.length === 0)) return null;

      const allowsIrreversible = flags.includes("allow-irreversible");
      return {
        kind: "rollback",
        units,
        without,
        to,
        stage,
        reason,
        allowsIrreversible,
        dryRun: flags.includes("dry-run"),
      } as const;
    },
  },
  freeze: {
    usage: 'freeze --reason "…" [--until TIME] [--except UNIT…]',
    does: "stop all changes to the fleet; `TIME` is `2h`, `3d`, `2027-01-04` or `2027-01-04T08:00+01:00`",
    flags: ["reason", "until", "except"],
    read: ({ operands: except, beforeExcept, flags, reason, until }: CommentArguments) =>
      reason === null || beforeExcept > 0 || (flags.includes("except") && except.length === 0)
        ? null
        : ({ kind: "freeze", reason, until, except } as const),
  },
  unfreeze: {
    usage: 'unfreeze [--reason "…"]',
    does: "end a freeze, and start a run",
    flags: ["reason"],
    read: ({ operands, reason }: CommentArguments) =>
      operands.length === 0 ? ({ kind: "unfreeze", reason } as const) : null,
  },
  reconcile: withoutArguments("reconcile", "start a run that applies everything that is due"),
  revert: {
    usage: 'revert [UNIT or COMMIT] [--reason "…"]',
    does: "prepare a pull request that undoes the change; a parcel is withdrawn",
    flags: ["reason"],
    read: ({ operands: [what, ...others], reason }: CommentArguments) =>
      others.length === 0 ? ({ kind: "revert", what: what ?? null, reason } as const) : null,
  },
  keep: {
    usage: "keep NODE ITEM",
    does: "prepare a pull request that adopts a manual change which the audit shows",
    operand: /^[A-Za-z0-9][^\p{C}]{0,1000}$/u,
    read: ({ operands: about }: CommentArguments): NodeCommand | null =>
      about.length === 2 && /^[\w.-]+$/.test(about[0] ?? "") && isUnitOperand(about[1] ?? "")
        ? { kind: "run", verb: "keep", about }
        : null,
  },
  down: {
    usage: 'down NODE --reason "…"',
    does: "prepare a pull request that marks the node as down, so that runs skip it",
    flags: ["reason"],
    read: ({ operands: [node, ...others], reason }: CommentArguments) =>
      node === undefined || others.length > 0 || reason === null ? null : ({ kind: "down", node, reason } as const),
  },
  up: {
    usage: "up NODE",
    does: "prepare a pull request that marks the node as up again",
    read: ({ operands: [node, ...others] }: CommentArguments) =>
      node === undefined || others.length > 0 ? null : ({ kind: "up", node } as const),
  },
  claim: {
    usage: 'claim NODE UNIT --reason "…"',
    does: "prepare a pull request that records that the unit was done by hand on the node",
    flags: ["reason"],
    read: ({ operands: [node, unit, ...others], reason }: CommentArguments) =>
      node === undefined || unit === undefined || others.length > 0 || reason === null
        ? null
        : ({ kind: "claim", node, unit, reason } as const),
  },
  check: onNodes(
    "check",
    "[UNIT] [NODE…]",
    "read nodes now and show how they differ, with the text of hand edits that could be kept; changes nothing",
  ),
  audit: onNodes(
    "audit",
    "[UNIT] [NODE…]",
    "read nodes now and record the result; without names, start the whole audit",
  ),
  apply: onNodes("apply", "[UNIT] [NODE…]", "apply what main declares there, which undoes changes made by hand"),
  restart: {
    usage: 'restart role:NAME [NODE…] [--service NAME] --reason "…"',
    does: "restart the role's services in waves, if `github.allow_comments` lists it",
    flags: ["reason", "service"],
    read: ({ operands: [unit, ...nodes], service, reason }: CommentArguments) => {
      if (unit === undefined || parseUnit(unit)?.kind !== "role" || nodes.some(isUnitOperand) || reason === null)
        return null;
      // The name is forwarded to a workflow as one unquoted word.
      if (service !== null && !/^\w[\w@.:/-]*$/.test(service)) return null;
      return { kind: "restart", unit, nodes, services: service === null ? [] : [service], reason } as const;
    },
  },
  reboot: {
    usage: 'reboot NODE… --reason "…"',
    does: "reboot the nodes in waves, if `github.allow_comments` lists it",
    flags: ["reason"],
    read: ({ operands: nodes, reason }: CommentArguments) =>
      nodes.length === 0 || nodes.some(isUnitOperand) || reason === null
        ? null
        : ({ kind: "reboot", unit: null, nodes, services: [], reason } as const),
  },
  help: withoutArguments("help", "show this table"),
} as const satisfies Record<string, CommandSyntax<{ readonly kind: string }>>;

/** A command that was written correctly. */
export type ValidCommand = NonNullable<ReturnType<(typeof COMMENT_SYNTAX)[keyof typeof COMMENT_SYNTAX]["read"]>>;

export type CommandOfKind<Kind extends ValidCommand["kind"]> = Extract<ValidCommand, { readonly kind: Kind }>;

interface SignalCommand
  extends Pick<OperatorCommand, "say" | "nodes" | "reason" | "acceptAlreadyTrue" | "allowIrreversible"> {
  readonly kind: "signal";
  /** The units that were named. If there are none, the pull request or issue supplies them. */
  readonly units: readonly string[];
  /** For `promote`, whether other pull requests that share these units are released whole, or may be split. */
  readonly extent?: "all" | "partial";
}

/** A command that needs SSH access. `about` holds at most one unit, and names of nodes, or for `keep` a node and an item. */
interface NodeCommand {
  readonly kind: "run";
  readonly verb: "apply" | "check" | "audit" | "keep";
  readonly about: readonly string[];
}

/** Returns true for an operand that names a unit. The name of a node has no colon. */
export function isUnitOperand(operand: string): boolean {
  return operand.includes(":");
}

function withoutArguments<const Kind extends string>(kind: Kind, does: string): CommandSyntax<{ readonly kind: Kind }> {
  return { usage: kind, does, read: ({ operands }) => (operands.length === 0 ? { kind } : null) };
}

function signal(say: OperatorCommand["say"], rest: string, does: string): CommandSyntax<SignalCommand> {
  const takesNodes = say === "retry" || say === "skip";
  return {
    usage: `${say} [UNIT…] ${rest}`.trim(),
    does,
    flags: ["reason"],
    read: ({ operands, flags, reason }) => {
      const nodes = operands.filter((operand) => takesNodes && !isUnitOperand(operand));
      const units = [...new Set(operands.filter((operand) => !nodes.includes(operand)))];
      if (say === "skip" && nodes.length === 0) return null;

      const [extent, other] = flags.filter((flag) => flag === "all" || flag === "partial");
      if (other !== undefined) return null;

      const acceptAlreadyTrue = flags.includes("accept-already-true");
      return {
        kind: "signal",
        say,
        units,
        nodes,
        reason,
        acceptAlreadyTrue,
        ...(extent && { extent }),
        ...(flags.includes("allow-irreversible") && { allowIrreversible: true }),
      };
    },
  };
}

function onNodes(verb: NodeCommand["verb"], operands: string, does: string): CommandSyntax<NodeCommand> {
  return {
    usage: `${verb} ${operands}`,
    does,
    read: ({ operands: about }) =>
      (about.length === 0 && verb !== "audit") || about.filter(isUnitOperand).length > 1
        ? null
        : { kind: "run", verb, about },
  };
}
