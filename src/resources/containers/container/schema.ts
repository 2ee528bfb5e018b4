/** @module Declares and validates the settings of `conn3x_container`. */

import {
  allOf,
  bool,
  errorAt,
  isSameSet,
  knownEntries,
  knownStrings,
  oneOf,
  onRemove,
  type Plain,
  type Problems,
  renderedText,
  stepTriggers,
  string,
  stringList,
  stringMap,
  type ValidateRequest,
} from "../../framework/index.ts";
import { checkMapKeys, engineSettings, hasSameEntries } from "./engine.ts";
import { optionRoles, volumesRole } from "./host-paths.ts";
import {
  checkImage,
  checkPortMapping,
  checkVolume,
  expandPorts,
  normalizeVolume,
} from "./image-port-volume-syntax.ts";
import { listOptionPaths } from "./option-paths.ts";

/**
 * Checks whether a value contains a line break. Such a value cannot be passed to Docker or Podman with `--env-file`.
 */
export const containsNewline = (value: string): boolean => /[\r\n]/.test(value);

/**
 * Matches environment variables that affect the `podman` or `docker` command itself, or the programs that it starts.
 * The names come from sh(1), bash(1), ld.so(8), glibc's list of unsafe variables, Go's `runtime` and `crypto/x509`,
 * podman(1) and docker(1).
 */
const engineVariables = [
  /^(?:PATH|CDPATH|IFS|ENV|HOME|USER|LOGNAME|SHELL|SHELLOPTS|PS4|PWD|TERM|TMP|TEMP|TMPDIR|TZ|TZDIR)$/,
  /^(?:LANG|LANGUAGE|LOCPATH|NLSPATH|HOSTALIASES|LOCALDOMAIN|RES_OPTIONS|RESOLV_HOST_CONF)$/,
  /^(?:_|BASH|c3x_|(?:LD|LC|GLIBC|GCONV|GETCONF|MALLOC|NIS|XDG|DBUS|SYSTEMD|LISTEN|OPENSSL|OTEL)_)/,
  /^(?:GO[A-Z]+|SSL_CERT_(?:FILE|DIR)|SSH_(?:AUTH_SOCK|ASKPASS\w*|SK_\w+)|NOTIFY_SOCKET|GNUPGHOME)$/,
  /^(?:DOCKER|PODMAN|CONTAINERS?|LIBPOD|BUILDAH|BUILDKIT|CONMON|CRUN|RUNC|CNI|NETAVARK|OCICRYPT)_/,
  /^(?:STORAGE_(?:DRIVER|OPTS)|REGISTRY_AUTH_FILE|REGISTRIES_CONFIG_PATH)$/,
  /^(?:https?|ftp|all|no)_proxy$/i,
];

/**
 * Checks the names of multi-line secrets. These secrets are passed through the environment of the podman or docker
 * command, so a name such as `PATH` would affect the command itself.
 */
export function checkMultilineSecrets(secrets: Plain): string | undefined {
  const names = knownEntries(secrets).flatMap(([name, value]) => (containsNewline(value) ? [name] : []));
  if (!names.every((name) => /^[A-Za-z_]\w*$/.test(name)))
    return "must use only letters, digits and underscores in the name of a variable that has a multi-line value";
  return names.some((name) => engineVariables.some((pattern) => pattern.test(name)))
    ? "must not assign a multi-line value to a variable that the container engine itself reads, such as PATH, HOME, LD_* or DOCKER_*. Remove the line break, rename the variable, or mount the secret as a file"
    : undefined;
}

/**
 * The names of the settings with which a container is created. Changing any of them rewrites a quadlet.
 */
export const creationSettings = [
  "image",
  "command",
  "environment",
  "ports",
  "volumes",
  "networks",
  "labels",
  "user",
  "restart",
  "options",
] as const;

/**
 * Matches command-line flags that are not allowed in `options` because Conn3x sets them itself, such as `--publish` for
 * `ports`.
 */
const reservedOptionPattern = /^--(name|env|publish|volume|net|network|label|user|restart|rm|detach)(?:=|$)/;

