import * as z from "zod";
import { parseDuration } from "../kit/duration.ts";
import { actionIdPattern } from "./operator-action.ts";
import { UNIT_KINDS, type UnitKindName } from "./unit.ts";

// Disable zod's compiled validators. They slow down short commands and are no faster even for 10,000 files.
z.config({ jitless: true });

/**
 * These schemas convert YAML scalars, which all arrive as strings because files are parsed with the failsafe schema.
 * `meta` gives the type that editors should accept, since they use the core schema.
 */
export const text = z.string().min(1, "must not be empty");

const TRUE_WORDS = ["true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON"];
const FALSE_WORDS = ["false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF"];

export const boolean = z
  .string({ error: "must be true or false" })
  .refine((word) => TRUE_WORDS.includes(word) || FALSE_WORDS.includes(word), "must be true or false")
  .transform((word) => TRUE_WORDS.includes(word))
  .meta({ type: "boolean", enum: [true, false] });

export const positiveInteger = z
  .string()
  .regex(/^[1-9][0-9]{0,14}$/, "must be a positive whole number")
  .transform(Number)
  .meta({ type: "integer", minimum: 1, pattern: undefined });

export const wholeNumber = z
  .string()
  .regex(/^(0|-?[1-9][0-9]{0,14})$/, "must be a whole number")
  .transform(Number)
  .meta({ type: "integer", pattern: undefined });

/** A number from 0 to 1. */
export const fraction = z
  .string()
  .regex(/^(0(\.[0-9]+)?|1(\.0+)?)$/, "must be a number from 0 to 1")
  .transform(Number)
  .meta({ type: "number", minimum: 0, maximum: 1, pattern: undefined });

/** A duration such as `10s` or `5m`, converted to milliseconds. */
export const duration = z
  .string()
  .transform((written, context) => {
    const milliseconds = parseDuration(written);
    if (milliseconds !== undefined) return milliseconds;
    context.addIssue({ code: "custom", message: "must be a duration such as 10s, 5m or 24h" });
    return z.NEVER;
  })
  .meta({ pattern: "^([0-9]+(ms|s|m|h|d))+$" });

/** The name of a node, role or class, at most 63 characters long. */
export const name = z.string().regex(/^[a-z0-9][a-z0-9._-]{0,62}$/, {
  error: ({ input = "" }) =>
    input.length > 63
      ? `has ${input.length} characters, and a name may have 63`
      : "must start with a lower-case letter or digit and hold only a-z 0-9 . _ -",
});

/**
 * A normalized absolute path, without `.` or `..` parts and without doubled or trailing slashes. Control characters are
 * refused because nodes answer in lines of text.
 */
export const absolutePath = z
  .string()
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is refused
  .regex(/^\/[^\u0000-\u001f\u007f]*$/, "must be an absolute path without control characters")
  .refine((path) => path === "/" || !/\/(\.{0,2})(\/|$)/.test(path), "must be plain: no //, /./, /../ or final slash");

/** An octal file mode, normalized to four digits. The loader in `desired` checks that it was quoted. */
export const mode = z
  .string()
  .regex(/^0?[0-7]{3,4}$/, 'must be a quoted octal mode such as "0644"')
  .transform((digits) => digits.replace(/^0+(?=[0-7]{3})/, "").padStart(4, "0"));

export const account = z.string().regex(/^[A-Za-z_0-9][A-Za-z0-9_.-]{0,31}\$?$/, "must be a user or group name");

/** A SHA-256 in lower-case hex. */
export const sha256 = z.string().regex(/^[0-9a-f]{64}$/, "must be a SHA-256: 64 lower-case hex digits");

export const port = z
  .string()
  .regex(/^[1-9][0-9]{0,4}$/, "must be a port number from 1 to 65535")
  .refine((digits) => Number(digits) <= 65_535, "must be a port number from 1 to 65535")
  .transform(Number)
  .meta({ type: "integer", minimum: 1, maximum: 65_535, pattern: undefined });

/** A host name or an IPv4 or IPv6 address, without brackets or port. */
export const hostAddress = z
  .string()
  .regex(
    /^(?!-)([A-Za-z0-9]([A-Za-z0-9_-]{0,62})(\.[A-Za-z0-9_-]{1,63})*\.?|(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f.]{0,15}(%[A-Za-z0-9._-]+)?)$/,
    "must be a host name or an IP address, without port or user",
  );

/** An RFC 3339 timestamp or a date, kept as written. */
export const moment = z
  .string()
  .refine(isMoment, "must be a date such as 2026-05-06, or a moment such as 2026-05-06T10:00:00Z")
  .meta({ pattern: "^\\d{4}-\\d{2}-\\d{2}(T\\d{2}:\\d{2}:\\d{2}(\\.\\d+)?(Z|[+-]\\d{2}:\\d{2}))?$" });

const UNIT_NAMES: Readonly<Record<UnitKindName, string>> = {
  role: "[a-z0-9][a-z0-9._-]{0,62}",
  parcel: "[A-Za-z0-9][A-Za-z0-9._-]{1,63}",
  agent: "[A-Za-z0-9_-]+",
};

const UNIT_IDS = UNIT_KINDS.map((kind) => `${kind}:${UNIT_NAMES[kind]}`).join("|");
const UNIT_ID_MESSAGE = "must be a unit such as role:edge or parcel:2026-11-timeout-30";

/** The id of a unit, such as `role:edge`. */
export const unitIdSchema = z.string().regex(new RegExp(`^(${UNIT_IDS})$`), UNIT_ID_MESSAGE);

/** The id under which a rollout is logged: that of a unit, or of an operator's action. */
export const loggedUnitIdSchema = z
  .string()
  .regex(new RegExp(`^(${UNIT_IDS}|${actionIdPattern(UNIT_NAMES.role)})$`), UNIT_ID_MESSAGE);

function isMoment(written: string): boolean {
  const match = /^(\d{4}-\d{2}-\d{2})(T\d{2}:\d{2}:\d{2}(\.\d+)?(Z|[+-]\d{2}:\d{2}))?$/.exec(written);
  if (match === null) return false;
  // Date.parse turns 30 February into 2 March, so check that the day survives parsing.
  const day = new Date(`${match[1]}T00:00:00Z`);
  return (
    !Number.isNaN(Date.parse(written)) && !Number.isNaN(day.getTime()) && day.toISOString().slice(0, 10) === match[1]
  );
}

/**
 * How a node that is marked as down is rechecked: `reachable`, `never`, `tcp:PORT` or a URL. Shell commands are not allowed,
 * because code from the repository must never run on the machine that has the fleet's key.
 */
export const probe = z
  .string()
  .regex(
    /^(reachable|never|tcp:[1-9][0-9]{0,4}|https?:\/\/[^\s/?#@]+([/?]\S*)?)$/,
    "must be reachable, never, tcp:PORT or a URL such as https://web-01.example.org/health",
  )
  .refine((text) => !text.startsWith("tcp:") || Number(text.slice(4)) <= 65_535, "must be a port from 1 to 65535");
