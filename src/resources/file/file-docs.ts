import {
  ATTRIBUTE_REASONS,
  ATTRIBUTE_VERBS,
  FILE_MISSING,
  FILE_REMOVAL_REASONS,
  IN_USE,
  MISSING_REASON,
  MODE_AND_OWNER_PARAMS,
  NOT_OBSERVED,
  PATH_IS_DIRECTORY_REASON,
  PATH_OBSTACLES,
} from "../paths/path-docs.ts";
import { WRONG_KIND_REASON } from "../paths/replaced-kind.ts";
import { DUPLICATE_LOG_REASON } from "../paths/rotated-logs.ts";
import { SSHD_REASON } from "../paths/sshd-settings.ts";
import type { ResourceDocs } from "../resource-docs.ts";
import { EXPOSED_SECRET_REASON } from "./exposed-secret.ts";

export const FILE_DOCS: ResourceDocs = {
  example: `- type: file
  path: /etc/motd
  content: |
    {{ node.name }} is managed by rollcall.
  mode: "0644"`,
  verbs: [
    {
      verb: "write",
      does: "writes the file in a private directory beside it, sets owner and mode there, and renames it into place",
      params: {
        ...MODE_AND_OWNER_PARAMS,
        sha256: "of the new content",
        size: "size of the new content in bytes",
        purges: "set if it replaces a directory",
      },
    },
    ...ATTRIBUTE_VERBS,
    { verb: "remove", does: "removes the file, or the link", params: {} },
  ],
  reasons: [
    MISSING_REASON,
    { codes: ["content"], severity: "drift", means: "the content differs" },
    ...ATTRIBUTE_REASONS,
    ...FILE_REMOVAL_REASONS,
    FILE_MISSING,
    ...PATH_OBSTACLES,
    PATH_IS_DIRECTORY_REASON,
    { codes: ["unreadable"], severity: "error", means: "the content could not be read" },
    EXPOSED_SECRET_REASON,
    WRONG_KIND_REASON,
    SSHD_REASON,
    DUPLICATE_LOG_REASON,
    IN_USE,
    NOT_OBSERVED,
  ],
};
