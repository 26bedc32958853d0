import { BACKUP_DIRECTORY } from "../../model/data/data-status.ts";
import type { DeclaredResource, WrittenResource } from "../contract.ts";
import { BACKUP_ENV_FILE } from "../data/node-records.ts";
import { asEnv } from "../env/env-spec.ts";
import { type BackupSpec, DEFAULTS } from "./backup-spec.ts";

const TIMER = "rollcall-backup.timer";
const TIMER_FILE = `/etc/systemd/system/${TIMER}`;
const SERVICE_FILE = "/etc/systemd/system/rollcall-backup.service";

/** A job that hangs would block its timer, so it ends before the next night. */
const SERVICE = `[Unit]
Description=Back up the data of this node
After=network-online.target docker.service
Wants=network-online.target
ConditionPathExists=${BACKUP_DIRECTORY}/env

[Service]
Type=oneshot
ExecStart=/bin/sh ${BACKUP_DIRECTORY}/backup scheduled
ExecStopPost=/bin/sh ${BACKUP_DIRECTORY}/backup clean-up
TimeoutStartSec=23h
Nice=10
`;

function timerText({ schedule = DEFAULTS.schedule }: BackupSpec): string {
  return `[Unit]
Description=Back up the data of this node

[Timer]
OnCalendar=${schedule}
RandomizedDelaySec=30min
FixedRandomDelay=true
Persistent=true

[Install]
WantedBy=timers.target
`;
}

/** Role digests include the parts, so their form must not change. The secrets are only in the first. */
export function expandBackup(spec: BackupSpec): readonly WrittenResource[] | null {
  const { type, id, repository, password, env, schedule, retention, max_stall, state } = spec;
  if (state === "absent")
    return [
      { type: "systemd_unit", name: TIMER, state: "stopped", enabled: "false" },
      { type, id, state },
      ...[TIMER_FILE, SERVICE_FILE, BACKUP_ENV_FILE].map((path): WrittenResource => ({ type: "file", path, state })),
    ];
  if (repository === undefined || password === undefined || spec.external !== undefined) return null;

  const vars = { ...env, RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: password };
  const asText = (ms: number | undefined): string | undefined => (ms === undefined ? undefined : `${ms}ms`);
  return [
    { type: "env", path: BACKUP_ENV_FILE, mode: "0600", vars },
    { type, id, repository, schedule, retention: asText(retention), max_stall: asText(max_stall) },
    { type: "file", path: SERVICE_FILE, content: SERVICE },
    { type: "file", path: TIMER_FILE, content: timerText(spec) },
    { type: "systemd_unit", name: TIMER, state: "started", enabled: "true", unit_file: TIMER_FILE },
  ];
}

/** Points the part with the repository's address at a directory of the node, and returns any other resource as it is. */
export function withLocalRepository(resource: DeclaredResource): DeclaredResource {
  const spec = asEnv(resource.spec);
  if (spec?.path !== BACKUP_ENV_FILE) return resource;
  const vars = { ...spec.vars, RESTIC_REPOSITORY: "/var/backups/rollcall" };
  return { ...resource, spec: { ...spec, vars } as typeof spec };
}
