/** Matches programs whose operands are all files, with the destination last. */
const COPIES = /^(cp|mv|install|ln|rsync|scp)$/;
const READS_ALL = /^(cat|diff|cmp|patch|source|\.|head|tail|wc|stat|sha256sum|md5sum|dpkg|unzip|gunzip|gpg|zcat)$/;
const READS_FIRST = /^(sh|bash|dash|ash|zsh|python|python3|perl|ruby|node|php|source|\.)$/;
const WRITES_ALL = /^(touch|mkdir|tee|truncate)$/;
/** Matches options that name an input file, such as `-f FILE`. */
const FILE_OPTION = /^(-f|--file|--filename|--values|--from-file|-i|--env-file)$/;
const TAKES_FILE =
  /^(docker|docker-compose|kubectl|helm|psql|sqlite3|ansible-playbook|nft|tar|podman|crontab|envsubst)$/;
const SAVES = /^(-[a-zA-Z]*[oO]|--output|--output-document|-out)$/;

export interface ProgramFiles {
  readonly read: readonly string[];
  readonly written: readonly string[];
}

/** Returns the files that a program reads and writes, as far as its arguments show. */
export function filesUsedByProgram(name: string, args: readonly string[]): ProgramFiles {
  const operands = args.filter((arg, at) => !arg.startsWith("-") && !/^-[mogtS]$/.test(args[at - 1] ?? ""));
  const saved = args.filter((_, at) => SAVES.test(args[at - 1] ?? ""));
  const marked = args.filter((arg) => /^\.{1,2}\/[\w.]/.test(arg));
  if (COPIES.test(name)) return { read: operands.slice(0, -1), written: operands.slice(-1) };
  if (WRITES_ALL.test(name)) return { read: [], written: operands };
  if (READS_FIRST.test(name))
    return { read: args.includes("-c") || args.includes("-m") ? [] : operands.slice(0, 1), written: saved };
  if (READS_ALL.test(name)) return { read: operands, written: saved };

  const own = new Set(saved);
  const given = TAKES_FILE.test(name) ? args.filter((_, at) => FILE_OPTION.test(args[at - 1] ?? "")) : [];
  return { read: [...marked, ...given].filter((file) => !own.has(file)), written: saved };
}
