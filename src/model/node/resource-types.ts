// Generated from src/resources/ by `npm run schemas`.
export const RESOURCE_TYPES = [
  "command",
  "directory",
  "env",
  "file",
  "package",
  "systemd_unit",
  "user",
  "health",
  "procedure",
  "patch",
  "session",
  "upgrade",
  "upgrade_config",
] as const;
