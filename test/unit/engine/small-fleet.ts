import type { DesiredState } from "../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { FLEET_WITH_SECRETS, textFiles } from "../../support/desired/text-files.ts";

export interface RoleText {
  readonly requires?: readonly string[];
  readonly mode?: "enforce" | "observe";
  readonly on_release?: "keep" | "remove";
  readonly rollout?: { readonly health_wait?: string };
  readonly resources: readonly object[];
}

export const NODE = "web-01";

/** Loads a fleet with these roles and one node that has the `listed` ones. Throws if it is invalid. */
export function smallFleet(roles: Readonly<Record<string, RoleText>>, listed = Object.keys(roles)): DesiredState {
  const files: Record<string, string> = {
    "roster/fleet.yaml": FLEET_WITH_SECRETS,
    [`roster/nodes/${NODE}.yaml`]: JSON.stringify({
      name: NODE,
      class: "server",
      address: "192.0.2.1",
      roles: listed.filter((role) => role !== "host"),
    }),
  };
  for (const [role, text] of Object.entries(roles)) {
    files[`host-roles/${role}.yaml`] = JSON.stringify({ role, version: "1", description: "Test.", ...text });
  }
  const { state, diagnostics } = loadDesired(textFiles(files));
  if (state === null) throw new Error(`not valid: ${JSON.stringify(diagnostics, null, 1)}`);
  return state;
}

export const UNIT_FILE = "/etc/systemd/system/app.service";

/** A service with its directory, covering the basic resource types in apply order. */
export const APP: readonly Readonly<Record<string, unknown>>[] = [
  { type: "package", name: "tool" },
  { type: "directory", path: "/etc/app" },
  { type: "directory", path: "/etc/app/conf.d" },
  { type: "file", path: "/etc/app/conf.d/a.conf", content: "a\n" },
  { type: "env", path: "/etc/app/env", vars: { LOG: "info" } },
  { type: "file", path: UNIT_FILE, content: "[Service]\nExecStart=/bin/app\n[Install]\nWantedBy=multi-user.target\n" },
  { type: "command", run: "build the index", creates: "/var/lib/app-index" },
  { type: "systemd_unit", name: "app.service", state: "started", enabled: "true", unit_file: UNIT_FILE },
];
