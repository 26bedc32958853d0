import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { runProcess } from "../../../fleet/run-process.ts";
import { sh } from "./docker-node.ts";

/** The registry's name on the nodes. */
export const REGISTRY = "registry.test:5000";
export const LOGIN = { user: "ci", password: "test-login" };
const BASIC_AUTH = btoa(`${LOGIN.user}:${LOGIN.password}`);
/** The bcrypt hash of the password, at the lowest cost. */
const PASSWORD_HASH = "$2b$04$rollcallrollcallrollceEGgruC39ktxZX6y6JR7YAjj1DiDJRvy";

const SERVE = `! command -v docker >/dev/null || systemctl stop docker.socket docker containerd
echo '${LOGIN.user}:${PASSWORD_HASH}' >/etc/docker/registry/htpasswd
cat >/etc/docker/registry/config.yml <<'END'
version: 0.1
log: { level: warn, accesslog: { disabled: true } }
storage: { filesystem: { rootdirectory: /var/lib/docker-registry } }
auth: { htpasswd: { realm: test, path: /etc/docker/registry/htpasswd } }
http: { addr: ":5000", relativeurls: true }
END
systemctl restart docker-registry
until curl -so /dev/null http://127.0.0.1:5000/v2/; do sleep 0.05; done`;

export interface AppOptions {
  /** The version that the application reports. The default is the tag. */
  readonly version?: string;
  /** `crash` exits at once, `sick` answers with status 500, and `late` exits after `crashAfterSeconds`. */
  readonly mode?: "ok" | "crash" | "sick" | "late";
  /** The default is 20. */
  readonly crashAfterSeconds?: number;
  /** The path of a `VOLUME`. */
  readonly volume?: string;
}

export interface PushedImage {
  /** The name for a Compose file, such as `registry.test:5000/app:1.0`. */
  readonly reference: string;
  /** The image ID that Docker reports after a pull. */
  readonly id: string;
  /** The digest of the manifest, for `NAME@DIGEST`. */
  readonly digest: string;
}

/** Returns the directory of the cached layers, and builds them if they are missing. */
export async function buildLayers(): Promise<string> {
  const script = fileURLToPath(new URL("layers.sh", import.meta.url));
  const { code, stdout, stderr } = await runProcess(script, [], { timeoutMs: 1_200_000 });
  if (code !== 0) throw new Error(`could not build the image layers: ${stderr}`);
  return stdout.trim();
}

export async function serveRegistry(node: FleetNode, { isPublic = false } = {}): Promise<void> {
  await sh(node, isPublic ? SERVE.replace(/^auth: .*\n/m, "") : SERVE);
}

/** Logs root in. `docker login` would fail on Podman's socket, which insists on HTTPS for it. */
export async function logIn(node: FleetNode): Promise<void> {
  const config = JSON.stringify({ auths: { [REGISTRY]: { auth: BASIC_AUTH } } });
  await sh(node, `mkdir -p /root/.docker; echo '${config}' >/root/.docker/config.json`);
}

/** Pushes images through the registry's HTTP API, without an engine. Pushing to a tag again moves it. */
export class Registry {
  readonly #origin: string;
  readonly #layers: string;
  readonly #isForContainerd: boolean;
  readonly #layerUploads = new Map<string, Promise<object>>();

  /** `address` is where this machine reaches the registry's node. The containerd store identifies an image by its manifest. */
  constructor(address: string, layers: string, isForContainerd = false) {
    this.#isForContainerd = isForContainerd;
    this.#origin = `http://${address}:5000`;
    this.#layers = layers;
  }

  /** Pushes the application of image-app.sh as `app:TAG`. */
  pushApp(
    tag: string,
    { version = tag, mode = "ok", crashAfterSeconds = 20, volume }: AppOptions = {},
  ): Promise<PushedImage> {
    const Env = ["PATH=/bin", `VERSION=${version}`, `MODE=${mode}`, `CRASH_AFTER=${crashAfterSeconds}`];
    return this.#push("app", tag, { Cmd: ["app"], Env, ...(volume && { Volumes: { [volume]: {} } }) });
  }

