/**
 * @module Settings of `conn3x_container`.
 */

import {
  allOf,
  bool,
  entriesOf,
  obstacle,
  oneOf,
  onRemove,
  type Problems,
  renderedText,
  sameSet,
  stepTriggers,
  string,
  stringList,
  stringMap,
  stringsOf,
  type ValidateRequest,
} from "../../framework/index.ts";
import { badKeys, engineSettings, sameEntries } from "./engine.ts";
import { badImage, badPort, badVolume, plainVolume, singlePorts } from "./spellings.ts";

/** Whether a value does not fit into a file for `--env-file`. */
export const hasLineEnd = (value: string): boolean => /[\r\n]/.test(value);

/**
 * Variables that change the behaviour of the engine's process. Sources: sh(1), bash(1), ld.so(8), the list of unsafe variables
 * in glibc, Go's `runtime` and `crypto/x509`, podman(1), docker(1), and the programs that the engines start.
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

/** Checks that each multi-line secret has a name that is safe to export to the engine. */
function checkMultilineSecrets(secrets: Readonly<Record<string, string>>): string | undefined {
  const names = entriesOf(secrets).flatMap(([name, value]) => (hasLineEnd(value) ? [name] : []));
  if (!names.every((name) => /^[A-Za-z_]\w*$/.test(name)))
    return "can have a multi-line value only under a name of letters, digits and underscores";
  return names.some((name) => engineVariables.some((pattern) => pattern.test(name)))
    ? "must not have a multi-line value under a name that the container engine itself reads, such as PATH, HOME, LD_* or DOCKER_*. Remove the line break, choose another name, or mount the secret as a file"
    : undefined;
}

export const allowReplaceablePaths = bool({
  optional: true,
  hostEffect: false,
  description:
    "Accepts a host path in a directory that other users can change, such as a home. They can replace it by a link, and the engine then mounts any directory of the host at the next start. Default false: with root, such a path is an error.",
});

/** The settings that a container is created from. */
export const definition = [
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

/** Options that would work against a setting. */
const reserved = /^--(name|env|publish|volume|net|network|label|user|restart|rm|detach)(?:=|$)/;

function badOption(option: string): string | undefined {
  if (!/^--[a-z][a-z0-9-]*(?:=|$)/.test(option))
    return "must have one long option in each element, such as --memory=512m or --read-only";
  return reserved.test(option)
    ? "must not set what has a setting of its own: name, environment, ports, volumes, networks, labels, user, restart, running"
    : undefined;
}

/** The type is not narrower because an engine may report other policies. */
const restartPolicies: readonly string[] = ["no", "on-failure", "always", "unless-stopped"];

const list = { optional: true, observed: true, inheritsHostValue: true, default: [] } as const;
const map = {
  optional: true,
  observed: true,
  inheritsHostValue: true,
  default: {},
  equivalent: sameEntries,
} as const;

export type ContainerSettings = typeof containerSettings;

export const containerSettings = {
  ...engineSettings,
  image: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "Its image, pulled if the host lacks it. A tag that names another image on the host by now is drift; registries are not asked.",
    check: badImage,
  }),
  command: stringList({ ...list, description: "Program and arguments. Default: the image's." }),
  environment: stringMap({
    ...map,
    description:
      "Variables in addition to those of the image. A multi-line value is an argument of the engine, which other users of the host can see: put secrets into `secret_environment`.",
    check: badKeys,
  }),
  secret_environment: stringMap({
    optional: true,
    sensitive: true,
    inheritsHostValue: true,
    writeOnly: "secret_intact",
    description:
      "As `environment`, but in no plan, state, unit or argument list. May be ephemeral. A multi-line value passes through the engine's own environment, and so cannot have a name that the engine reads, such as `PATH`, `LD_*` or `DOCKER_*`.",
    check: allOf(badKeys, checkMultilineSecrets),
  }),
  ports: stringList({
    ...list,
    description:
      "Published ports: `8080:80`, `127.0.0.1:53:53/udp`. Without an address they are open to the network, past ufw's rules.",
    equivalent: (a, b) => sameSet(a.flatMap(singlePorts), b.flatMap(singlePorts)),
    check: (ports, show) => ports.map((port) => badPort(port, show)).find(Boolean),
  }),
  volumes: stringList({
    ...list,
    description:
      "Mounts: `VOLUME:/path` or `/host/path:/path`, with options such as `:ro`. A path on the host must exist.",
    equivalent: (a, b) => sameSet(a.map(plainVolume), b.map(plainVolume)),
    check: (volumes, show) => volumes.map((volume) => badVolume(volume, show)).find(Boolean),
  }),
  networks: stringList({
    ...list,
    description:
      "Its networks; or one of `host`, `none` and `container:NAME`. Default: the engine's own network.",
    equivalent: sameSet,
    check: (names) =>
      names.every((name) => /^(?:container:)?[A-Za-z0-9][\w.-]*$/.test(name))
        ? undefined
        : "must be names of networks",
  }),
  labels: stringMap({ ...map, description: "Labels in addition to those of the image.", check: badKeys }),
  user: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "",
    description: "`USER[:GROUP]` inside of it. Default: the image's.",
  }),
  restart: oneOf(restartPolicies, {
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "no",
    description:
      "`no` (default), `on-failure`, `always` or `unless-stopped`. The last two also start it at boot; Podman does that with `quadlet`, or for `always` with `podman-restart.service` enabled.",
  }),
  options: stringList({
    ...list,
    description: 'Any further options of the engine\'s `create`: `["--memory=512m", "--read-only"]`.',
    check: (options) => options.map(badOption).find(Boolean),
  }),
  allow_replaceable_paths: allowReplaceablePaths,
  running: bool({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: true,
    description: "Whether it runs. Default true: it must still run a second after its start.",
  }),
  triggers: {
    ...stepTriggers,
    description:
      "The container is created anew when one of these values changes. `{ config = step.config.revision }` does so with a file that it mounts.",
  },
  quadlet: bool({
    optional: true,
    default: false,
    description:
      "Whether systemd runs it, as `NAME.service`, from `/etc/containers/systemd/NAME.container`. Needs root and Podman 4.4. Only named volumes outlast its restarts. Default false.",
  }),
  rendered: { ...renderedText(definition), description: "The text of the quadlet; null without one." },
  secret_intact: bool({
    computed: true,
    observed: true,
    follows: ["secret_environment"],
    description: "Whether it still has the `secret_environment` that was set. Null without one.",
  }),
  on_remove: onRemove,
};

