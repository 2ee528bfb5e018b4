/** @module Decides whether to recreate, reconnect, start or stop a container, and builds the operations that do so. */

import { isDeepStrictEqual } from "node:util";
import {
  type ApplyRequest,
  type ChangeContext,
  type DeleteRequest,
  type Diagnostic,
  dependingOn,
  errorAt,
  findUnmetSettings,
  getFileText,
  getRootName,
  hasUnknown,
  knownEntries,
  knownStrings,
  type Operation,
  type Planned,
  type PreconditionRequest,
  reportUnknownNames,
  script,
} from "../../framework/index.ts";
import { engineOperation, hasSameEntries } from "./engine.ts";
import type { ContainerFacts } from "./facts.ts";
import { checkMountPatterns } from "./host-paths.ts";
import { connectScript, findNetworkChanges, listBrokenNetworks, type NetworkChanges } from "./networks.ts";
import { removeQuadlet, renderQuadlet, restartQuadlet, stopQuadlet, writeQuadlet } from "./quadlet.ts";
import { type ContainerSettings, containerSettings, creationSettings, isNetworkMode } from "./schema.ts";
import { exitStatusAdvice, removeScript, replaceScript, startScript, stopScript } from "./scripts.ts";
import {
  findImagesByName,
  hiddenValuePlaceholder,
  isRunning,
  readDefinition,
  readEnvironment,
  readSecretEnvironment,
} from "./settings-from-inspect.ts";
import type { ContainerSpec } from "./settings-label.ts";

const crlfAdvice =
  'Podman converts CR LF to LF in an environment variable that is passed on the command line. Use replace(VALUE, "\\r\\n", "\\n"), or move the variable to secret_environment.';

/** Returns a diagnostic for each reason why the host cannot run the container. */
export function checkPrerequisites({
  planned,
  facts: { engine, quadlet, prerequisites: host = [] },
  isSensitive,
}: PreconditionRequest<ContainerSettings, ContainerFacts>): readonly Diagnostic[] {
  const passesArguments = engine === "podman" && (quadlet || !isSensitive("environment"));
  const reported = (word: string) =>
    host.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  const quadletProblem = [
    !(engine === "podman" && host.includes("generator")) &&
      "Quadlets require Podman 4.4 or later and its systemd generator. Install them in an earlier step, or remove the quadlet setting.",
    !host.includes("root") &&
      "Installing a quadlet requires root privileges. Set become in the ssh settings.",
    host.includes("service") &&
      "The host already has a systemd service with the same name as the container, so one unit would override the other. Choose a different name for the container.",
  ].find(Boolean);
  return [
    ...(quadlet && quadletProblem
      ? [errorAt("quadlet", "quadlet-unavailable", "Cannot run the container as a quadlet", quadletProblem)]
      : []),
    ...(passesArguments && knownEntries(planned.environment).some(([, value]) => value.includes("\r\n"))
      ? [
          errorAt(
            "environment",
            "unsupported-variable-line-ending",
            "Unsupported line ending in a variable",
            crlfAdvice,
          ),
        ]
      : []),
    ...reportUnknownNames(
      "networks",
      "network",
      knownStrings(planned.networks).filter((name) => !isNetworkMode(name)),
      ["bridge", ...reported("network")],
    ).map((error) => dependingOn(["existence"], error)),
    // Docker would create an empty directory in place of a missing bind source.
    ...reportUnknownNames("volumes", "file or directory", reported("missing"), []),
  ];
}

/** Returns the settings that the container does not have. A broken connection counts against `networks`. */
const listUnmet = (planned: Planned<ContainerSettings>, facts: ContainerFacts): readonly string[] => [
  ...findUnmetSettings(containerSettings, planned, readDefinition(facts, planned)),
  ...(!hasUnknown(planned.networks) && listBrokenNetworks(facts).length > 0 ? ["networks"] : []),
];

/** Checks whether the container exists and must be recreated to have the planned settings. */
export function isOutdated(planned: Planned<ContainerSettings>, facts: ContainerFacts): boolean {
  const { container, quadlet } = facts;
  if (container === undefined) return false;
  const variables = readEnvironment(container);
  const hasSecrets = quadlet
    ? knownEntries(planned.secret_environment).every(([name, value]) => variables.get(name) === value)
    : hasSameEntries(readSecretEnvironment(container), planned.secret_environment);
  return (
    !hasSecrets ||
    listUnmet(planned, facts).some(
      (name) => name !== "networks" || findNetworkChanges(planned, facts) === undefined,
    )
  );
}

/** Returns the networks that a container joins and leaves in place. The lists are empty if `networks` is unknown. */
export const planNetworkChanges = (
  planned: Planned<ContainerSettings>,
  facts: ContainerFacts,
): NetworkChanges =>
  (listUnmet(planned, facts).includes("networks") ? findNetworkChanges(planned, facts) : undefined) ?? {
    connect: [],
    disconnect: [],
    reconnect: [],
  };

