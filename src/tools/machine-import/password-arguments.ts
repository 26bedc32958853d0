import { isSecretName, mayNameSecret } from "../../model/secret/suspected-secrets.ts";
import { type CommandWord, restOfWord, splitWords } from "./command-words.ts";

export interface PasswordArgument extends CommandWord {
  /** The long option or header that has the password, or else `password`. */
  readonly name: string;
}

/** The short option with which each program takes a password. MySQL's clients take it only without a space. */
const SHORT_OPTIONS = [
  { program: /^(redis|valkey|keydb)-(cli|benchmark)$/, option: "-a" },
  { program: /^(mysql|mariadb)[\w-]*$/, option: "-p", isAttached: true },
  { program: /^(mongo\w*|sshpass|cqlsh|cypher-shell|rabbitmqadmin|amqp-\w+|(docker|podman) login)$/, option: "-p" },
  { program: /^(mosquitto_\w+|sqlcmd|bcp|ipmitool)$/, option: "-P" },
  { program: /^ldap\w+$/, option: "-w" },
];

const END_OF_COMMAND = /^(&&|\|\|?)$|;$/;
const LOGIN_OPTION = /^(-[a-zA-Z]*[uU]|--(proxy-)?user|--auth|--login)$/;
/** Samba separates the password with `;` or `%`. */
const LOGIN = /^([\w.@\\-]+|\$\{[^}]*\}|(?=:\d*\D))[:;%](?!\/\/)/;
/** Some APIs take a token as the user, without a password. */
const TOKEN_AS_USER = /^[^\s:$]{10,}(?=:$)/;
/** The images that serve SFTP take `NAME:PASSWORD:UID` as an argument. */
const SFTP_ACCOUNT = /^(?!tcp|udp|ssl|openssl|socks)([a-z_][\w.-]*:)([^\s:/]*[^\s:/\d][^\s:/]*):(e:)?(\d+(:|$)|::)/;
const HEADER = /^([\w-]+): *((Basic|Bearer|Token) +)?/i;
/** The shell in the container computes these. */
const COMPUTED = /^(\$\$([({]|[A-Z_][A-Z\d_]*$)|`|$)/;
const MAX_NESTING = 3;

/** Finds the passwords among the words of a command, and in words that are commands themselves, as after `sh -c`. */
export function findPasswordArguments(words: readonly CommandWord[], depth = 0): readonly PasswordArgument[] {
  const found: PasswordArgument[] = [];
  let short: ShortOption;
  for (const [index, word] of words.entries()) {
    const previous = words[index - 1]?.text ?? "";
    const password = passwordAfter(previous, word, short) ?? passwordWithin(word, short);
    if (password !== null) found.push(password);
    else if (/\s/.test(word.text) && depth < MAX_NESTING)
      found.push(...findPasswordArguments(splitWords(word), depth + 1));
    const names = [word.text.slice(word.text.lastIndexOf("/") + 1), `${previous} ${word.text}`];
    short = SHORT_OPTIONS.find(({ program }) => names.some((name) => program.test(name))) ?? short;
    if (END_OF_COMMAND.test(word.text)) short = undefined;
  }
  return found.filter(({ text }) => !COMPUTED.test(text));
}

type ShortOption = (typeof SHORT_OPTIONS)[number] | undefined;

/** Returns the password in the value of an option. */
function passwordAfter(option: string, value: CommandWord, short: ShortOption): PasswordArgument | null {
  if (option === short?.option && short.isAttached !== true) return { ...value, name: "password" };
  if (/^--?[\w-]+$/.test(option) && isSecretName(option) && !value.text.startsWith("--"))
    return { ...value, name: option };
  if (LOGIN_OPTION.test(option)) return passwordOfLogin(value);
  const [before = "", header = ""] = (/^(-[a-zA-Z]*H|--header)$/.test(option) && HEADER.exec(value.text)) || [];
  return isSecretName(header) || mayNameSecret(header) ? { ...restOfWord(value, before.length), name: header } : null;
}

/** Returns the password in a word that also has its option, such as `-pSECRET` or `--user=NAME:SECRET`. */
function passwordWithin(word: CommandWord, short: ShortOption): PasswordArgument | null {
  const [, account, password] = SFTP_ACCOUNT.exec(word.text) ?? [];
  if (account !== undefined && password !== undefined)
    return { text: password, start: word.start + account.length, name: "password" };
  const [before, long, letter] = /^(?:(--?[\w-]{2,})=|(-[a-zA-Z])(?=.))/.exec(word.text) ?? [];
  if (before === undefined) return null;
  if (short !== undefined && word.text.startsWith(short.option))
    return { ...restOfWord(word, short.option.length), name: "password" };
  return passwordAfter(long ?? letter ?? "", restOfWord(word, before.length), undefined);
}

/** `1000:1000` and `www-data:www-data` name a user and a group. */
function passwordOfLogin(login: CommandWord): PasswordArgument | null {
  const [token] = TOKEN_AS_USER.exec(login.text) ?? [];
  if (token !== undefined) return { text: token, start: login.start, name: "password" };
  const [before, user = ""] = LOGIN.exec(login.text) ?? [];
  if (before === undefined) return null;
  const password = restOfWord(login, before.length);
  return /^\d+$/.test(user) || password.text === user ? null : { ...password, name: "password" };
}
