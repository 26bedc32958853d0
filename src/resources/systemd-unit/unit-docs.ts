import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ReasonDoc, ResourceDocs } from "../resource-docs.ts";

const DUE = {
  restart: "true: it is restarted, or started if it is stopped",
  reload: "true: it is reloaded",
  may_restart: "true: the reload is implied, and the unit is restarted if it cannot reload",
  because: "ids of the changed resources that cause it",
  daemon_reload: "true: the manager reads its files again first",
} as const;

const STATE_REASONS: readonly ReasonDoc[] = [
  {
    codes: ["inactive", "failed", "deactivating", "maintenance"],
    severity: "drift",
    means: "started is declared, but systemd reports this state; after `failed` its result, such as `exit-code`",
  },
  {
    codes: [
      "exit-code",
      "signal",
      "core-dump",
      "timeout",
      "watchdog",
      "start-limit-hit",
      "oom-kill",
      "resources",
      "protocol",
    ],
    severity: "drift",
    means: "how it failed; next to an error, its cause",
  },
  { codes: ["init-script"], severity: "drift", means: "the links of its init script in /etc/rc?.d differ" },
  { codes: ["oneshot-stopped"], severity: "drift", means: "a oneshot unit with RemainAfterExit=yes was stopped" },
  {
    codes: ["condition-not-met"],
    severity: "drift",
    means: "the last start was skipped because a Condition= was not met",
  },
  {
    codes: ["active", "activating", "reloading", "refreshing"],
    severity: "drift",
    means: "stopped is declared, but systemd reports this state",
  },
  {
    codes: ["not-found"],
    severity: "drift",
    means: "it does not exist yet, but an earlier resource of this run may provide it",
  },
];

const ENABLEMENT_REASONS: readonly ReasonDoc[] = [
  {
    codes: ["disabled", "indirect", "linked", "linked-runtime", "enabled-runtime", "masked-runtime", "static"],
    severity: "drift",
    means: "enabled is declared, but systemd reports this state: it would not start at boot",
  },
  {
    codes: ["enablement-due"],
    severity: "drift",
    means:
      "its links are not those of [Install], or the unit file changes in this run, or changed in one that was interrupted: the links become what [Install] says now",
  },
  { codes: ["enabled"], severity: "drift", means: "disabled is declared, but it would start at boot" },
];

const DUE_REASONS: readonly ReasonDoc[] = [
  {
    codes: ["restart-due", "reload-due"],
    severity: "drift",
    means: "a file it reads changes in this run, or changed in an earlier run that was interrupted",
  },
  { codes: ["daemon-reload-needed"], severity: "drift", means: "its unit files changed and need a daemon-reload" },
  {
    codes: ["source-not-loaded"],
    severity: "drift",
    means:
      "the file that it is generated from is newer than the last daemon-reload; a quadlet's service is also restarted",
  },
];

const OBSTACLES: readonly ReasonDoc[] = [
  { codes: ["activating"], severity: "warn", means: "a oneshot unit that is running" },
  { codes: ["activating"], severity: "error", means: "it is still starting; another start does not help" },
  {
    codes: ["crash-loop"],
    severity: "error",
    means: "its process exits soon after each start",
  },
  {
    codes: ["unit-not-found"],
    severity: "error",
    means: "there is no such unit, and no resource above could provide it",
  },
  {
    codes: ["overridden"],
    severity: "warn",
    means:
      "drop-ins that no role declares change the unit file that a role declares: declare them as files, or remove them",
  },
  {
    codes: ["not-listening"],
    severity: "warn",
    means: "the service has listened, and now listens on nothing; audits fail",
  },
  {
    codes: ["service-failed"],
    severity: "warn",
    means: "the service that this timer, socket or path starts has failed; audits fail",
  },
  {
    codes: ["timer-elapsed", "job-blocked"],
    severity: "warn",
    means: "this timer has no next time, or its service has been running for two of its times; audits fail",
  },
  {
    codes: ["not-in-force"],
    severity: "drift",
    means: "a container or service still uses the directory that this mount hides",
  },
  { codes: ["unit-file-missing"], severity: "error", means: "its unit_file does not exist" },
  {
    codes: ["unit-masked"],
    severity: "error",
    means: "it is masked; rollcall does not unmask units",
  },
  { codes: ["bad-setting", "error"], severity: "error", means: "systemd rejects its unit files" },
  {
    codes: ["cannot-be-enabled", "generated", "transient", "bad"],
    severity: "error",
    means: "it cannot be enabled: it has no [Install] section, or is generated, like a quadlet",
  },
  {
    codes: ["oneshot-leaves-no-trace"],
    severity: "error",
    means: "it does not stay active after it ran: add RemainAfterExit=yes, or declare only enabled",
  },
  {
    codes: ["manager-unreachable"],
    severity: "error",
    means: "its systemd manager does not answer; its state is unknown",
  },
  {
    codes: ["manager-unreachable"],
    severity: "drift",
    means: "the same, but an earlier resource of this run may start its manager",
  },
  { codes: ["no-systemd"], severity: "error", means: "the node has no systemd" },
  NOT_OBSERVED,
];

export const UNIT_DOCS: ResourceDocs = {
  example: `- type: systemd_unit
  name: caddy.service
  state: started
  enabled: true
  reload_on: ["file:/etc/caddy/Caddyfile"]`,
  verbs: [
    {
      verb: "start",
      does: "starts, restarts or reloads it; enables or disables it first if that differs too",
      params: {
        ...DUE,
        units: "its failed parts, which are started too",
        validates: "the proxies that systemd restarts with it, each as `unit` with its `validate` command as `run`",
        enable: "true: it is enabled; false: disabled",
      },
    },
    {
      verb: "stop",
      does: "stops it, then enables or disables it if that differs too",
      params: { enable: "true: it is enabled; false: disabled", daemon_reload: DUE.daemon_reload },
    },
    { verb: "enable", does: "enables it, when nothing else differs", params: {} },
    { verb: "disable", does: "disables it, when nothing else differs", params: {} },
    { verb: "noop", does: "only reported: it is already starting or running", params: {} },
  ],
  reasons: [
    {
      codes: ["part-failed"],
      severity: "drift",
      means:
        "It only groups other units, and one that is `PartOf=` it has failed. `apply` starts that part, and `drift.heal` does not.",
    },
    ...STATE_REASONS,
    ...ENABLEMENT_REASONS,
    ...DUE_REASONS,
    ...OBSTACLES,
  ],
};
