import { restOfWord, type Word } from "./words.ts";

/** A program that takes a password without naming it: after a short option, or as its last argument. */
interface PasswordProgram {
  /** Matches the words of the command, joined by spaces. */
  readonly command: RegExp;
  readonly option?: string;
  /** The password follows the option without a space. */
  readonly isAttached?: boolean;
}

const program = (pattern: string): RegExp => new RegExp(`(^(\\w+=)?|[ /(;&|$\`])(${pattern})( |$)`, "i");

const PROGRAMS: readonly PasswordProgram[] = [
  { command: program("(redis|valkey|keydb)-(cli|benchmark)"), option: "-a" },
  { command: program(String.raw`(set)?user \S+ (on|off|reset)`), option: ">", isAttached: true },
  { command: program(String.raw`(mysql|mariadb)[\w-]*`), option: "-p", isAttached: true },
  { command: program(String.raw`mongo\w*|sshpass|cqlsh|cypher-shell|rabbitmqadmin|amqp-\w+|\w+ login`), option: "-p" },
  { command: program("useradd|usermod"), option: "-p" },
  { command: program(String.raw`mosquitto_\w+|sqlcmd|bcp|ipmitool`), option: "-P" },
  { command: program(String.raw`ldap\w+`), option: "-w" },
  { command: program(String.raw`(htpasswd|mosquitto_passwd)( -\w+)* -\w*b\w* \S+ \S+`) },
  { command: program(String.raw`mcl?i? (alias set|config host add) \S+ \S+ \S+ \S+`) },
  { command: program(String.raw`rabbitmqctl (add_user|change_password) \S+ \S+`) },
  { command: program(String.raw`composer config( -\S+)* (http-basic|bearer|\w+-oauth)\.\S+ \S+`) },
];

const ANY_PROGRAM = new RegExp(PROGRAMS.map(({ command }) => command.source).join("|"), "i");
const REDIRECTION = /^\d?[<>]/;

/** Finds the passwords of one command that only its program's manual reveals. */
export function findUnnamedPasswords(command: readonly Word[]): readonly Word[] {
  const line = command.map(({ text }) => text.replaceAll(" ", "_")).join(" ");
  if (!ANY_PROGRAM.test(line)) return [];

  return PROGRAMS.flatMap(({ command: pattern, option, isAttached }) => {
    const match = pattern.exec(line);
    if (match === null) return [];
    const words = command.slice(line.slice(0, match.index + 1).split(" ").length);
    if (option === undefined) return lastArgument(words);
    return words.flatMap((word, index) => {
      if (word.text !== option) return word.text.startsWith(option) ? restOfWord(word, option.length) : [];
      return isAttached === true ? [] : (words[index + 1] ?? []);
    });
  });
}

function lastArgument(words: readonly Word[]): readonly Word[] {
  const isOption = (word: Word | undefined): boolean => word?.text.startsWith("--") === true;
  const end = words.findIndex((word, index) => REDIRECTION.test(word.text) || (index > 4 && isOption(word)));
  return words.slice(0, end === -1 ? undefined : end).slice(-1);
}
