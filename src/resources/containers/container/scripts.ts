/** @module Builds the scripts that create, start, stop and remove a container. */
import { lines, raw, type Script, script } from "../../framework/index.ts";
import { formatAssignments } from "./engine.ts";
import { withVariables } from "./environment-variables.ts";
import { type ContainerFacts, type InspectedContainer, previousName } from "./facts.ts";
import { listMountedPaths } from "./image-port-volume-syntax.ts";
import { connectScript } from "./networks.ts";
import { isAnonymousVolume } from "./settings-from-inspect.ts";
import { type ContainerSpec, formatRecordLabel } from "./settings-label.ts";

const isActive = (container: InspectedContainer | undefined): boolean =>
  /^(?:running|paused|restarting)$/.test(container?.State.Status ?? "");

/** Returns a command prefix that unpauses a paused container, because Podman cannot stop a container in that state. */
const unpause = ({ engine, container }: ContainerFacts, name: string): Script =>
  container?.State.Status === "paused" ? script`${engine} unpause ${name} >/dev/null && ` : raw("");

/** Returns a script that stops the container if it is running, paused or restarting. */
export const stopScript = (facts: ContainerFacts, name: string): Script =>
  isActive(facts.container)
    ? script`${unpause(facts, name)}${facts.engine} stop ${name} >/dev/null`
    : raw(":");

/**
 * Returns a script that removes the container and keeps its volumes. It stops the container first, because
 * `docker rm -f` does not allow a graceful shutdown.
 */
export const removeScript = (facts: ContainerFacts, name: string): Script =>
  script`${stopScript(facts, name)} && ${facts.engine} rm -f ${name} >/dev/null`;

/**
 * The help text that explains the exit codes when a container fails to start. Error output is hidden if a setting is
 * sensitive, so the exit code may be the only clue to the cause.
 */
export const exitStatusAdvice =
  "Exit status 3 means that the engine rejected the settings. Status 4 means that the container failed to start, for example because a port is in use or the program is missing. Status 5 means that the container exited within one second.";

/**
 * Returns a script that starts the container. It fails with the last log lines if the container exits or restarts
 * within one second.
 */
const startAndWatch = (engine: string, name: string): Script => script`(
  ${engine} start ${name} >/dev/null || exit 4
  sleep 1
  [ "$(${engine} container inspect --format '{{.State.Status}} {{.RestartCount}}' ${name})" = 'running 0' ] || {
    echo 'the container exited within one second of starting. Its last log lines are:'
    ${engine} logs --tail 12 ${name}
    exit 5
  } >&2
)`;

/** Returns a script that starts the container, or unpauses it if it is paused. */
export const startScript = (facts: ContainerFacts, name: string): Script =>
  facts.container?.State.Status === "paused"
    ? script`${unpause(facts, name)}:`
    : script`${stopScript(facts, name)} && ${startAndWatch(facts.engine, name)}`;

/**
 * Returns a script that creates the container, and replaces the existing one if necessary. The old container is stopped
 * only after the new one has been created, and is removed only after the new one has started.
 */
export function replaceScript(spec: ContainerSpec, facts: ContainerFacts): Script {
  const { engine, container } = facts;
  const { name } = spec;
  const [fresh, old] = [`${name}.conn3x-new`, previousName(name)];
  if (container === undefined && facts.previous !== undefined)
    return lines([
      script`${engine} rename ${old} ${name} || exit`,
      replaceScript(spec, { ...facts, container: facts.previous }),
    ]);
  // Containers are removed one at a time, because Podman 4.3 removes nothing if one of several names does not exist.
  const discard = (one: string) => script`${engine} rm -f ${one} >/dev/null 2>&1`;
  const started = spec.running ? startAndWatch(engine, name) : raw(":");
  const renameOld = container
    ? script`${stopScript(facts, name)} && ${engine} rename ${name} ${old}`
    : raw(":");
  const restart = isActive(container) ? script`${engine} start ${name} >/dev/null` : raw(":");
  const restoreOld = script`${engine} rename ${old} ${name} && ${restart} && echo 'the previous container was restored' >&2`;
  return script`${discard(fresh)}; ${discard(old)}
# shellcheck disable=SC2015 # A failure of any of the commands needs the cleanup.
${createScript(spec, facts, fresh)} && ${renameOld} && ${engine} rename ${fresh} ${name} || { ${discard(fresh)}; exit 3; }
if ${started}; then ${container ? discard(old) : raw(":")}; exit 0; else c3x_status=$?; fi
${discard(name)}
${container ? restoreOld : raw("")}
exit $c3x_status`;
}

function createScript(spec: ContainerSpec, { engine, container }: ContainerFacts, name: string): Script {
  // Docker versions before 25 accept only one network when a container is created.
  const [network, ...otherNetworks] = spec.networks;
  const flags = [
    `--name=${name}`,
    `--restart=${spec.restart}`,
    ...[...formatAssignments(spec.labels), formatRecordLabel(spec)].map((label) => `--label=${label}`),
    ...spec.ports.map((port) => `--publish=${port}`),
    ...[...spec.volumes, ...listInheritedVolumes(spec, container)].map((volume) => `--volume=${volume}`),
    ...(network === undefined ? [] : [`--network=${network}`]),
    ...(spec.user ? [`--user=${spec.user}`] : []),
    ...spec.options,
  ];
  const command = (variables: readonly string[]) =>
    script`${engine} create ${flags} ${variables} ${spec.image} ${spec.command} >/dev/null`;
  return script`(
${withVariables(spec, command)} || exit
${lines(otherNetworks.map((other) => connectScript(engine, name, other, spec.options)))}
)`;
}

/**
 * Returns the anonymous volumes to carry over from the old container, because databases often keep their data in one. A
 * volume is skipped if the new configuration mounts something else at its path.
 */
function listInheritedVolumes(
  { volumes, options }: ContainerSpec,
  container: InspectedContainer | undefined,
): readonly string[] {
  const mountedPaths = listMountedPaths(volumes, options);
  return (container?.Mounts ?? [])
    .filter((mount) => isAnonymousVolume(mount) && !mountedPaths.includes(mount.Destination))
    .map(({ Name, Destination }) => `${Name}:${Destination}`);
}
