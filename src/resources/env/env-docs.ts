import { EXPOSED_SECRET_REASON } from "../file/exposed-secret.ts";
import {
  ATTRIBUTE_REASONS,
  ATTRIBUTE_VERBS,
  FILE_REMOVAL_REASONS,
  MISSING_REASON,
  MODE_AND_OWNER_PARAMS,
  NOT_OBSERVED,
  PATH_IS_DIRECTORY_REASON,
  PATH_OBSTACLES,
} from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const ENV_DOCS: ResourceDocs = {
  example: `- type: env
  path: /etc/api/env
  vars:
    LOG_LEVEL: info
    API_TOKEN: { secret_ref: "env:API_TOKEN" }
  group: api`,
  verbs: [
    {
      verb: "write",
      does: "writes the whole file, as a file resource is written",
      params: {
        ...MODE_AND_OWNER_PARAMS,
        vars: "names of the variables that differ; never a value",
        removes: "names of the variables that only the node's file has",
        secrets: "secrets missing in this run; a run that has them writes the file",
      },
    },
    ...ATTRIBUTE_VERBS,
    { verb: "remove", does: "removes the file, or the link", params: {} },
    { verb: "noop", does: "only reported", params: { secrets: "secrets missing in this run" } },
  ],
  reasons: [
    MISSING_REASON,
    { codes: ["vars"], severity: "drift", means: "a variable is missing, not declared, or has another value" },
    {
      codes: ["secret-rotated"],
      severity: "drift",
      means: "a secret has a new value, or differs in a file that rollcall has not written yet",
    },
    {
      codes: ["malformed"],
      severity: "drift",
      means: "the existing file is not valid in its format, or programs may read it differently",
    },
    ...ATTRIBUTE_REASONS,
    ...FILE_REMOVAL_REASONS,
    {
      codes: ["secret-absent"],
      severity: "warn",
      means: "this run lacks a secret and does not change the file; `drift` if more than the secret differs",
    },
    { codes: ["secret-unfit"], severity: "error", means: "a secret has a value that an environment file cannot hold" },
    EXPOSED_SECRET_REASON,
    ...PATH_OBSTACLES,
    PATH_IS_DIRECTORY_REASON,
    NOT_OBSERVED,
  ],
};
