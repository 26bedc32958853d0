import { DATA_REASONS } from "../data/with-data.ts";
import type { ResourceDocs } from "../resource-docs.ts";

const PARAMS = {
  service: "the stack's name",
  containers:
    "for each service that changes: `service`, `action`, `reason`, the images `from` and `to`, for a new scale `replicas`, for a reload `validate` and `run`, for a build `dockerfile`, and `start_first` with its `callers`, or the cause of an `interruption`; without a switch, the `reloads` of proxies that follow its start",
  untouched: "the services whose containers stay as they are",
  networks: "the networks under `ensure_networks` that are created if they are missing",
  restart: "true if a running container stops",
  reload: "true if a service under `reload_with` is reloaded",
  data_warning:
    "what a release that may convert data does about it, or that a database would ignore its rotated password",
  replaces_image: "true if a service without data loses an image that was started by hand",
  closed: "true if the stack stops, its data is saved, and it starts closed",
  because: "the resources whose change restarts a service",
  awaits_engine: "true if an earlier resource may change the engine, so that images are pulled only after the drain",
  secrets: "the secrets that this run lacks; nothing is changed without them",
};

export const COMPOSE_DOCS: ResourceDocs = {
  requiredUnlessAbsent: ["source"],
  example: `- type: compose
  name: shop
  source: shop
  env: { TAG: "1.4", DB_PASSWORD: { secret_ref: "age:shop_db" } }
`,
  verbs: [
    {
      verb: "install",
      does: "validates the files, pulls or builds the images, and starts every service",
      params: PARAMS,
    },
    {
      verb: "start",
      does: "does the same for the services that differ, and removes those that are gone",
      params: PARAMS,
    },
    {
      verb: "stop",
      does: "turns the restart policies of its containers off, and stops them in order",
      params: {
        service: PARAMS.service,
        containers: PARAMS.containers,
        notes: "what stays, and which proxies may fail without it",
        waiting: "the changes of services that wait until it starts, in the form of `containers`",
      },
    },
    {
      verb: "remove",
      does: "removes its containers and networks, and the images that it pulled or built",
      params: { containers: PARAMS.containers },
    },
  ],
  reasons: [
    {
      codes: ["new-service", "service-removed"],
      severity: "drift",
      means: "a service was added to the stack, or removed from it",
    },
    {
      codes: ["image", "definition", "secret-rotated"],
      severity: "drift",
      means: "a service has another image, definition, variable, mounted file or secret",
    },
    {
      codes: ["compose-differs"],
      severity: "drift",
      means: "the node's Compose sees a change of a service in which rollcall sees none",
    },
    {
      codes: ["unverified"],
      severity: "drift",
      means: "a Compose file changes, and the node has to find out whether a service does",
    },
    {
      codes: ["same-tag"],
      severity: "drift",
      means: "another service pulls the same tag again, with `pull_policy: always`",
    },
    {
      codes: ["dependency"],
      severity: "drift",
      means: "it shares a namespace with a service that changes, or depends on it with `restart: true`",
    },
    { codes: ["closed-release"], severity: "drift", means: "a release whose data goes back stops every service" },
    {
      codes: ["cut-off"],
      severity: "drift",
      means: "the service whose network or other namespace it shares has started again without it",
    },
    {
      codes: ["restart-due"],
      severity: "drift",
      means: "a file that it mounts has changed, or a resource that lists it under `restarts`",
    },
    {
      codes: ["reload-due"],
      severity: "drift",
      means: "a service under `reload_with` has new files, has just got that key, or is listed under `reloads`",
    },
    {
      codes: ["scaled"],
      severity: "drift",
      means: "a service has another number of containers; the others keep running",
    },
    {
      codes: ["file-list"],
      severity: "drift",
      means: "a file was added to the source or has left it, which the node records",
    },
    {
      codes: ["leftover"],
      severity: "drift",
      means: "an interrupted change has left the temporary container or the redirect of a service under `start_first`",
    },
    {
      codes: ["proxy-not-reloaded"],
      severity: "drift",
      means: "a change has ended before it reloaded the proxy, which may still call the service's old address",
    },
    { codes: ["adopted"], severity: "drift", means: "the project already runs, and rollcall did not create it" },
    {
      codes: ["container-missing", "stopped", "unhealthy"],
      severity: "drift",
      means: "a container is gone, does not run, or fails its own health check",
    },
    {
      codes: ["replaced", "extra"],
      severity: "drift",
      means: "someone has changed a container's image or configuration, or added a container to the project",
    },
    {
      codes: ["crash-loop"],
      severity: "drift",
      means: "a container has crashed within the last minute; no step repairs that",
    },
    { codes: ["exists"], severity: "drift", means: "the stack is declared absent" },
    {
      codes: ["running", "restartable"],
      severity: "drift",
      means: "the stack is declared stopped, and a container runs or has a restart policy",
    },
    {
      codes: ["edits-wait", "never-deployed"],
      severity: "warn",
      means: "the stack is declared stopped, so its edits or its first start wait",
    },
    {
      codes: ["not-listening"],
      severity: "warn",
      means: "a published port has no listener, or a container listens on nothing and did before its last change",
    },
    {
      codes: ["not-in-force"],
      severity: "drift",
      means: "a container's user cannot read a file of the stack that it mounts",
    },
    {
      codes: ["has-crashed"],
      severity: "warn",
      means: "a container has run since a crash, or since an exit whose status Docker no longer knows",
    },
    {
      codes: ["remembers-addresses"],
      severity: "warn",
      means: "a container runs a proxy that looks names up only once, and has no `reload_with`",
    },
    {
      codes: ["image-replaced"],
      severity: "warn",
      means: "someone has given a service that may convert data another image",
    },
    {
      codes: ["image-replaced"],
      severity: "error",
      means: "its data may no longer suit the earlier image, so nothing of the role is changed",
    },
    {
      codes: ["data-undeclared"],
      severity: "error",
      means: "the stack has no data policy, so nothing of the role is changed",
    },
    {
      codes: ["data-would-move"],
      severity: "error",
      means: "a service would start without its data, so nothing of the role is changed",
    },
    {
      codes: ["undeclared-service", "undeclared-file", "variables-differ"],
      severity: "error",
      means:
        "a takeover would remove a running service, drop one of the project's Compose files, or change its variables, so nothing of the role is changed",
    },
    ...DATA_REASONS,
    {
      codes: ["shares-restore"],
      severity: "warn",
      means: "it writes to storage that holds half a restore, so it stays stopped, and a change of it fails",
    },
    {
      codes: ["data-missing"],
      severity: "error",
      means: "a service would start without data that it has had, so nothing of the role is changed",
    },
    {
      codes: ["rollback-data"],
      severity: "error",
      means: "a release could not save its data or start closed, so nothing of the role is changed",
    },
    {
      codes: ["network-differs"],
      severity: "error",
      means: "a network under `ensure_networks` exists with other settings, so nothing of the role is changed",
    },
    {
      codes: ["engine-missing"],
      severity: "error",
      means: "the node has no `docker` command; declare its package above the stack, or require a role that does",
    },
    {
      codes: ["engine-stopped", "engine-unreachable"],
      severity: "error",
      means: "the container engine does not answer; start it, or declare `docker.service` as started",
    },
    { codes: ["newer-record"], severity: "error", means: "a newer rollcall has deployed this stack; update rollcall" },
    { codes: ["not-observed"], severity: "error", means: "the node was not asked about the stack" },
  ],
};
