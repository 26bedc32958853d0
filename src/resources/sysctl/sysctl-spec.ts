import * as z from "zod";
import { commonKeys, presenceSchema, withDefaultId } from "../common-keys.ts";
import { kernelValue } from "./kernel-value.ts";

export const sysctlSchema = z
  .strictObject({
    type: z.literal("sysctl"),
    ...commonKeys,
    name: z
      .string()
      .max(200)
      .regex(/^[a-z]\w*(\.[\w@-]+(\/[\w@-]+)*)+$/, "must be a kernel parameter such as vm.swappiness")
      .describe("The kernel parameter. Write a dot in an interface name as a slash."),
    value: z
      .string()
      .regex(/^[^\0\r\n]*$/, "must be one line")
      .overwrite(kernelValue)
      .optional()
      .describe("As in sysctl.conf. `true`, `yes` and `on` mean 1, and their opposites 0."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

export type SysctlSpec = z.output<typeof sysctlSchema>;

export function procPath({ name }: SysctlSpec): string {
  return `/proc/sys/${name.replace(/[./]/g, (sign) => (sign === "." ? "/" : "."))}`;
}

/** Returns the declaration if it is of this type. */
export function asSysctl(spec: { readonly type: string }): SysctlSpec | undefined {
  return spec.type === "sysctl" ? (spec as SysctlSpec) : undefined;
}
