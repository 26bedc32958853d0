import { secretReason } from "../../../model/secret/secret.ts";
import { isSecretName, mayNameSecret } from "../../../model/secret/secret-names.ts";

const SWITCH = /^(|true|false|yes|no|on|off|none|[01])$/i;
/** Values that are too small or too common to protect anything. */
const COMMON =
  /^(-?\d{1,3}|\d{1,5}(ms|[smhd]|[kmg]i?b?)|\d\d:\d\d|(-Xm[sx]\d+[kmg] ?)+|file|memory|production|staging|development|debug|info|warn(ing)?|error|auto|always|never|default|enabled|disabled|local(host)?|https?|tcp|udp|smtp|s3|json|sqlite3?|postgres(ql)?|mysql|mariadb|redis|127\.0\.0\.1|0\.0\.0\.0)$/i;

const HOST = String.raw`[a-z\d*][a-z\d._-]*(:\d{1,5})?`;
/** A path on a public host may be a token, such as that of a webhook. */
const URL = String.raw`[a-z][a-z\d+]*://([\w-]*@)?(${HOST}/?|[a-z][\w-]*(:\d{1,5})?(/[a-z\d_.-]*)+(\?sslmode=[a-z-]+)?)`;

/** The settings whose values stay readable. Each needs both the name and the shape. */
const SETTINGS = [
  {
    name: /(^|_)(port|p?[ug]id|umask|size|limit|timeout|interval|max|min|count|workers|threads|ttl|days|seconds|length|memory)(_|$)/,
    shape: /^\d{1,12}(\.\d{1,3})?[a-z]{0,3}$/i,
  },
  {
    name: /(host(name)?s?|domains?|server|addr(ess)?|(^|_)ips?|proxies|subnet|url|uri|endpoint|origins?)$/,
    shape: new RegExp(String.raw`^(${URL}|${HOST}(/\d{1,2})?)$`),
  },
  { name: /(path|dir(ectory)?|file|folder|location|(^|_)root|home|data)$/, shape: /^\.?\/[\w./-]*$/ },
  { name: /(mail|(^|_)from|sender|address|user(name)?)$/, shape: /^[\w.+-]+@[a-z\d.-]+$/ },
  // After the name of an account, a colon starts its password.
  { name: /(user(name)?|database|dbname|(^|_)(db|name))$/, shape: /^([\w.+/-]{1,60}|\d+:\d+)$/ },
  {
    name: /(^|_)(env|environment|mode|level|type|driver|engine|backend|provider|scheme|protocol|region|format|lang(uage)?|locale|tz|time_?zone|version|tag|image(_name)?|repo|restart|policy)$/,
    shape: /^[\w.+/:-]{1,60}$/,
  },
] as const;

const SERVICE_ADDRESS = /^(?:[a-z][a-z\d+]*:\/\/(?:[\w-]*@)?)?([\w.-]+)(:\d{1,5})?(\/\d*)?$/;
const MAX_LENGTH = 200;

/**
 * Returns whether a variable may be committed as plain text. Its name and its value must both be recognizably harmless,
 * because a secret can have any name. `services` are the services of its project.
 */
export function isHarmlessValue(name: string, value: string, services: readonly string[]): boolean {
  if (SWITCH.test(value)) return true;
  if (value.length > MAX_LENGTH || hasRandomWord(value) || secretReason(name, value) !== null) return false;
  if (isSensitiveName(name)) return /(path|dir)$/i.test(name) && /^\.?(\/[\w.-]+){2,}$/.test(value);
  const [, host = ""] = SERVICE_ADDRESS.exec(value) ?? [];
  if (COMMON.test(value) || services.includes(host)) return true;
  const words = name.toLowerCase().replace(/[\W_]+/g, "_");
  const items = value.split(/[, ]+/);
  return SETTINGS.some((setting) => setting.name.test(words) && items.every((item) => setting.shape.test(item)));
}

/** A name such as `SECRET_PATH` may describe a secret or be one, so only a file, a type and a quantity are let through. */
export function isSensitiveName(name: string): boolean {
  if (/_(file|type|length|ttl|timeout|lifetime|days|port)$/i.test(name)) return false;
  return [name, `${name}_value`].some((spelling) => isSecretName(spelling) || mayNameSecret(spelling));
}

const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/i;

/** Returns whether a text has a word that a program seems to have generated. */
export function hasRandomWord(text: string): boolean {
  const words = text.match(/[A-Za-z\d]{8,}/g) ?? [];
  const changes = (word: string): number => word.match(/[a-z](?=[A-Z\d])|[A-Z](?=\d)|\d(?=[A-Za-z])/g)?.length ?? 0;
  return UUID.test(text) || words.some((word) => word.length >= 32 || changes(word) >= 4);
}
