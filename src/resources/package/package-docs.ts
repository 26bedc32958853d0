import { DNF5_REASON } from "../dnf5.ts";
import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

const NAME = { name: "as declared" };

/** The dpkg states of a partly installed package, from dpkg-query(1). */
const HALF_THERE = ["half-installed", "unpacked", "half-configured", "triggers-awaited", "triggers-pending"] as const;

export const PACKAGE_DOCS: ResourceDocs = {
  example: `- type: package
  name: caddy
  version: 2.6.2-5`,
  verbs: [
    {
      verb: "install",
      does: "installs it with apt or dnf, without prompts; waits for their locks and keeps edited configuration files",
      params: {
        ...NAME,
        version: "the version that a role of the node declares, if any",
        recommends: "as a role of the node declares it",
        repair: "true: an interrupted installation is finished first",
      },
    },
    {
      verb: "upgrade",
      does: "installs the declared version, even if it is older",
      params: {
        ...NAME,
        version: "as declared",
        from: "the installed version",
        downgrade: "true: the declared version is older",
      },
    },
    { verb: "write", does: "sets or lifts the hold, and marks it as manually installed", params: NAME },
    {
      verb: "remove",
      does: "removes it with apt or dnf; its configuration files stay",
      params: { ...NAME, from: "the installed version" },
    },
  ],
  reasons: [
    DNF5_REASON,
    { codes: ["missing"], severity: "drift", means: "not installed, or only for another architecture" },
    {
      codes: ["config-files", "not-installed"],
      severity: "drift",
      means: "it was removed, but dpkg still lists it",
    },
    { codes: HALF_THERE, severity: "drift", means: "dpkg was interrupted or failed" },
    { codes: ["version"], severity: "drift", means: "another version is installed" },
    { codes: ["installed"], severity: "drift", means: "installed, but absent is declared" },
    {
      codes: ["package-held"],
      severity: "error",
      means: "it is on hold on the node; declare `hold: true` or `hold: false` to let rollcall change or remove it",
    },
    {
      codes: ["virtual-version"],
      severity: "error",
      means: "the name is virtual: other packages provide it, so it has no version",
    },
    { codes: ["no-dpkg"], severity: "error", means: "the node has neither dpkg nor dnf" },
    { codes: ["hold"], severity: "drift", means: "its hold differs" },
    {
      codes: ["automatic"],
      severity: "drift",
      means:
        "apt installed it as a dependency, so `autoremove` may remove it. A role that is already applied only gets a warning until it changes",
    },
    { codes: ["hold-unsupported"], severity: "error", means: "dnf has no holds; pin `version` instead" },
    NOT_OBSERVED,
  ],
};