function checkOption(option: string): string | undefined {
  if (!/^--[a-z][a-z0-9-]*(?:=|$)/.test(option))
    return "must contain exactly one long option per element, such as --memory=512m or --read-only";
  if (listOptionPaths(option).some((path) => !path.startsWith("/")))
    return "must use absolute paths for files on the host, because the engine's working directory varies";
  return reservedOptionPattern.test(option)
    ? "must not contain an option that has a dedicated setting. Use name, environment, ports, volumes, networks, labels, user, restart or running instead"
    : undefined;
}

/**
 * The supported restart policies. The type is `string` rather than a union because Docker or Podman may report other
 * policies.
 */
const restartPolicies: readonly string[] = ["no", "on-failure", "always", "unless-stopped"];

const listFlags = { optional: true, observed: true, inheritsHostValue: true, default: [] } as const;
const mapFlags = {
  optional: true,
  observed: true,
  inheritsHostValue: true,
  default: {},
  equivalent: hasSameEntries,
} as const;

export type ContainerSettings = typeof containerSettings;

export const containerSettings = {
  ...engineSettings,
  image: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "The container image. It is pulled if it is not present on the host. If the tag now refers to a different local image than the one that the container uses, the plan reports drift. Registries are not checked for newer images.",
    check: checkImage,
  }),
  command: stringList({
    ...listFlags,
    description: "The program to run and its arguments. Defaults to the command of the image.",
  }),
  environment: stringMap({
    ...mapFlags,
    description:
      "Environment variables to set in addition to those that the image defines. If any of them is sensitive, multi-line values are passed as in `secret_environment`. Otherwise, they are command-line arguments of the engine. With `quadlet`, every user of the host can read the variables, so a sensitive value is an error.",
    check: checkMapKeys,
  }),
  secret_environment: stringMap({
    optional: true,
    sensitive: true,
    inheritsHostValue: true,
    writeOnly: "secret_intact",
    description:
      "Environment variables with secret values. They never appear in a plan, the state, a unit file or a command line, and they may be ephemeral. A multi-line value is passed through the engine's own environment, so it cannot use a variable name that the engine reads, such as `PATH`, `LD_*` or `DOCKER_*`.",
    check: allOf(checkMapKeys, checkMultilineSecrets),
  }),
  ports: stringList({
    ...listFlags,
    description:
      "The ports to publish, such as `8080:80` or `127.0.0.1:53:53/udp`. A port without an address is reachable from the network and bypasses ufw's rules.",
    equivalent: (a, b) => isSameSet(a.flatMap(expandPorts), b.flatMap(expandPorts)),
    check: (ports, show) => ports.map((port) => checkPortMapping(port, show)).find(Boolean),
  }),
  volumes: stringList({
    hostPath: volumesRole,
    ...listFlags,
    description:
      "The volumes and host paths to mount, in the form `VOLUME:/path` or `/host/path:/path`, optionally followed by options such as `:ro`. A host path must already exist. It may belong to any user, but only trusted users may be able to replace it, because the engine follows links at every start.",
    equivalent: (a, b) => isSameSet(a.map(normalizeVolume), b.map(normalizeVolume)),
    check: (volumes, show) => volumes.map((volume) => checkVolume(volume, show)).find(Boolean),
  }),
  networks: stringList({
    ...listFlags,
    description:
      "The networks to connect the container to, or a single network mode: `host`, `none` or `container:NAME`. Defaults to the engine's default network. A `--network-alias` in `options` applies to all networks.",
    equivalent: isSameSet,
    check: (names) =>
      names.every((name) => /^(?:container:)?[A-Za-z0-9][\w.-]*$/.test(name))
        ? undefined
        : "must contain only valid network names",
  }),
  labels: stringMap({
    ...mapFlags,
    description: "Labels to set in addition to those that the image defines.",
    check: checkMapKeys,
  }),
  user: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "",
    description:
      "The user that runs the command inside the container, in the form `USER[:GROUP]`. Defaults to the user that the image specifies.",
  }),
  restart: oneOf(restartPolicies, {
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "no",
    description:
      "The restart policy: `no` (the default), `on-failure`, `always` or `unless-stopped`. The last two policies also start the container at boot. With Podman, starting at boot also requires either `quadlet = true`, or the `always` policy with `podman-restart.service` enabled.",
  }),
  options: stringList({
    hostPath: optionRoles,
    ...listFlags,
    description:
      'Additional options for the engine\'s `create` command, such as `["--memory=512m", "--read-only"]`. Paths on the host must be absolute.',
    check: (options) => options.map(checkOption).find(Boolean),
  }),
  running: bool({
    optional: true,
    showsAvailability: true,
    observed: true,
    inheritsHostValue: true,
    default: true,
    description:
      "Whether the container should be running. Defaults to `true`. The step fails if the container exits within one second of starting.",
  }),
  triggers: {
    ...stepTriggers,
    description:
      "Arbitrary values that cause the container to be recreated when they change. For example, `{ config = step.config.revision }` recreates it whenever the `config` step changes a mounted file.",
  },
  quadlet: bool({
    optional: true,
    default: false,
    description:
      "Whether systemd runs the container as `NAME.service`, which is generated from `/etc/containers/systemd/NAME.container`. This requires root privileges and Podman 4.4 or later. Anonymous volumes and other data inside the container do not survive a restart of the service, so the plan warns about anonymous volumes. Defaults to `false`.",
  }),
  rendered: {
    ...renderedText(creationSettings),
    description: "The content of the quadlet file, or null if `quadlet` is not enabled.",
  },
  broken_connections: string({
    computed: true,
    observed: true,
    reveals: ["networks"],
    description:
      "The networks whose connection lacks an alias from `options` or refers to a network that has since been removed, or null if there are none. The next apply reconnects them.",
  }),
  secret_intact: bool({
    computed: true,
    observed: true,
    follows: ["secret_environment"],
    description:
      "Whether the container still has the values that were applied from `secret_environment`. It is null if `secret_environment` is not set.",
  }),
  on_remove: onRemove,
};

