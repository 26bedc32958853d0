import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runProcess } from "../../fleet/run-process.ts";

const IMAGE_SCRIPT = fileURLToPath(new URL("image.sh", import.meta.url));

async function run(program: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProcess(program, args, { timeoutMs: 3_000_000 });
  if (code !== 0) throw new Error(`${program} ended with ${code}: ${stderr.slice(-2000)}`);
  return stdout.trim();
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/** A Debian machine with its own kernel, under software emulation. It has no route out, and only its sshd can be reached. */
export class VirtualMachine {
  readonly #directory = mkdtempSync(join(tmpdir(), "rollcall-vm-"));
  readonly keyFile = join(this.#directory, "id_ed25519");
  readonly address = "127.0.0.1";
  readonly port: number;
  #qemu: ChildProcess | undefined;

  constructor(port: number) {
    this.port = port;
  }

  /** Creates a machine that is off. Its second disk, /dev/disk/by-id/virtio-data, is empty. */
  static async create(): Promise<VirtualMachine> {
    const image = await run(IMAGE_SCRIPT);
    const machine = new VirtualMachine(await findFreePort());
    await run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", machine.keyFile);
    await run("qemu-img", "create", "-qf", "qcow2", "-F", "raw", "-b", image, machine.#path("root.qcow2"));
    await run("qemu-img", "create", "-qf", "qcow2", machine.#path("data.qcow2"), "1G");
    return machine;
  }

  /** Powers the machine on with this user-data on a NoCloud disk, and does not wait for its boot. */
  async start(userData: string): Promise<void> {
    const seed = ["user-data", "meta-data"].map((name) => this.#path(name));
    writeFileSync(seed[0], userData);
    writeFileSync(seed[1], "instance-id: one\n");
    await run("genisoimage", "-quiet", "-V", "cidata", "-J", "-r", "-o", this.#path("seed.iso"), ...seed);
    const disk = (id: string, file: string, options: string) => [
      ["-drive", `file=${this.#path(file)},if=none,id=${id},format=${file.endsWith(".iso") ? "raw" : "qcow2"}`],
      ["-device", `virtio-blk-pci,drive=${id},${options}`],
    ];
    const options = [
      ["-accel", "tcg"],
      ["-m", "1536"],
      ["-nodefaults", "-display", "none"],
      ["-device", "VGA"],
      ["-device", "virtio-rng-pci"],
      ...disk("root", "root.qcow2", "bootindex=0"),
      ...disk("data", "data.qcow2", "serial=data"),
      ...disk("seed", "seed.iso", "serial=seed"),
      ["-netdev", `user,id=net,restrict=on,ipv6=off,hostfwd=tcp:${this.address}:${this.port}-:22`],
      ["-device", "virtio-net-pci,netdev=net,romfile="],
      ["-serial", `file:${this.#path("console.log")}`],
    ];
    // The machine must not outlive a test process that is killed.
    this.#qemu = spawn("setpriv", ["--pdeathsig", "KILL", "qemu-system-x86_64", ...options.flat()], {
      stdio: "inherit",
    });
  }

  /** The end of what the machine has written to its console. */
  get console(): string {
    return readFileSync(this.#path("console.log"), "utf8").slice(-3000);
  }

  /** Runs shell as root, through the OpenSSH client and sudo. It must succeed. */
  async sh(script: string, user: string, knownHostsFile: string): Promise<string> {
    const settings = [
      `UserKnownHostsFile=${knownHostsFile}`,
      "BatchMode=yes",
      "IdentitiesOnly=yes",
      "UpdateHostKeys=no",
    ];
    const login = ["-F", "none", "-i", this.keyFile, "-p", String(this.port), `${user}@${this.address}`];
    const args = [...settings.flatMap((setting) => ["-o", setting]), ...login, "sudo -n /bin/sh -e"];
    const { code, stdout, stderr } = await runProcess("ssh", args, { stdin: script, timeoutMs: 900_000 });
    if (code !== 0) throw new Error(`ended with ${code}: ${script}\n${stdout}${stderr}`);
    return stdout.trim();
  }

  async remove(): Promise<void> {
    if (this.#qemu?.kill("SIGKILL")) await once(this.#qemu, "exit");
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}
