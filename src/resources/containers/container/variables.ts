/**
 * @module Passes environment variables to a new container. `--env-file` holds one line per variable, so a multi-line value needs
 * another way: an argument, or for a secret the environment of the engine's own process.
 */

import { lines, type Script, script } from "../../../host/shell/script.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import type { ContainerSpec } from "./record.ts";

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
export function checkMultilineSecrets(secrets: Readonly<Record<string, string>>): string | undefined {
  const names = entriesOf(secrets).flatMap(([name, value]) => (hasLineEnd(value) ? [name] : []));
  if (!names.every((name) => /^[A-Za-z_]\w*$/.test(name)))
    return "can have a multi-line value only under a name of letters, digits and underscores";
  return names.some((name) => engineVariables.some((pattern) => pattern.test(name)))
    ? "must not have a multi-line value under a name that the container engine itself reads, such as PATH, HOME, LD_* or DOCKER_*. Remove the line break, choose another name, or mount the secret as a file"
    : undefined;
}

/**
 * Returns a subshell that runs the engine's `create` command with the step's variables.
 *
 * @param create builds the command from the options that pass the variables
 */
export function withVariables(spec: ContainerSpec, create: (options: readonly string[]) => Script): Script {
  const [plain, secrets] = [entriesOf(spec.environment), entriesOf(spec.secret_environment)];
  const exported = secrets.filter(([, value]) => hasLineEnd(value));
  const file = [
    ...[...plain, ...secrets].filter(([, value]) => !hasLineEnd(value)).map((entry) => entry.join("=")),
    ...exported.map(([name]) => name),
  ];
  const options = plain.filter(([, value]) => hasLineEnd(value)).map((entry) => `--env=${entry.join("=")}`);
  return script`(
${lines(exported.map((entry) => script`export ${entry.join("=")}`))}
printf '%s\n' ${file} | ${create([...options, "--env-file=/dev/stdin"])}
)`;
}
