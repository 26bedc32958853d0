import * as z from "zod";
import { label } from "../recorded-scalar.ts";

/** The containers of a node's stacks when it was last read. It is stored in `stacks.json`. */
export const stackReadingSchema = z.object({
  read_at: z.iso.datetime(),
  services: z.array(
    z.object({
      stack: label,
      service: label,
      /** Its name, or its id if the container has another image than the one that was deployed. */
      image: z.string().max(1000),
      running: z.boolean(),
      /** The paths in the container that have a volume without a name, such as an image's `VOLUME`. */
      volumes: z.array(z.string()).readonly().optional(),
    }),
  ),
});
export type StackReading = z.output<typeof stackReadingSchema>;
