import { runtimeOf } from "../../resources/upgrade/runtimes/index.ts";
import { formatYamlString } from "../edit/yaml-text.ts";
import { type Profile, upgradeTargetOf } from "../schema/profile.ts";

/** Returns the manifest of a new command parcel: a working example that is harmless if registered unchanged. */
export function newCommandManifest(id: string, target: string): string {
  return `# A change that happens once on each target. Then run: rollcall parcel register ${id}
id: ${formatYamlString(id)}
title: Install the example settings

# Nodes, or class:NAME, role:NAME, group:NAME, label:KEY=VALUE, all.
targets: [${formatYamlString(target)}]

# Exits 0 exactly where the change is in place. It runs first, and again after apply.
verify: grep -qx 'greeting = hello' /etc/example.conf

# Makes the change. It runs only where verify fails. Files that you put under payload/ are in $PAYLOAD.
apply: echo 'greeting = hello' > /etc/example.conf

# Takes it back. Files under backup: are kept in $STATE/before before apply runs.
rollback: rm -f /etc/example.conf

# risky: one node first, then one of another class, then the rest. safe: all at once.
risk: risky
`;
}

/**
 * Returns the manifest of a new upgrade parcel for a profile. The user must fill in the URL and checksum before
 * registering it.
 */
export function newUpgradeManifest(
  id: string,
  profile: string,
  runs: Pick<Profile, "runtime" | "install_target">,
): string {
  const program = upgradeTargetOf(runs).replace(/^.*\//, "");
  return `# A new version of a running service. Then run: rollcall parcel register ${id}
id: ${formatYamlString(id)}
title: Upgrade ${profile}
kind: upgrade
profile: ${formatYamlString(profile)}

# What the service says of itself afterwards.
target_version: v1.0.0
${runtimeOf(runs.runtime).draft(program)}
binary_name: ${formatYamlString(program)}

# Configs to write, each from a file in templates/.
# config_changes: [{ path: /etc/example.conf, template: example.conf }]

# none, compatible, or breaking if the old version cannot read the new data.
# breaking needs strategy type canary, a recovery_plan and acknowledge_state_risk: true.
state_compatibility: { migration_type: none }

# rolling: some at a time. canary: one first, then the others. all_at_once.
strategy: { type: rolling, batch_size: 1 }
`;
}

/** Returns the manifest of a new group of these upgrades, in this order. */
export function newGroupManifest(
  id: string,
  upgrades: readonly { readonly id: string; readonly profile: string; readonly version: string }[],
): string {
  const versions = upgrades.map(
    ({ profile, version }) => `  ${formatYamlString(profile)}: ${formatYamlString(version)}`,
  );
  const components = upgrades.map(
    (upgrade, index) =>
      `  - { component: ${formatYamlString(upgrade.profile)}, index: ${index}, upgrade: ${formatYamlString(upgrade.id)} }`,
  );
  return `# Upgrades of several services, one after the other. Then run: rollcall parcel register ${id}
id: ${formatYamlString(id)}
kind: group

# If one fails. manual: wait for an operator. partial_ok: keep the earlier ones. rollback_all: roll all back.
failure_policy: manual

desired_versions:
${versions.join("\n")}

# Each starts when the one before it is healthy on all nodes.
component_order:
${components.join("\n")}
`;
}

export function newPatchManifest(id: string): string {
  return `# Installs package updates once, on a canary first. Then run: rollcall parcel register ${id}
id: ${formatYamlString(id)}
title: Package updates
kind: patch
targets: [all]
updates: all # or security
exclude: [] # such as "postgresql-*"
reboot: if-needed # or never
restart: if-needed # services that have replaced files loaded; or never
autoremove: kernels # or all, or never
# window: "Sat-Sun 02:00-05:00 Europe/Berlin"
`;
}
