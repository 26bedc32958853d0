import * as z from "zod";
import { absolutePath, account, boolean, mode, sha256 } from "../../model/scalar.ts";
import { commonKeys, presenceSchema, publicUrl, relativePaths, withDefaultId } from "../common-keys.ts";
import { preserveSchema } from "../paths/preserved-attributes.ts";
import { proxySchema } from "../proxy-key.ts";

export const downloadSchema = z
  .strictObject({
    type: z.literal("download"),
    ...commonKeys,
    url: publicUrl
      .optional()
      .describe("What the node fetches with curl or wget. With curl, `file:` names a file on the node."),
    sha256: sha256.optional().describe("The checksum of the downloaded file. It is checked before anything changes."),
    proxy: proxySchema,
    path: absolutePath.describe(
      "The file, or with `unpack` the directory. Several archives may share one if each has an `id`.",
    ),
    unpack: boolean
      .prefault("false")
      .describe(
        "true: extract a tar or zip archive. Files of the previous archive are removed, and all others are kept.",
      ),
    strip_components: z
      .string()
      .regex(/^\d{1,2}$/, "must be a number from 0 to 99")
      .transform(Number)
      .meta({ type: "integer", minimum: 0, pattern: undefined })
      .optional()
      .describe("How many leading directories to drop from each name in the archive."),
    exclude: relativePaths.describe(
      "Paths or `*` patterns below `path` that are not unpacked, such as a LICENSE that two archives in one directory both have.",
    ),
    mode: mode
      .optional()
      .describe(
        'Of `path`. Default: "0644" for a file, "0755" for a new directory. Unpacked files keep their modes, without set-id bits or write access for group and others. Changed content or a lost execute bit is drift.',
      ),
    owner: account
      .optional()
      .describe("Of `path`; root by default. Unpacked files belong to the directory's owner and group."),
    group: account.optional().describe("Of `path`; root by default."),
    preserve: preserveSchema,
    state: presenceSchema,
  })
  .transform(withDefaultId);

export type DownloadSpec = z.output<typeof downloadSchema> & {
  /** The files at or below `path` that upgrades replace, and that are installed only where they are missing. */
  readonly replaced?: readonly string[];
};

/** Returns the declaration if it is of this type. */
export function asDownload(spec: { readonly type: string }): DownloadSpec | undefined {
  return spec.type === "download" ? (spec as DownloadSpec) : undefined;
}
