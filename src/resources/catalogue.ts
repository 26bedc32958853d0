// The types that a role may declare. Schemas, docs and the contract test follow from this list.

export { ansibleRole } from "./ansible-role/ansible-role.ts";
export { assert } from "./assert/assert.ts";
export { backup } from "./backup/backup.ts";
export { block } from "./block/block.ts";
export { certificate } from "./certificate/certificate.ts";
export { command } from "./command/command.ts";
export { compose } from "./compose/compose.ts";
export { cron } from "./cron/cron.ts";
export { directory } from "./directory/directory.ts";
export { download } from "./download/download.ts";
export { env } from "./env/env.ts";
export { file } from "./file/file.ts";
export { git } from "./git/git.ts";
export { group } from "./group/group.ts";
export { line } from "./line/line.ts";
export { link } from "./link/link.ts";
export { packageType } from "./package/package.ts";
export { packageRepository } from "./package-repository/package-repository.ts";
export { selfCheck } from "./self-check/self-check.ts";
export { sysctl } from "./sysctl/sysctl.ts";
export { systemdUnit } from "./systemd-unit/systemd-unit.ts";
export { user } from "./user/user.ts";
