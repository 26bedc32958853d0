import { type Command, type CommanderError, Option } from "commander";
import type { SecretType } from "../model/secret/secret-type.ts";
import { SECRET_TYPES } from "../model/secret/secret-type.ts";
import { GENERATION_OPTION } from "./options.ts";
import type { ActionWrapper } from "./output.ts";
import { REPEATED_OPTION } from "./repeated-options.ts";

interface Flags {
  readonly generation?: number | null;
  readonly output?: string | null;
}

interface GenerateFlags extends Flags {
  readonly type: SecretType;
  readonly perNode?: string | null;
  readonly rotate: boolean;
}

/** These messages of Commander name only what the command declares. */
const QUOTES_NO_ARGUMENT: ReadonlySet<string> = new Set([
  "commander.missingArgument",
  "commander.missingMandatoryOptionValue",
  "commander.optionMissingArgument",
  REPEATED_OPTION,
]);

const USAGE_PROBLEMS: Readonly<Record<string, string>> = {
  "commander.excessArguments": "too many arguments",
  "commander.invalidArgument": "an option has an invalid value",
  "commander.unknownCommand": "unknown command",
  "commander.unknownOption": "unknown option",
};

/** Words a usage error of `secret` without its arguments, which may be secrets. Returns null if it quotes none. */
export function describeSecretUsageError({ code }: CommanderError): string | null {
  if (QUOTES_NO_ARGUMENT.has(code)) return null;
  return `${USAGE_PROBLEMS[code] ?? "invalid arguments"}; arguments are not shown, in case one is a secret`;
}

export function addSecretCommands(program: Command, run: ActionWrapper): void {
  const commands = () => import("../features/secrets/secret.ts");
  const secret = program.command("secret").description("manage age-encrypted secrets in the repository");
  secret
    .command("keygen")
    .description("create a private key, and add its public key to the recipients")
    .option("--output <file>", "where to write the private key (default: under ~/.config/rollcall/)")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, { output = null, generation = null }: Flags) =>
        (await commands()).runSecretKeygen({ ...fleet, cipher: await fleet.openCipher() }, output, { generation }),
      ),
    );

  secret
    .command("set")
    .description("store or rotate a secret, read from standard input")
    .argument("<name>", "roles refer to it as age:NAME")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, name: string, { generation = null }: Flags) => {
        const { readSecretInput } = await import("../adapters/secrets/secret-input.ts");
        return (await commands()).runSecretSet({ ...fleet, cipher: await fleet.openCipher() }, name, readSecretInput, {
          generation,
        });
      }),
    );

  secret
    .command("import")
    .description("store each value of a .env file, read from standard input as Compose reads it")
    .requiredOption("--prefix <name>", "DB_PASSWORD becomes the secret NAME_db_password")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, { prefix, generation = null }: Flags & { readonly prefix: string }) => {
        const { readSecretFileInput } = await import("../adapters/secrets/secret-input.ts");
        const { runSecretImport } = await import("../features/secrets/import-secrets.ts");
        const ports = { ...fleet, cipher: await fleet.openCipher() };
        return runSecretImport(ports, readSecretFileInput, { prefix, generation });
      }),
    );

  secret
    .command("generate")
    .description("store a random password or key pair, unless it exists")
    .argument("<name>", "the secret's name; a pair's public half becomes the variable NAME_public")
    .addOption(new Option("--type <type>", "what to generate").choices(SECRET_TYPES).default("password"))
    .option("--per-node <selector>", "give each of these nodes its own value, as its variable NAME")
    .option("--rotate", "replace existing values", false)
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, name: string, { type, perNode = null, rotate, generation = null }: GenerateFlags) => {
        const { runSecretGenerate } = await import("../features/secrets/generate-secret.ts");
        const ports = { ...fleet, cipher: await fleet.openCipher() };
        return runSecretGenerate(ports, { name, type, perNode, rotate, generation });
      }),
    );

  secret
    .command("list")
    .description("list secrets and the roles that use them, without values")
    .action(run(async (fleet) => (await commands()).runSecretList(fleet)));

  secret
    .command("rekey")
    .description("encrypt all secrets again for the current recipients")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, { generation = null }: Flags) =>
        (await commands()).runSecretRekey({ ...fleet, cipher: await fleet.openCipher() }, { generation }),
      ),
    );
}
