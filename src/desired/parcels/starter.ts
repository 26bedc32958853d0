import { runtimeOf } from "../../resources/upgrade/runtimes/index.ts";
import { plain } from "../edit/yaml-text.ts";
import { type Profile, programOf } from "../schema/profile.ts";

/** Returns the files of a new command parcel: a working example that is harmless if registered unchanged. */
export function starterFiles(id: string, target: string): { readonly manifest: string; readonly payload: string } {
  return { manifest: manifest(id, target), payload: "greeting = hello\n" };
}

const manifest = (
  id: string,
  target: string,
) => `# A change that happens once on each target. Then run: rollcall register ${id}
id: ${plain(id)}
title: Install the example settings

# Nodes, or class:NAME, role:NAME, label:KEY=VALUE, all.
targets: [${plain(target)}]

# Exits 0 exactly where the change is in place. It runs first, and again after apply.
verify: cmp "$PAYLOAD/example.conf" /etc/example.conf

# Makes the change. It runs only where verify fails. Files under payload/ are in $PAYLOAD.
apply: install -m 0644 "$PAYLOAD/example.conf" /etc/example.conf

# Takes it back. Files under backup: are kept in $STATE/before before apply runs.
rollback: rm -f /etc/example.conf

# risky: one node first, then one of another class, then the rest. safe: all at once.
risk: risky
`;

/**
 * Returns the manifest of a new upgrade parcel for a profile. The user must fill in the URL and checksum before
 * registering it.
 */
export function starterUpgrade(id: string, profile: string, runs: Pick<Profile, "runtime" | "install_target">): string {
  const program = programOf(runs).replace(/^.*\//, "");
  return `# A new version of a running service. Then run: rollcall register ${id}
id: ${plain(id)}
title: Upgrade ${profile}
kind: upgrade
profile: ${plain(profile)}

# What the service says of itself afterwards.
target_version: v1.0.0
${runtimeOf(runs.runtime).draft(program)}
binary_name: ${plain(program)}

# rolling: some at a time. canary: one first, then the others. all_at_once.
strategy: { type: rolling, batch_size: 1 }
`;
}

export function starterPatch(id: string): string {
  return `# Installs package updates once, on a canary first. Then run: rollcall register ${id}
id: ${plain(id)}
title: Package updates
kind: patch
targets: [all]
updates: all # or security
exclude: [] # such as "postgresql-*"
reboot: if-needed # or never
`;
}
