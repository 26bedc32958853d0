import type { ReasonDoc, ResourceVerbDoc } from "../resource-docs.ts";

/** The documentation of the mode, owner and group parameters, shared by all resource types that own a path. */
export const MODE_AND_OWNER_PARAMS = {
  mode: "four octal digits",
  owner: "a name or a number",
  group: "a name or a number",
} as const;

export const ATTRIBUTE_VERBS: readonly ResourceVerbDoc[] = [
  { verb: "chmod", does: "sets the mode, when nothing else differs", params: { mode: MODE_AND_OWNER_PARAMS.mode } },
  { verb: "chown", does: "sets owner and group, then the mode, which chown may clear", params: MODE_AND_OWNER_PARAMS },
];

export const ATTRIBUTE_REASONS: readonly ReasonDoc[] = [
  { codes: ["owner", "group", "mode"], severity: "drift", means: "the node has another value than the declared one" },
  {
    codes: ["acl"],
    severity: "drift",
    means:
      "an ACL lets in others than the declared mode does, or the node has no `getfacl` to tell; any other ACL is kept",
  },
];

export const FILE_REMOVAL_REASONS: readonly ReasonDoc[] = [
  { codes: ["exists"], severity: "drift", means: "a file exists, but absent is declared" },
  {
    codes: ["link"],
    severity: "drift",
    means: "a link exists, but absent is declared; only the link is removed, not its target",
  },
];

export const MISSING_REASON: ReasonDoc = { codes: ["missing"], severity: "drift", means: "it does not exist" };

export const PATH_OBSTACLES: readonly ReasonDoc[] = [
  {
    codes: ["link-in-the-way"],
    severity: "error",
    means: "the path is a link; rollcall does not write through it or replace it",
  },
  {
    codes: ["special-in-the-way"],
    severity: "error",
    means: "the path is a device, a socket or a pipe",
  },
  {
    codes: ["parent-missing"],
    severity: "error",
    means: "the parent directory does not exist, and no earlier resource creates it",
  },
  {
    codes: ["unsafe-path"],
    severity: "error",
    means: "another user could redirect what root writes, through the named directory",
  },
];

export const PATH_IS_DIRECTORY_REASON: ReasonDoc = {
  codes: ["directory-in-the-way"],
  severity: "error",
  means: "the path is a directory",
};

export const NOT_OBSERVED: ReasonDoc = {
  codes: ["not-observed"],
  severity: "error",
  means: "the node did not answer the question",
};

export const EXISTS_REASON: ReasonDoc = {
  codes: ["exists"],
  severity: "drift",
  means: "it exists, but absent is declared",
};

export const FILE_MISSING: ReasonDoc = {
  codes: ["file-missing"],
  severity: "error",
  means: "the file does not exist, and this resource does not create it",
};

export const IN_USE: ReasonDoc = {
  codes: ["in-use"],
  severity: "error",
  means: "the removal would take something that the named resource declares or needs; change or remove that one too",
};
