// The types that a role may declare. Schemas, docs and the contract test follow from this list.
export { command } from "./command/command.ts";
export { directory } from "./directory/directory.ts";
export { env } from "./env/env.ts";
export { file } from "./file/file.ts";
export { packageType } from "./package/package.ts";
export { systemdUnit } from "./systemd-unit/systemd-unit.ts";
export { user } from "./user/user.ts";