/** Checks the rules that involve several settings, and the values that a quadlet cannot express. */
export function validateContainer({ config }: ValidateRequest<ContainerSettings>): Problems {
  const { quadlet, command, engine, environment, secret_environment, networks, volumes } = config;
  const secrets = new Map(entriesOf(secret_environment));
  if (entriesOf(environment).some(([name]) => secrets.has(name)))
    return [
      obstacle(
        "secret_environment",
        "duplicate-environment-variable",
        "Variable is set twice",
        "A name is both in environment and in secret_environment. Remove one.",
      ),
    ];
  if (stringsOf(networks).length > 1 && stringsOf(networks).some(isNetworkMode))
    return [
      obstacle(
        "networks",
        "conflicting-networks",
        "Networks exclude each other",
        "A network mode leaves no room for other networks. Name it alone.",
      ),
    ];
  if (quadlet !== true) return [];
  if (engine === "docker")
    return [
      obstacle(
        "quadlet",
        "quadlet-requires-podman",
        "Quadlets are Podman's",
        "Remove quadlet, and let restart start the container at boot.",
      ),
    ];
  if (stringsOf(command).includes(""))
    return [
      obstacle(
        "command",
        "empty-container-argument",
        "Argument is empty",
        "Podman drops an empty argument of a quadlet. Pass it through sh -c.",
      ),
    ];
  if (stringsOf(command).includes(";"))
    return [
      obstacle(
        "command",
        "unsupported-quadlet-argument",
        "Unsupported argument in a quadlet",
        'systemd reads the argument ";" as the start of another command on the host. Pass the command through sh -c.',
      ),
    ];
  if (stringsOf(volumes).some((volume) => /[\\\s]$/.test(volume)))
    return [
      obstacle(
        "volumes",
        "unsupported-quadlet-volume",
        "Unsupported volume in a quadlet",
        "Podman joins the next line of the unit to a volume that ends with a backslash, and drops white space at its end. Add an option such as :rw.",
      ),
    ];
  return [...secrets.values()].some(hasLineEnd)
    ? [
        obstacle(
          "secret_environment",
          "multi-line-secret",
          "Secret has several lines",
          "A quadlet reads one line for each variable. Mount the secret as a file instead.",
        ),
      ]
    : [];
}

/** Values of `--network` that name no network. */
export const isNetworkMode = (name: string): boolean =>
  /^(?:host|none|pasta|slirp4netns|container:.*)$/.test(name);
