import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const UPGRADE_DOCS: ResourceDocs = {
  example: "",
  verbs: [
    {
      verb: "upgrade",
      does: "replaces program and configs, in eight actions",
      params: {
        from: "the version that runs",
        to: "the declared version",
        program: "the file or the container that is replaced",
        configs_only: "set if the program stays",
        service: "what is stopped and started for it",
        validates: "the proxies that stop for it, each as `unit` with its `validate` command as `run`",
        reason: "what should be known before it is replaced, such as a package that owns the program",
      },
    },
    {
      verb: "install",
      does: "puts the deployed program and configs on a new machine, before its role starts the service",
      params: { to: "the deployed version", program: "the file that is replaced" },
    },
    {
      verb: "run",
      does: "asks for its health once more; the service is not touched",
      params: { version: "the version that runs" },
    },
  ],
  reasons: [
    { codes: ["program"], severity: "drift", means: "the program has another checksum, the container another image" },
    { codes: ["config"], severity: "drift", means: "a config file has other content" },
    { codes: ["not-running"], severity: "drift", means: "the service does not run" },
    { codes: ["old-process"], severity: "drift", means: "the service still runs the file that was replaced" },
    { codes: ["version"], severity: "drift", means: "the running service says another version than the declared one" },
    { codes: ["health-unknown"], severity: "drift", means: "nobody has seen it healthy since the upgrade" },
    { codes: ["upgraded"], severity: "drift", means: "it is to be rolled back, and something of it is still there" },
    { codes: ["no-service", "no-program"], severity: "error", means: "the node does not run the profile" },
    { codes: ["unhealthy"], severity: "error", means: "a health check of the profile fails" },
    { codes: ["not-recovered"], severity: "error", means: "it is rolled back, but the service is down or unhealthy" },
    { codes: ["backup-running"], severity: "error", means: "the old container, NAME.bak, runs beside the new one" },
    { codes: ["other-version"], severity: "error", means: "it runs a version that the upgrade does not start from" },
    NOT_OBSERVED,
  ],
};

export const UPGRADE_CONFIG_DOCS: ResourceDocs = {
  example: "",
  verbs: [
    { verb: "write", does: "written by the upgrade", params: { sha256: "of the new content", size: "in bytes" } },
  ],
  reasons: [
    { codes: ["missing", "content"], severity: "drift", means: "its content is not the declared one" },
    NOT_OBSERVED,
  ],
};
