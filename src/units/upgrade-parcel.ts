import type { DesiredState, Node } from "../desired/desired-state.ts";
import type { Parcel, Upgrade } from "../desired/parcels/parcel.ts";
import { renderConfig } from "../desired/parcels/render-config.ts";
import type { Profile } from "../desired/schema/profile.ts";
import type { FileContent } from "../model/file-content.ts";
import { withdrawStep } from "../model/next-step.ts";
import { textContent } from "../model/text-content.ts";
import { unitId } from "../model/unit.ts";
import type { DeclaredResource } from "../resources/contract.ts";
import { resourceType } from "../resources/index.ts";
import { secretRefsOf } from "../resources/marked-secrets.ts";
import { isCreatedOnly } from "../resources/paths/declared-path.ts";
import {
  type PreviousVersion,
  ROLLBACK_HEALTH_WAIT_MS,
  type UpgradeConfigSpec,
  type UpgradeSpec,
} from "../resources/upgrade/upgrade-spec.ts";
import type { ParcelBase, UpgradeUnit } from "./contract.ts";
import type { DeclaredConfig } from "./earlier-upgrades.ts";
import {
  baseArtifactsOf,
  inheritedConfigs,
  newestUpgrade,
  upgradePathOf,
  upgradesByProfile,
} from "./earlier-upgrades.ts";
import { withFirstVersions } from "./first-versions.ts";
import { ROLE_KIND } from "./role.ts";
import { serviceOf } from "./services.ts";

/** The default time for which a service is watched after an upgrade starts it. */
const HEALTH_WAIT_MS = 60_000;
/**
 * Describes how complete a rollback is for each migration type. The program and its config files are always restored.
 */
const TIERS: Readonly<Record<Upgrade["migration"], string>> = {
  none: "by itself, program and configs (tier 1)",
  compatible: "by itself, program and configs; the old version reads the new state (tier 2)",
  breaking: "by itself, program and configs; the old version may not start on the new state (tier 3)",
};

/** Returns the unit of a `kind: upgrade` parcel, which rolls back automatically on failure. */
export function upgradeUnit(base: ParcelBase, parcel: Parcel, upgrade: Upgrade, state: DesiredState): UpgradeUnit {
  const {
    fleet: { rollout },
    profiles,
  } = state;

  const profile = profiles.get(upgrade.profile);
  const inherited = inheritedConfigs(parcel, state);
  const all = (upgradesByProfile(state).get(upgrade.profile) ?? []).map(({ id }) => unitId("parcel", id));
  const own = unitId("parcel", parcel.id);
  const earlierUpgrades = all.slice(0, all.indexOf(own));
  const isStep = newestUpgrade(upgrade.profile, state)?.id !== parcel.id;
  // Only the newest upgrade's own templates are validated with the fleet.
  const unvalidated = isStep ? [...ownConfigs(parcel, upgrade), ...inherited] : inherited;

  const { strategy, migration } = upgrade;
  const { type, failure_threshold: failureThreshold = rollout.failureThreshold } = strategy;
  const batch = {
    size: strategy.batch_size ?? 1,
    canaries: strategy.canary_size ?? 1,
    seed: parcel.digest,
    force: strategy.force_continue === true,
    approval: migration === "breaking",
  };

  return {
    ...base,
    kind: "upgrade",
    strategy: type,
    policy: { canary: null, concurrent: false, failureThreshold, ...(type === "waves" ? {} : { batch }) },
    pace: { ...base.pace, interrupts: type === "waves" },
    rollback: TIERS[migration],
    refusal: parcel.refusal ?? unusableConfig(unvalidated, profile, state),
    notes: [
      ...describeUpgrade(upgrade),
      ...Object.entries(profile?.timeouts ?? {}).map(
        ([action, ms]) => `the profile sets the timeout of ${action} to ${Math.ceil(ms / 1000)} s`,
      ),
      ...inherited.map(({ path, parcel: from }) => `where ${path} differs, it is written as ${from.id} declared it`),
    ],
    recovery: recoveryOf(upgrade, profile),
    ...(profile && { health: healthOf(upgrade, profile) }),
    kin: isStep ? earlierUpgrades : all.filter((id) => id !== own),
    earlierUpgrades,
    isStep,
    isBreaking: migration === "breaking",
    onFailure: "rollback",
  };
}

