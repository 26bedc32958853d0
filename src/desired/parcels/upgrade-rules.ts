import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { type ProblemText, problemAt } from "../problem-at.ts";
import type { StrategyKeys, UpgradeKeys } from "../schema/parcel.ts";
import type { PayloadFile } from "./parcel.ts";
import { parseImageDigest } from "./upgrade.ts";

const WAVES = { type: "waves" } as const satisfies StrategyKeys;

export type LocatedProblem = readonly [at: YamlPath, problem: ProblemText];

/** Returns all problems that can be found in an upgrade manifest without reading other fleet files. */
export function upgradeProblems(
  source: YamlSource,
  keys: UpgradeKeys,
  templates: readonly PayloadFile[],
): readonly Diagnostic[] {
  const found = [
    ...versions(keys),
    ...artifact(keys),
    ...archive(keys),
    ...breaking(keys),
    ...configs(keys, templates),
    ...strategyProblems(keys),
  ];
  return found.map(([at, problem]) => problemAt(source, at, "value", problem));
}

function versions({
  source_version: from = [],
  target_version: to,
  config_changes,
  target_url,
}: UpgradeKeys): LocatedProblem[] {
  if (!from.includes(to) || (config_changes.length > 0 && target_url === undefined)) return [];
  const message = `source_version and target_version both have ${to}`;
  const hint =
    "Correct one of the versions. To change only configuration files, list them under `config_changes` and omit `target_url`.";
  return [[["target_version"], { code: "same-version", message, hint }]];
}

function artifact({ target_url: url, target_checksum: checksum, config_changes }: UpgradeKeys): LocatedProblem[] {
  if (url === undefined && checksum !== undefined)
    return [[["target_checksum"], withoutUrl("a checksum requires the URL of its file")]];
  if (url === undefined && config_changes.length === 0)
    return [[["target_version"], withoutUrl("the upgrade installs neither a program nor configuration files")]];
  if (typeof url === "object" && Object.keys(url).length === 0)
    return [[["target_url"], withoutUrl("`target_url` lists no architecture")]];

  const images = typeof url === "object" ? Object.values(url) : [{ url: url ?? "", checksum }];
  const other = images.find((image) => image.checksum !== undefined && isOther(image.url, image.checksum));
  if (other !== undefined) {
    const message = `the digest in ${other.url} differs from ${other.checksum}`;
    const hint =
      "Specify the digest only in the URL. An image's ID is not its digest; `docker pull` prints the digest.";
    return [[["target_url"], { code: "two-checksums", message, hint }]];
  }

  if (typeof url === "string" && checksum === undefined && parseImageDigest(url) === undefined) {
    const message = "target_checksum is missing: without it any file would be installed";
    return [[["target_url"], { code: "missing-checksum", message, hint: "Add target_checksum: sha256:…" }]];
  }

  if (typeof url === "object" && checksum !== undefined) {
    const hint = "Remove `target_checksum`: each architecture has its own checksum.";
    return [
      [["target_checksum"], { code: "unused-key", message: "`target_url` already contains the checksums", hint }],
    ];
  }
  return [];
}

function archive({ target_url: url = {}, archive_member }: UpgradeKeys): LocatedProblem[] {
  const urls = typeof url === "string" ? [url] : Object.values(url).map((artifact) => artifact.url);
  if (archive_member === undefined || urls.some((url) => parseImageDigest(url) === undefined)) return [];
  return [
    [
      ["archive_member"],
      { code: "unused-key", message: "archive_member has no effect without an archive", hint: "Remove it." },
    ],
  ];
}

function isOther(url: string, checksum: string): boolean {
  const digest = parseImageDigest(url);
  return digest !== undefined && checksum !== `sha256:${digest}`;
}

function withoutUrl(message: string): ProblemText {
  return { code: "missing-key", message, hint: "Add `target_url`." };
}

function breaking(keys: UpgradeKeys): LocatedProblem[] {
  const { state_compatibility, recovery_plan, acknowledge_state_risk, strategy = WAVES } = keys;
  const at = ["state_compatibility", "migration_type"];
  const type = state_compatibility.migration_type;
  const code = "breaking-upgrade";

  if (type === "compatible" && strategy.type !== "canary" && strategy.type !== "waves") {
    const message = "the upgrade changes the format of the state, and no canary tests it first";
    const hint = "Consider `strategy: { type: canary }`.";
    return [[at, { code: "canary-recommended", severity: "warning", message, hint }]];
  }
  if (type !== "breaking") return [];

  const missed: [boolean, string, string][] = [
    [recovery_plan === undefined, "a recovery_plan", "Describe how to repair a node in `recovery_plan`."],
    [strategy.type !== "canary", "a canary", "Set `strategy: { type: canary }`."],
    [
      acknowledge_state_risk !== true,
      "acknowledge_state_risk: true",
      "Set this key to confirm that the old version might not start on the migrated state.",
    ],
  ];
  return missed.flatMap(([isMissed, what, hint]) =>
    isMissed ? [[at, { code, message: `a breaking upgrade needs ${what}`, hint }] as const] : [],
  );
}

function configs({ config_changes }: UpgradeKeys, templates: readonly PayloadFile[]): LocatedProblem[] {
  const names = new Set(templates.map(({ name }) => name));
  const paths = config_changes.map(({ path }) => path);
  return config_changes.flatMap(({ path, template }, index): LocatedProblem[] => {
    const found: LocatedProblem[] = [];
    if (!names.has(template)) {
      const message = `there is no file templates/${template}`;
      found.push([["config_changes", index, "template"], { code: "missing-template", message, hint: "Add it." }]);
    }

    if (paths.indexOf(path) !== index) {
      const message = `${path} is listed twice`;
      found.push([
        ["config_changes", index, "path"],
        { code: "repeated-path", message, hint: "Remove the duplicate entry." },
      ]);
    }
    return found;
  });
}

const OPTIONS = {
  batch_size: ["rolling", "canary"],
  canary_size: ["canary"],
  force_continue: ["all_at_once"],
  skip_validation: ["all_at_once"],
} as const;

/** Rejects options that the chosen strategy ignores, because the author presumably relies on them. */
export function strategyProblems({ strategy = WAVES }: Pick<UpgradeKeys, "strategy">): LocatedProblem[] {
  return Object.entries(OPTIONS).flatMap(([key, types]): LocatedProblem[] => {
    const isUnused =
      strategy[key as keyof typeof OPTIONS] !== undefined && !types.some((type) => type === strategy.type);
    if (!isUnused) return [];
    const message = `${key} has no effect with type: ${strategy.type}`;
    const hint = `Remove \`${key}\`, or set \`type\` to ${types.join(" or ")}.`;
    return [[["strategy", key], { code: "unused-key", message, hint }]];
  });
}