/** Returns the operations that create, replace, reconnect, start or stop the container. */
export function applyContainer({
  desired,
  facts,
  prior,
  changing,
  isSet,
  isSensitive,
}: ApplyRequest<ContainerSettings, ContainerFacts>): readonly Operation[] {
  const spec = { ...desired, isUserSet: isSet("user"), isEnvironmentSensitive: isSensitive("environment") };
  const { name } = spec;
  const mustRecreate =
    isOutdated(spec, facts) || (prior !== undefined && !isDeepStrictEqual(prior.triggers, spec.triggers));
  if (facts.quadlet) return applyQuadlet(spec, facts, mustRecreate, changing);
  if (prior?.quadlet === true)
    return [
      ...prepareHost(spec, facts),
      removeQuadlet(name),
      createContainer(spec, { ...facts, container: undefined }),
    ];
  if (facts.container === undefined || mustRecreate)
    return [...prepareHost(spec, facts), createContainer(spec, facts)];
  return [...changeNetworks(spec, facts), ...startOrStop(spec, facts)];
}

/** Connects first, so that the container keeps its old networks if a new one fails. */
function changeNetworks(spec: ContainerSpec, facts: ContainerFacts): readonly Operation[] {
  const { connect, disconnect, reconnect } = planNetworkChanges(spec, facts);
  const { engine } = facts;
  const join = (network: string) =>
    engineOperation(
      `connect the container to ${network}`,
      connectScript(engine, spec.name, network, spec.options),
    );
  const leave = (network: string) =>
    engineOperation(
      `disconnect the container from ${network}`,
      script`${engine} network disconnect ${network} ${spec.name}`,
    );
  return [
    ...connect.map(join),
    ...reconnect.flatMap((one) => [leave(one), join(one)]),
    ...disconnect.map(leave),
  ];
}

function startOrStop(spec: ContainerSpec, facts: ContainerFacts): readonly Operation[] {
  const { name, running } = spec;
  if (isRunning(facts, spec) === running) return [];
  return running
    ? [
        ...checkMountPatterns(spec.options),
        engineOperation("start the container", startScript(facts, name), exitStatusAdvice),
      ]
    : [engineOperation("stop the container", stopScript(facts, name))];
}

const prepareHost = (spec: ContainerSpec, facts: ContainerFacts): readonly Operation[] => [
  ...checkMountPatterns(spec.options),
  ...pullImage(spec, facts),
];

export const pullImage = (
  { image }: Pick<ContainerSpec, "image">,
  facts: ContainerFacts,
): readonly Operation[] =>
  findImagesByName(facts, image).length > 0
    ? []
    : [engineOperation("pull the image", script`${facts.engine} pull -q ${image}`)];

/**
 * Returns the operation that creates or replaces the container. If drift in `environment` is ignored, variables that
 * are not in the configuration must be kept. The plan hides their values, so they are copied from the old container.
 */
function createContainer(spec: ContainerSpec, facts: ContainerFacts): Operation {
  const present = facts.container && readEnvironment(facts.container);
  const variables = knownEntries(spec.environment).map(([name, value]) => [
    name,
    value === hiddenValuePlaceholder ? (present?.get(name) ?? null) : value,
  ]);
  const settings = { ...spec, environment: Object.fromEntries(variables) };
  return {
    ...engineOperation("create the container", replaceScript(settings, facts), exitStatusAdvice),
    work: `container ${spec.name}`,
  };
}

function applyQuadlet(
  spec: ContainerSpec,
  facts: ContainerFacts,
  mustRecreate: boolean,
  changing?: ChangeContext,
): readonly Operation[] {
  const files = facts.quadlet!;
  const isEdited =
    changing?.changes.some(({ path }) => creationSettings.some((name) => name === getRootName(path))) ?? true;
  // `rendered` is null if the `drift` block ignores changes to the unit file. In that case, the file on the host is
  // kept until the step's configuration changes.
  const text =
    spec.rendered ??
    (isEdited || files.unit.content === undefined ? renderQuadlet(spec) : getFileText(files.unit));
  const writes = writeQuadlet(spec, files, text);
  const { name, running } = spec;
  if (writes.length === 0 && !mustRecreate && isRunning(facts, spec) === running) return [];
  return [
    ...prepareHost(spec, facts),
    ...writes,
    running
      ? engineOperation("start the quadlet", restartQuadlet(name))
      : engineOperation("stop the quadlet", stopQuadlet(name)),
  ];
}

export function removeContainer({
  prior: { name },
  facts,
}: DeleteRequest<ContainerSettings, ContainerFacts>): readonly Operation[] {
  if (facts.quadlet) return [removeQuadlet(name)];
  return facts.container ? [engineOperation("remove the container", removeScript(facts, name))] : [];
}
