import { text } from "node:stream/consumers";
import { type Command, Option } from "commander";
import { originalEnvironment } from "../adapters/system/environment.ts";
import type { DraftKind } from "../desired/edit/parcel-edits.ts";
import type { RegisterFlags } from "../features/parcels/register-flags.ts";
import { recommendCommand } from "../model/next-step.ts";
import { EXIT, refused } from "../output/result.ts";
import { STEP_GATES } from "../registration/index.ts";
import type { AnalysedStep } from "../shell-analysis/analyze-shell-step.ts";
import { GENERATION_OPTION } from "./options.ts";
import type { ActionWrapper } from "./output.ts";
import { currentAuthorAndTime } from "./roster.ts";

interface Guard {
  readonly generation?: number | null;
}

interface NewFlags {
  readonly kind: "command" | "upgrade" | "group" | "patch";
  readonly profile?: string;
  readonly upgrades?: readonly string[];
  readonly from?: string;
  readonly templates?: string;
}

/** Adds the commands that create, register and withdraw parcels. */
export function addParcelCommands(program: Command, run: ActionWrapper): void {
  const parcel = program
    .command("parcel")
    .description("create, register and withdraw parcels, which are one-time changes");
  parcel
    .command("new")
    .description("write a draft parcel")
    .argument("[id]", "such as 2026-11-timeout-30; optional with --from")
    .option(...GENERATION_OPTION)
    .addOption(
      new Option("--kind <kind>", "what it does").choices(["command", "upgrade", "group", "patch"]).default("command"),
    )
    .option("--profile <name>", "for an upgrade: the service's profile")
    .option("--upgrades <id...>", "for a group: its registered upgrades, in their order")
    .option("--from <file>", "convert an upgrade manifest that has upgrade_id and chain_profile_id")
    .option("--templates <dir>", "with --from: the directory of its Go templates")
    .action(
      run(
        async (
          { editor },
          id: string | undefined,
          { generation = null, from, templates, ...flags }: Guard & NewFlags,
        ) => {
          const { runParcelNew, runParcelConvert } = await import("../features/parcels/parcel-edit.ts");
          if (from !== undefined) {
            const manifest = (await import("./parcels/foreign-manifest.ts")).readForeignManifest(from, templates);
            if (manifest === undefined)
              return refused(
                { code: "usage", message: `there is no file ${from}`, hint: "pass the path of the manifest to --from" },
                EXIT.usage,
              );
            return runParcelConvert(editor, manifest, { id: id ?? null, profile: flags.profile ?? null, generation });
          }

          if (id === undefined)
            return refused(
              { code: "usage", message: "the parcel's id is missing", hint: [{ do: "create-parcel" }] },
              EXIT.usage,
            );

          return runParcelNew(editor, { id, generation, draft: draftKindOf(flags) });
        },
      ),
    );

  defineRegister(parcel.command("register"), run);
  defineProof(parcel.command("proof"), run);
  parcel
    .command("withdraw")
    .description("stop rolling out a parcel; nodes keep what they have")
    .argument("<id>")
    .requiredOption("--reason <text>", "reason for the withdrawal")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, id: string, { generation = null, reason }: Guard & { readonly reason: string }) => {
        const { runParcelWithdraw } = await import("../features/parcels/parcel-edit.ts");
        return runParcelWithdraw(fleet.editor, {
          id,
          reason,
          generation,
          ...(await currentAuthorAndTime(fleet, undefined)),
        });
      }),
    );
}

function draftKindOf({ kind, profile, upgrades = [] }: NewFlags): DraftKind {
  if (kind === "upgrade") return { kind, profile: profile ?? null };
  return kind === "group" ? { kind, upgrades } : { kind };
}

function defineRegister(register: Command, run: ActionWrapper): void {
  const allowances = STEP_GATES.flatMap(({ name, overrideFlag: flag }) =>
    flag?.startsWith("--allow-") ? [new Option(flag, `bypass the gate ${name}; needs --reason`)] : [],
  );
  register
    .description("check a parcel, freeze its targets and payload, and sign it")
    .argument("<parcel>", "its id")
    .option(...GENERATION_OPTION)
    .option("--key <file>", "the SSH key file to sign with (default: ROLLCALL_SIGNING_KEY_FILE, then the SSH agent)")
    .option("--canary <node>", "the node that goes first")
    .option("--concurrent", "two nodes go first, at the same time")
    .addOption(new Option("--risk <risk>", "safe: one wave, and no rollback needed").choices(["risky", "safe"]))
    .option("--reason <text>", "reason for overriding a check, shown with the parcel")
    .action(
      run(async (fleet, id: string, flags: RegisterFlags & Record<string, unknown>) => {
        const { runRegister } = await import("../features/parcels/register.ts");
        const { registrationOptions } = await import("../features/parcels/register-flags.ts");
        const { parcelSigner } = await import("../adapters/signatures/sign-parcel.ts");
        const ports = { ...fleet, signer: parcelSigner(originalEnvironment()) };

        const allowed = allowances
          .filter((option) => flags[option.attributeName()] === true)
          .map(({ flags: flag }) => flag);
        return runRegister(
          ports,
          registrationOptions(id, { ...flags, allowed }, await currentAuthorAndTime(fleet, undefined)),
        );
      }),
    );
  for (const option of allowances) register.addOption(option);
}

const FIELDS: readonly AnalysedStep["field"][] = ["apply", "verify", "rollback"];
const SHELLS: readonly AnalysedStep["shell"][] = ["sh", "bash", "powershell"];

/** Defines `parcel proof`. It needs no repository, so authors can test a step before they put it in a parcel. */
function defineProof(proof: Command, run: ActionWrapper): void {
  proof
    .description("check whether a step can prove what it claims; reads one from stdin without STEP")
    .argument("[step...]", "shell text, one argument per step")
    .addOption(new Option("--field <field>", "field of the parcel that has the step").choices(FIELDS).default("verify"))
    .addOption(new Option("--shell <shell>", "shell that runs it; sh is dash or busybox").choices(SHELLS).default("sh"))
    .action(
      run(async (_fleet, steps: string[], given: Omit<AnalysedStep, "text">) => {
        if (steps.length === 0 && process.stdin.isTTY) return refused(NO_STEP, EXIT.usage);
        const { runProof } = await import("../features/parcels/proof.ts");
        return runProof(steps.length > 0 ? steps : [await text(process.stdin)], given);
      }),
    );
}

const NO_STEP = {
  code: "usage",
  message: "a step is missing",
  hint: [recommendCommand("parcel proof", "--", "systemctl is-active nginx")],
};
