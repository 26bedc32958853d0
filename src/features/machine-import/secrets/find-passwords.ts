// One rule serves every syntax. Text is a row of words, each labelled by the word before it. A word is a password if its
// label says so, or if it looks generated and nothing on its line explains that.
import { isOrdinarySetting } from "../../../model/secret/secret.ts";
import { isSecretName, mayNameSecret, toSnakeCase } from "../../../model/secret/secret-names.ts";
import { findUnnamedPasswords } from "./password-programs.ts";
import { restOfWord, splitQuotedLine, type Word } from "./words.ts";

export interface Password extends Word {
  /** The label of the password if that says what it is, or else `password`. */
  readonly name: string;
}

export interface Reading {
  /** Returns whether a word stands for a value that is set elsewhere. */
  readonly isReference: (word: Word) => boolean;
  /** A word without quotes or digits is no value in a program, and in prose only after a sign. */
  readonly kind: "settings" | "prose" | "program";
}

interface LabelledWord {
  readonly label: string;
  readonly value: Word;
  /** False if the two may just be neighbors, as in a sentence or a list of packages. */
  readonly isAssigned: boolean;
  /** True if a sign such as `=` or `:` joins the two. */
  readonly hasSign: boolean;
}

const MAX_NESTING = 3;
const END_OF_COMMAND = /^(&&|\|\|?|;)$/;
const HEXADECIMAL = /^(0x)?[\da-f-]+$/i;
/** These words announce checksums, commits and public keys, which look like tokens. */
const EXPLANATION =
  /sha\d|(?<![a-z])(sha|ref|rev|id|tag|h1)(?![a-z])|md5|sum|digest|hash|integrity|commit|checkout|revision|version|uuid|guid|fingerprint|gpg|pgp|keyserver|apt-key|recv-key|public|pubkey|ssh-(rsa|ed)|ecdsa|cipher/i;

/** Finds the passwords among the words of a line, and in words that are lines themselves, as after `sh -c`. */
export function findPasswords(words: readonly Word[], reading: Reading): readonly Password[] {
  return searchLine(words, reading, 0, false);
}

function searchLine(
  words: readonly Word[],
  reading: Reading,
  depth: number,
  inChecksums: boolean,
): readonly Password[] {
  const hasChecksums = inChecksums || words.some(({ text }) => !looksGenerated(text) && EXPLANATION.test(text));
  const isExplained = ({ label, value }: LabelledWord): boolean =>
    HEXADECIMAL.test(value.text) ? hasChecksums : EXPLANATION.test(label);
  const setsPasswords = words.some(({ text }) => text.endsWith("chpasswd"));
  const unnamed = (word: Word): Password => ({ ...word, name: "password" });

  const commands = splitCommands(words);
  const labelled = commands.flatMap(labelWords);
  const found = [
    ...labelled.flatMap((word) => (isNamedPassword(word, reading) ? { ...word.value, name: word.label } : [])),
    ...labelled.flatMap((word) => passwordOfLogin(word, setsPasswords)).map(unnamed),
    ...commands.flatMap(findUnnamedPasswords).map(unnamed),
    ...labelled.flatMap((word) => (looksGenerated(word.value.text) && !isExplained(word) ? unnamed(word.value) : [])),
  ].filter((word) => /[\p{L}\d]/u.test(word.text) && !reading.isReference(word));

  const lines = depth < MAX_NESTING ? words.filter(({ text }) => /\s/.test(text)) : [];
  const nested = lines.flatMap((line) => searchLine(splitQuotedLine(line), reading, depth + 1, hasChecksums));
  return [...new Map([...nested, ...found].toReversed().map((password) => [password.start, password])).values()];
}

function splitCommands(words: readonly Word[]): readonly (readonly Word[])[] {
  const commands: Word[][] = [[]];
  for (const [index, word] of words.entries()) {
    const isDefault = word.text === "||" && words[index + 1]?.isQuoted === true;
    const isOperator = END_OF_COMMAND.test(word.text) && !isDefault;
    const endsHere = word.isQuoted !== true && word.text.endsWith(";");
    if (!isOperator) commands.at(-1)?.push(endsHere ? { ...word, text: word.text.slice(0, -1) } : word);
    if (endsHere || isOperator) commands.push([]);
  }
  return commands;
}

