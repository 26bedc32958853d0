/** The values of `format`. The validator ignores a format that it does not know, and does not list its own. */
export const FORMAT_NAMES = [
  "date",
  "time",
  "date-time",
  "duration",
  "uri",
  "uri-reference",
  "uri-template",
  "url",
  "email",
  "hostname",
  "ipv4",
  "ipv6",
  "regex",
  "uuid",
  "json-pointer",
  "json-pointer-uri-fragment",
  "relative-json-pointer",
];

const LABEL = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/i;
const MAX_HOSTNAME_LENGTH = 253;

/** The validator's own `hostname` reserves `--` for international names, but machines have names such as `db--1`. */
export const OWN_FORMATS = {
  hostname: (text: string): boolean =>
    text.length <= MAX_HOSTNAME_LENGTH && text.split(".").every((label) => LABEL.test(label)),
};
