import { resolve } from "node:path";
import { expect, it } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { isDeep } from "../../tiers.ts";
import { startComposeFleet } from "../compose/support/compose-fleet.ts";
import { installCondaPackages } from "../conda-packages.ts";

const PACKAGES = ["act=0.2.87", "nodejs=24"];
const LONG = { timeoutMs: 1_500_000 };

/** Each case names a script, the last of its steps to run, and further arguments. */
const WHOLE = [
  [
    "take the commits of an application to a stack on a node, and fail its job with a release",
    "guide-scenario.ts",
    "applicationReleases",
    "team",
  ],
  ["take one person through the guide, an incident and a rollback by comment", "guide-scenario.ts", "laterRollback"],
  ["take a team through the guide and two incidents", "guide-scenario.ts", "membersIncident", "team"],
  ["pass the owner's first day", "first-day-scenario.ts", "refusal"],
  ["pass the owner's first day on the free plan", "first-day-scenario.ts", "refusal", "free"],
  ["take a fleet with written counters through five merged pull requests", "scenario.ts", "cancelledRun"],
  [
    "let a team edit, roll back, overlap, revert, keep, register and cancel without a clone or a number",
    "team-scenario.ts",
    "parcelFromBrowser",
  ],
];
const SAMPLE = [
  ["take one person through the guide and an incident", "guide-scenario.ts", "administratorsIncident"],
  ["plan and apply a team's first pull requests", "team-scenario.ts", "editsWithoutNumbers"],
];

it.for(isDeep ? WHOLE : SAMPLE)(
  "under act, the generated workflows %s",
  { timeout: 1_800_000 },
  async ([, file, last, ...more], { skip }) => {
    skip(process.platform !== "linux" || process.getuid?.() !== 0, "real nodes need root on Linux");
    const tools = await installCondaPackages(PACKAGES);
    skip(tools === null, "act could not be installed from conda-forge");
    expect(await runProcess("test/fleet/fleet.sh", ["image"], LONG)).toMatchObject({ code: 0 });
    // The scenario has no route, so the images of its Docker nodes must be built before it.
    if (last === "applicationReleases") await (await startComposeFleet("act-app", 0)).stop();

    // act opens a socket to a public address at every start, so everything runs in a network namespace without a route.
    const isolated = ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
    const scenario = [
      process.execPath,
      "--import",
      resolve("test/support/loader/register.mjs"),
      `test/slow/github/${file}`,
      last,
      ...more,
    ];
    const env = { ...process.env, PATH: `${tools}/bin:${process.env.PATH}` };
    const { code, stdout, stderr } = await runProcess("unshare", [...isolated, ...scenario], { ...LONG, env });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toContain(`passed: ${last}`);
  },
);