  /** Pushes PostgreSQL 17 as `postgres:TAG`. Each tag is another image, with the same programs. */
  pushPostgres(tag: string, version = tag): Promise<PushedImage> {
    const data = "/var/lib/postgresql/data";
    const Env = ["PATH=/bin", `PGDATA=${data}`, `PG_TAG=${version}`];
    return this.#push("postgres", tag, { Cmd: ["start-postgres"], Env, Volumes: { [data]: {} }, StopSignal: "SIGINT" });
  }

  /** Pushes the shop of image-stores.sh with all of its stores as `stores:TAG`. */
  pushStores(tag: string): Promise<PushedImage> {
    const Env = ["PATH=/bin:/usr/bin:/usr/sbin:/usr/lib/postgresql/17/bin", `VERSION=${tag}`];
    return this.#push("stores", tag, { Entrypoint: ["shop"], Env });
  }

  #push(name: string, tag: string, settings: object): Promise<PushedImage> {
    return this.pushLayer(name, tag, `${this.#layers}/${name}`, settings);
  }

  /** Pushes busybox with one more layer, which is stored as `LAYER.tar.gz` and `LAYER.id`. */
  async pushLayer(name: string, tag: string, layer: string, settings: object): Promise<PushedImage> {
    const files = [`${this.#layers}/base`, layer];
    const layers = await this.#uploadLayers(name, files);
    const image = {
      architecture: process.arch === "x64" ? "amd64" : process.arch,
      os: "linux",
      config: settings,
      rootfs: { type: "layers", diff_ids: files.map((file) => `sha256:${readFileSync(`${file}.id`, "utf8").trim()}`) },
    };
    const config = await this.#upload(name, "application/vnd.docker.container.image.v1+json", toJson(image));
    const mediaType = "application/vnd.docker.distribution.manifest.v2+json";
    const manifest = toJson({ schemaVersion: 2, mediaType, config, layers });
    await this.#request("PUT", `/v2/${name}/manifests/${tag}`, manifest, mediaType);
    const digest = digestOf(manifest);
    return { reference: `${REGISTRY}/${name}:${tag}`, id: this.#isForContainerd ? digest : config.digest, digest };
  }

  /** All tags of an image share one upload. The registry can lose a layer that two pushes upload at once. */
  #uploadLayers(name: string, files: readonly string[]): Promise<object[]> {
    const type = "application/vnd.docker.image.rootfs.diff.tar.gzip";
    const uploadOnce = (file: string) => {
      const key = `${name} ${file}`;
      if (!this.#layerUploads.has(key))
        this.#layerUploads.set(key, this.#upload(name, type, readFileSync(`${file}.tar.gz`)));
      return this.#layerUploads.get(key);
    };
    return Promise.all(files.map(uploadOnce));
  }

  async #upload(name: string, mediaType: string, bytes: Buffer) {
    const digest = digestOf(bytes);
    if (!(await this.#request("HEAD", `/v2/${name}/blobs/${digest}`)).ok) {
      const location = (await this.#request("POST", `/v2/${name}/blobs/uploads/`)).headers.get("location");
      await this.#request("PUT", `${location}&digest=${digest}`, bytes);
    }
    return { mediaType, digest, size: bytes.length };
  }

  async #request(method: string, path: string, body?: Buffer, type = "application/octet-stream"): Promise<Response> {
    const headers = { authorization: `Basic ${BASIC_AUTH}`, "content-type": type };
    const response = await fetch(new URL(path, this.#origin), { method, headers, body });
    const text = await response.text();
    if (!response.ok && method !== "HEAD") throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return response;
  }
}

const toJson = (value: object): Buffer => Buffer.from(JSON.stringify(value));
const digestOf = (bytes: Buffer): string => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
