import * as z from "zod";
import { label } from "../recorded-scalar.ts";

/** The containers of a node's stacks when it was last read. It is stored in `stacks.json`, and only displayed. */
export const stackReadingSchema = z.object({
  read_at: z.iso.datetime(),
  services: z.array(
    z.object({
      stack: label,
      service: label,
      /** Its name, or its id if the container has another image than the one that was deployed. */
      image: z.string().max(1000),
      running: z.boolean(),
    }),
  ),
});
export type StackReading = z.output<typeof stackReadingSchema>;
