import * as z from "zod";
import {
  DEFAULT_REHEARSAL,
  MAX_MACHINES,
  type RehearsalSettings,
  SECRET_SHAPES,
} from "../../model/rehearsal/settings.ts";
import { positiveInteger, text } from "../../model/scalar.ts";

const image = z
  .string()
  .max(255)
  .regex(/^[a-z0-9][\w./:@-]*$/, "must be the name of a container image, such as debian:12");

const host = z
  .string()
  .max(255)
  .regex(/^[a-z0-9][a-z0-9.-]*(:[1-9]\d{0,4})?$/, "must be a host in lower case, with or without a port")
  .refine((written) => Number(written.split(":")[1] ?? 1) <= 65_535, "must have a port from 1 to 65535");

const reference = z.string().regex(/^(age|env|file):\S+$/, "must be a secret reference, such as age:tls_key");

/** The schema of `rehearsal` in fleet.yaml. */
export const rehearsalSchema = z
  .strictObject({
    image: image.optional().describe("The container image of every machine. By default a node's facts choose one."),
    max_machines: positiveInteger
      .refine((count) => count <= MAX_MACHINES, `must be at most ${MAX_MACHINES}`)
      .prefault(String(DEFAULT_REHEARSAL.maxMachines))
      .describe("The maximum number of machines to boot."),
    hosts: z
      .array(host)
      .default([])
      .describe("Further hosts that machines may download from, as `host` for ports 80 and 443, or as `host:port`."),
    controller_address: z
      .string()
      .regex(z.regexes.ipv4, "must be an IPv4 address")
      .optional()
      .describe("The address that SSH connections come from, for firewalls that admit only one."),
    secrets: z
      .record(reference, z.union([z.enum(SECRET_SHAPES), z.strictObject({ value: text })]))
      .default({})
      .describe("The shape of a secret's dummy value, by its reference. The default is `password`."),
    certificates: z
      .array(text)
      .default([])
      .describe("Paths of committed certificates, which are replaced by one that fits the dummy `tls-key`."),
  })
  .transform(
    (keys): RehearsalSettings => ({
      image: keys.image ?? null,
      maxMachines: keys.max_machines,
      hosts: keys.hosts,
      controllerAddress: keys.controller_address ?? null,
      secrets: keys.secrets,
      certificates: keys.certificates,
    }),
  )
  .optional()
  .describe("Settings of [`rollcall rehearse`](../guides/rehearsal.md).");