export function describeUpgrade({ profile, program, version, artifacts, notes }: Upgrade): readonly string[] {
  return [
    `profile ${profile}, ${program} ${artifacts.length === 0 ? `stays ${version}, with other configs` : `becomes ${version}`}`,
    ...artifacts.map(({ architecture, url, sha256 }) => {
      const whose = architecture === "any" ? "" : `${architecture}: `;
      return `${whose}from ${url}, sha256:${sha256}`;
    }),
    ...(notes === null ? [] : [notes]),
  ];
}

/** Returns the recovery instructions for an operator, since a rollback does not restore the service's data. */
function recoveryOf({ migration, recoveryPlan }: Upgrade, profile: Profile | undefined): string {
  const state = profile?.data_dir === undefined ? "its state" : `its state in ${profile.data_dir}`;
  if (recoveryPlan !== null) return `recovery plan: ${recoveryPlan.trim()} (${state} is as the new version left it)`;
  return `${state} should suit the version before (migration_type: ${migration}); if not, restore it from a copy`;
}

/**
 * Returns an upgrade's resources: the service with its program, plus one for each changed config file so that plans
 * show it separately.
 */
export function upgradeResources(
  parcel: Parcel,
  upgrade: Upgrade,
  node: Node | null,
  state: DesiredState,
): (Pick<DeclaredResource, "spec"> & { readonly content?: FileContent })[] {
  const profile = state.profiles.get(upgrade.profile);
  if (profile === undefined) return [];

  const upgradeSpec = upgradeSpecOf(parcel, upgrade, profile, node, state);
  const previous = node && previousVersion(upgradeSpec, profile, node, state);
  const files = upgradeSpec.configs.map(({ path, content }) => {
    const own: UpgradeConfigSpec = {
      type: "upgrade_config",
      id: `upgrade_config:${path}`,
      path,
      direction: "forward",
    };
    return { spec: own, content };
  });
  return [{ spec: { ...upgradeSpec, ...(previous && { previous }) } }, ...files];
}

export function upgradeSpecOf(
  parcel: Parcel,
  upgrade: Upgrade,
  profile: Profile,
  node: Node | null,
  state: DesiredState,
): UpgradeSpec {
  const baseArtifacts = baseArtifactsOf(parcel, upgrade, state);
  return {
    type: "upgrade",
    id: `upgrade:${upgrade.program}`,
    parcel: parcel.id,
    ...serviceOf(profile),
    direction: "forward",
    version: upgrade.version,
    sources: upgrade.sources,
    artifacts: upgrade.artifacts,
    configs: node === null ? [] : renderedConfigs(parcel, upgrade, profile, node, state),
    kept: profile.configs,
    keepBackups: profile.keep_backups,
    timeouts: profile.timeouts,
    health: healthOf(upgrade, profile),
    ...(upgrade.confirm && { confirm: true }),
    ...(baseArtifacts && { baseArtifacts }),
  };
}

/** Returns whether all of an upgrade's files can be put on a node: it is signed, and its templates still render. */
export function isInstallable(parcel: Parcel, profile: Profile, node: Node, state: DesiredState): boolean {
  if (parcel.change.kind !== "upgrade" || parcel.refusal !== null) return false;
  return [...ownConfigs(parcel, parcel.change), ...inheritedConfigs(parcel, state)].every(
    (config) =>
      isManagedByRole(config.path, node, state) ||
      (config.parcel.refusal === null && rendered(config, profile, node) !== null),
  );
}

/** Describes the version to which the node returns, if this upgrade is being rolled back there. */
function previousVersion(
  undone: UpgradeSpec,
  profile: Profile,
  node: Node,
  state: DesiredState,
): PreviousVersion | null {
  const { upgrade = "", isInBackup = true } = upgradePathOf(node.name, profile.profile, state)?.previous ?? {};
  const parcel = state.parcels.get(upgrade);
  if (parcel?.change.kind !== "upgrade" || !state.upgradePaths?.rolledBack.includes(undone.parcel)) return null;

  const before = upgradeSpecOf(parcel, parcel.change, profile, node, state);
  const artifacts = before.baseArtifacts ?? before.artifacts;
  const undeclared = undone.configs.filter(({ path }) => !before.configs.some((config) => config.path === path));
  const first = undeclared.flatMap(({ path }) => firstContent(path, node, state));
  const isComplete =
    isInstallable(parcel, profile, node, state) &&
    first.length === undeclared.length &&
    (artifacts.length > 0 || undone.artifacts.length === 0);

  const files = { artifacts, configs: [...before.configs, ...first] };
  return { version: before.version, isInBackup, ...(isComplete && { files }) };
}