/** These stand between a label and its value. */
const CONNECTOR = /^(:?=|=>|:|\|\||\?\?|Basic|Bearer|Token|BY)$/;
const LABEL_AT_END = /([\w.-]+)["'\]]*(::?|=|)$/;
const LABEL_WITHIN = /^(-[uUH])(?=.)|(?<![\w.!-])([\w.-]+)["'\]]*(?:=>|:?=|:-?(?!\/\/|[:?+])|>)(?=.)/g;
const COMMENT = /^(#|\/\/)/;
const MAX_LABELS = 20;

/** Pairs each word with the one before it, and each part of a word such as `--env=NAME=VALUE` with the part before it. */
function labelWords(command: readonly Word[]): readonly LabelledWord[] {
  const connects = command.map((_, index) => isConnector(command, index));
  const words = command.filter((_, index) => !connects[index]);
  const followsConnector = new Set(command.filter((_, index) => connects[index - 1]));
  const listsPackages = words.some(({ text }) => text === "install");

  return words.flatMap((value, index) => {
    const previous = words[index - 1]?.text ?? "";
    const [whole, name = "", sign] = LABEL_AT_END.exec(previous.slice(-100)) ?? [];
    const hasSign = sign?.startsWith(":") === true || followsConnector.has(value) || /^=\w/.test(value.text);
    const isLast = index < 8 && (index === words.length - 1 || COMMENT.test(words[index + 1]?.text ?? ""));

    // A path or a variable that ends in a name labels nothing, and neither does a package or a file such as `token.py`.
    const isName = (whole === previous || previous.endsWith(`:${whole}`)) && !isFileName(name);
    const isNeighbor = isName && (!listsPackages || name.startsWith("-"));

    // Within a command, the value after `NAME=` is empty.
    const isSetting = isLast || (index === 1 && sign === "=");
    const isLabel = hasSign || (sign === "=" ? isSetting : isNeighbor);
    const isAssigned = hasSign || name.startsWith("-") || isSetting;
    return [{ label: isLabel ? name : "", value, isAssigned, hasSign }, ...labelParts(value)];
  });
}

function labelParts(word: Word): readonly LabelledWord[] {
  if (!/^-[uUH]|[=:>]/.test(word.text) || word.text.startsWith("$PWD:")) return [];
  return [...word.text.matchAll(LABEL_WITHIN)].slice(0, MAX_LABELS).flatMap((match) => {
    const part = restOfWord(word, match.index + match[0].length);
    // The words of a quoted line are labelled when that line is split.
    if (/\s/.test(word.text.slice(0, part.start - word.start + 1))) return [];
    return { label: match[1] ?? match[2] ?? "", value: withoutClosingTag(part), isAssigned: true, hasSign: true };
  });
}

/** Ordinary words connect only in their place, as in `Authorization: token x`, `identified by 'x'` and `pass: str = "x"`. */
function isConnector(command: readonly Word[], index: number): boolean {
  const text = command[index]?.text ?? "";
  const next = command[index + 1];
  if (/^(bearer|token)$/.test(text)) return /authorization:$/i.test(command[index - 1]?.text ?? "");
  if (/^(by|str|string)$/.test(text)) return next?.isQuoted === true || next?.text === "=";
  return CONNECTOR.test(text) && next !== undefined;
}

function isFileName(name: string): boolean {
  return name.includes(".") && !namesPassword(name.slice(name.lastIndexOf(".") + 1)) && !/key$/i.test(name);
}

function withoutClosingTag(word: Word): Word {
  return { ...word, text: word.text.replace(/<\/.*/, "") };
}

const NOT_A_VALUE =
  /^(true|false|yes|no|on|off|none|null|nil|undefined|[01]|=?\d+(\.\d+){1,3}|(~|\.{0,2})(\/[\w.${}*-]+){2,}\/?)[,;]?$/i;
/** Without a sign, a label may have no value, so that the next option or variable follows it. */
const NEXT_SETTING = /^((--[a-z][\w-]*|-[a-z][a-z_-]*)(=.*)?|[A-Z_]+=([^=].*)?)[,;]?$/;
/** Such as `ldappass`. Without a sign it is more likely a program, such as `sshpass`. */
const JOINED_NAME = /(?<!by|com)pass$/;
const ADDRESS = /^https?:\/\//;

function isNamedPassword({ label, value, isAssigned, hasSign }: LabelledWord, { kind }: Reading): boolean {
  const { text, isQuoted } = value;
  if (ADDRESS.test(text)) return isSecretAddress(label, text);
  if (!hasSign && isQuoted !== true && NEXT_SETTING.test(text)) return false;
  if (NOT_A_VALUE.test(text) || isOrdinarySetting(label, text) || /^(Basic|Bearer|Token) /.test(text)) return false;

  const isStriking = /\d/.test(text) && /[a-z]/i.test(text) && !/[/=]/.test(text);
  // This is also a program, a package and a line of nsswitch.conf.
  if (label === "passwd" && (!isAssigned || /^(files|compat)$/.test(text))) return false;
  if (!namesPassword(label) && !(hasSign && JOINED_NAME.test(label)))
    return (label === "key" || mayNameSecret(label)) && !EXPLANATION.test(label) && isAssigned && hasLongRun(text);

  const isBareValue = kind === "prose" ? hasSign : kind === "settings" && isAssigned;
  return isStriking || (isQuoted === true ? isAssigned || !/\s/.test(text) : isBareValue);
}

function isSecretAddress(label: string, address: string): boolean {
  const hasToken = /[A-Za-z\d]{16}/.test(address) || address.split(/[/=]/).some(looksGenerated);
  return hasToken && (isSecretName(label) || /hook|dsn/i.test(label + address));
}

function namesPassword(label: string): boolean {
  if (/^-*no-?(pass|auth)/i.test(label)) return false;
  const isHeader =
    (/^(x-.*|cookie|.*authorization)$/i.test(label) || /^[A-Z]\w*-[A-Z]/.test(label)) && mayNameSecret(label);
  return (
    isHeader ||
    isSecretName(label) ||
    /^identified$|(api|access|private|signing|encryption)_key$/.test(toSnakeCase(label))
  );
}

function hasLongRun(text: string): boolean {
  return (text.match(/[A-Za-z\d+]{12,}/g) ?? []).some((run) => /\d/.test(run) && /[a-z]/i.test(run));
}

/** Returns whether a whole word changes between letters, capitals and digits more often than names do. */
function looksGenerated(text: string): boolean {
  if (!/^[\w+!#%&*@^~-][\w+/!#%&*@^~-]{9,200}={0,2}$/.test(text) || !/\d/.test(text)) return false;
  // Packages have names such as `libqt5core5a`.
  if (text.length < 16 && text === text.toLowerCase()) return false;
  const parts = text.split(/[^A-Za-z\d]/);
  const changes = (part: string): number => part.match(/[a-z](?=[A-Z\d])|[A-Z](?=\d)|\d(?=[A-Za-z])/g)?.length ?? 0;
  const total = parts.reduce((sum, part) => sum + changes(part), 0);
  return parts.some((part) => changes(part) >= 4) && total * 4 >= text.length;
}

const LOGIN_OPTION = /^(-[a-zA-Z]*[uU]|--(proxy-)?user|--login|(.*[_.-])?auth)$/;
/** Samba separates the password with `;` or `%`. */
const LOGIN = /^([\w.@\\-]+|\$\{[^}]*\}|(?=:\d*\D))[:;%](?!\/\/)/;
/** The second group of each is the password. */
const LOGINS_BY_SHAPE = [
  /^((?:.*,)?[a-z][\w+:]*:\/\/[^\s:@/]*:)([^\s/]+)@/i,
  /^([\w.-]+:)(\S+)@(?:tcp|unix)\(/,
  // Some servers take a token as the user.
  /^((?:git\+)?https?:\/\/)([^\s:@/]{10,})@/,
  // The images that serve SFTP take `NAME:PASSWORD:UID` as an argument.
  /^(?!tcp|udp|ssl|openssl|socks)([a-z_][\w.-]*:)(?!x:)([^\s:/]*[^\s:/\d][^\s:/]*):(?:e:)?(?:\d+(?::|$)|::)/,
];

/** Returns the password in a word that also names its user. `1000:1000` and `www-data:www-data` name a user and a group. */
function passwordOfLogin({ label, value }: LabelledWord, setsPasswords: boolean): readonly Word[] {
  for (const shape of LOGINS_BY_SHAPE) {
    const [, before, text] = shape.exec(value.text) ?? [];
    if (before !== undefined && text !== undefined) return [{ text, start: value.start + before.length }];
  }
  if (!LOGIN_OPTION.test(label) && !setsPasswords) return [];

  const [token] = /^[^\s:$]{10,}(?=:$)/.exec(value.text) ?? [];
  if (token !== undefined) return [{ ...value, text: token }];

  const [before, user = ""] = LOGIN.exec(value.text) ?? [];
  if (before === undefined) return [];

  const password = restOfWord(value, before.length);
  return /^\d+$/.test(user) || (password.text === user && label.startsWith("-")) ? [] : [password];
}
