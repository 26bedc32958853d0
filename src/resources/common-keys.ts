import * as z from "zod";
import { trimPath } from "../model/desired-paths.ts";
import type { ResourceTypeName } from "../model/node/drift-item.ts";
import { resourceName } from "../model/node/resource-name.ts";
import { boolean } from "../model/scalar.ts";

/** The schema of a resource's `id`, which is unique within its role and defaults to `type:name-or-path`. */
const resourceId = z
  .string()
  .max(4200)
  .regex(/^[^\s\p{Cc}]([^\p{Cc}]*[^\s\p{Cc}])?$/u, "must be one line of text")
  .optional()
  .describe("Name of the resource within its role. Default: type and name or path, such as `file:/etc/motd`.");

/** The schema of `only`, which limits a resource to some nodes. The loader strips this key from the resource. */
export const onlySelectorsSchema = z
  .array(z.string().min(1))
  .min(1, "must name a node or a selector")
  .optional()
  .describe(
    "Only for these of the role's nodes: names, class:NAME, role:NAME, group:NAME or label:KEY=VALUE, such as label:debian=12. Default: all.",
  );

export const presenceSchema = z
  .enum(["present", "absent"], { error: "must be present or absent" })
  .default("present")
  .describe("Whether it exists.");

const confirm = boolean
  .optional()
  .describe(
    "true: it may lock out SSH, so the node rolls back unless a new connection confirms it. Implied for sshd, network, firewall, sudo, PAM and keys.",
  );

export const unitNames = z
  .array(
    z
      .string()
      .regex(
        /^([\w:.\\@-]+\.[a-z]+|compose:[\w-]+(\/[\w.-]+)?)$/,
        "must be a full unit name such as nginx.service, or a stack such as compose:shop",
      ),
  )
  .optional();

/** The keys common to all resource types. */
export const commonKeys = {
  id: resourceId,
  confirm,
  only: onlySelectorsSchema,
  restarts: unitNames.describe(
    "Services to restart when it changes: units, `compose:STACK` or `compose:STACK/SERVICE`. Each must be declared started or stopped, below or in another role of the node. A stopped one stays stopped.",
  ),
  reloads: unitNames.describe(
    "Units to reload when it changes, under the same rule. A stack's service is restarted, unless it is under `reload_with`.",
  ),
};

/**
 * Fills in a missing `id` from the resource's type and its name or path. Every resource schema ends with this
 * transform.
 */
export function withDefaultId<W extends { readonly type: ResourceTypeName; readonly id?: string | undefined }>(
  written: W,
): W & { readonly id: string } {
  return { ...written, id: written.id ?? resourceName({ type: written.type, id: written.type }, written) };
}

export const singleLineSchema = z
  .string()
  .max(4000)
  .regex(/^[^\p{Cc}]+$/u, "must be one line of text");

export const environmentName = z.string().regex(/^[A-Za-z_]\w*$/, "must be a variable name");

export const sourcePath = z
  .string()
  .regex(
    /^(?!(?:.*\/)?\.{0,2}(?:\/|$))\P{Cc}+$/u,
    "must be a path below the role's files directory, without ./, ../ or a final /",
  );

/** A `source` that may also be a reference to files elsewhere in the repository. */
export const sourceOrReference = z
  .string()
  .regex(
    /^(?:\/|\/?(?!(?:.*\/)?(?:\.{0,2}\/|\.{1,2}$))\P{Cc}+)$/u,
    "must be a path below the role's files directory, or /PATH from the repository's root, without ./, ../ or //",
  )
  .overwrite(trimPath);

/** An entry of `ship`. */
export const shippedPath = z
  .string()
  .regex(/^(?:\.\/)?(?!(?:.*\/)?(?:\.{0,2}\/|\.{1,2}$))\P{Cc}+$/u, "must be a path within source, without ../ or //")
  .overwrite(trimPath);

export const relativePaths = z
  .array(
    z.string().regex(/^(?!(?:.*\/)?\.{0,2}(?:\/|$))\P{Cc}+$/u, "must be a relative path without ./, ../ or a final /"),
  )
  .optional();

export function hasNoPassword(url: string): boolean {
  return !/^\w+:\/\/[^/@]*:[^/@]*@/.test(url);
}

/** The schema of a URL that appears in plans and reports, and therefore must not contain a password. */
export const publicUrl = z
  .string()
  .max(2000)
  .regex(/^(https?:\/\/|file:\/)[^\s\p{Cc}]+$/u, "must be an http, https or file URL")
  .refine(hasNoPassword, "must not contain a password");