/** Returns the content with which a role creates a config, unless that depends on values that only a run has. */
export function firstContent(path: string, node: Node, state: DesiredState): UpgradeSpec["configs"] {
  const resource = resourcesAt(path, node, state).find(({ spec }) => isCreatedOnly(spec));
  const content = resource?.content ?? null;
  if (resource === undefined || content === null || secretRefsOf(resource).length > 0) return [];
  return [{ path, content }];
}

function healthOf({ strategy }: Upgrade, { health }: Profile): UpgradeSpec["health"] {
  const { restarts, application, sync } = health;
  if (strategy.skip_validation === true)
    return { waitMs: ROLLBACK_HEALTH_WAIT_MS, restarts, application: null, sync: null };
  return {
    waitMs: strategy.health_wait ?? HEALTH_WAIT_MS,
    restarts,
    application: application?.command ?? null,
    sync: sync?.command ?? null,
  };
}

function ownConfigs(parcel: Parcel, { configs }: Upgrade): readonly DeclaredConfig[] {
  return configs.map((config) => ({ ...config, parcel }));
}

/** Renders an upgrade's config files for a node. One that no longer renders is left out, and `unusableConfig` refuses the unit. */
function renderedConfigs(
  parcel: Parcel,
  upgrade: Upgrade,
  profile: Profile,
  node: Node,
  state: DesiredState,
): UpgradeSpec["configs"] {
  const own = ownConfigs(parcel, upgrade).flatMap((config) => {
    const content = rendered(config, profile, node);
    return content === null ? [] : { path: config.path, content };
  });

  const inherited = inheritedConfigs(parcel, state).flatMap((config) => {
    const content =
      config.parcel.refusal !== null || isManagedByRole(config.path, node, state)
        ? null
        : rendered(config, profile, node);
    return content === null ? [] : [{ path: config.path, content, inheritedFrom: config.parcel.id }];
  });
  return [...own, ...inherited];
}

function rendered({ parcel, template, overrides }: DeclaredConfig, profile: Profile, node: Node): FileContent | null {
  const file = parcel.files.find(({ name }) => name === template);
  if (file === undefined) return null;
  const result = renderConfig(parcel, file.content, node, profile, overrides);
  return "problems" in result ? null : textContent(result.text);
}

/** Returns whether a role manages this path, which it may have taken over since an earlier upgrade wrote it. */
function isManagedByRole(path: string, node: Node, state: DesiredState): boolean {
  return resourcesAt(path, node, state).some(({ spec }) => !isCreatedOnly(spec));
}

function resourcesAt(path: string, node: Node, state: DesiredState): readonly DeclaredResource[] {
  return withFirstVersions(ROLE_KIND.assignments(node, state), node, state).flatMap(({ resources }) =>
    resources.filter(({ spec }) => resourceType(spec.type).assets(spec).includes(`path:${path}`)),
  );
}

/**
 * Refuses the upgrade for all nodes if an inherited config file is unusable, since a node would otherwise get only part
 * of it.
 */
function unusableConfig(
  inherited: readonly DeclaredConfig[],
  profile: Profile | undefined,
  state: DesiredState,
): UpgradeUnit["refusal"] {
  if (profile === undefined) return null;

  for (const config of inherited) {
    const { id, refusal } = config.parcel;
    const from = `it needs ${config.path} from ${id}`;
    if (refusal !== null) return { ...refusal, detail: `${from}: ${refusal.detail}` };

    const lacking = state.nodes.find(
      (node) =>
        node.profiles.includes(profile.profile) &&
        rendered(config, profile, node) === null &&
        !isManagedByRole(config.path, node, state),
    );
    if (lacking !== undefined)
      return {
        detail: `${from}, whose template uses a variable that ${lacking.name} lacks; define it, or withdraw ${id}`,
        advice: [withdrawStep(unitId("parcel", id))],
      };
  }
  return null;
}