/** Validates combinations of container settings, and rejects values that cannot be written to a quadlet unit file. */
export function validateContainer({ config }: ValidateRequest<ContainerSettings>): Problems {
  const { quadlet, command, engine, environment, secret_environment, networks, volumes } = config;
  const secrets = new Map(knownEntries(secret_environment));
  if (knownEntries(environment).some(([name]) => secrets.has(name)))
    return [
      errorAt(
        "secret_environment",
        "duplicate-environment-variable",
        "Duplicate environment variable",
        "The same variable is defined in both environment and secret_environment. Remove it from one of them.",
      ),
    ];
  if (knownStrings(networks).length > 1 && knownStrings(networks).some(isNetworkMode))
    return [
      errorAt(
        "networks",
        "conflicting-networks",
        "Conflicting networks",
        'The setting "networks" combines a network mode with other networks, which is not possible. Make the mode the only element of the list, or remove it.',
      ),
    ];
  if (quadlet !== true) return [];
  if (engine === "docker")
    return [
      errorAt(
        "quadlet",
        "quadlet-requires-podman",
        "Quadlet requires Podman",
        'Docker does not support quadlets. Remove the quadlet setting, and set restart = "always" to start the container at boot.',
      ),
    ];
  if (knownStrings(command).includes(""))
    return [
      errorAt(
        "command",
        "empty-container-argument",
        "Empty argument in a quadlet",
        'The command contains an empty argument, which Podman drops from a quadlet. Wrap the command in "sh -c".',
      ),
    ];
  if (knownStrings(command).includes(";"))
    return [
      errorAt(
        "command",
        "unsupported-quadlet-argument",
        "Unsupported argument in a quadlet",
        'The command contains the argument ";", which systemd would treat as the start of a second command to run on the host. Wrap the command in "sh -c".',
      ),
    ];
  if (knownStrings(volumes).some((volume) => /[\\\s]$/.test(volume)))
    return [
      errorAt(
        "volumes",
        "unsupported-quadlet-volume",
        "Unsupported volume in a quadlet",
        "An entry in volumes ends with a backslash or whitespace. In a quadlet, Podman treats a trailing backslash as a line continuation and removes trailing whitespace. Append an option such as :rw to the volume.",
      ),
    ];
  return [...secrets.values()].some(containsNewline)
    ? [
        errorAt(
          "secret_environment",
          "multi-line-secret",
          "Unsupported multi-line secret",
          "A value in secret_environment contains a line break, but the environment file of a quadlet allows only one line per variable. Mount the secret as a file instead.",
        ),
      ]
    : [];
}

/** Checks whether a value of `--network` is a network mode, such as `host`, rather than the name of a network. */
export const isNetworkMode = (name: string): boolean =>
  /^(?:host|none|pasta|slirp4netns|container:.*)$/.test(name);
