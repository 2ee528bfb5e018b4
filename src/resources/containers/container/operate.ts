/** @module Decides whether to recreate, start or stop a container, and builds the operations that do so. */

import { isDeepStrictEqual } from "node:util";
import {
  type ApplyRequest,
  type Changing,
  type DeleteRequest,
  type Diagnostic,
  errorAt,
  findUnmetSettings,
  getFileText,
  knownEntries,
  knownStrings,
  type Operation,
  type Planned,
  reportUnknownNames,
  script,
  topName,
} from "../../framework/index.ts";
import { checkBindSources, containerPaths } from "./bind-sources.ts";
import { engineOperation, sameEntries } from "./engine.ts";
import type { ContainerFacts } from "./facts.ts";
import { imagesNamed, isRunning, notShown, readDefinition, secretsOf, variablesOf } from "./observe.ts";
import { removeQuadlet, renderQuadlet, restartQuadlet, stopQuadlet, writeQuadlet } from "./quadlet.ts";
import type { ContainerSpec } from "./record.ts";
import { type ContainerSettings, containerSettings, definition, isNetworkMode } from "./schema.ts";
import { remove, replace, start, statusLegend, stop } from "./scripts.ts";

const crlfAdvice =
  'Podman converts CR LF to LF in a variable that is passed as an argument. Use replace(VALUE, "\\r\\n", "\\n"), or move the variable to secret_environment.';

/** Returns a diagnostic for each reason why the host cannot run the container. */
export function findObstacles(
  planned: Planned<ContainerSettings>,
  { engine, quadlet, host = [] }: ContainerFacts,
): readonly Diagnostic[] {
  const reported = (word: string) =>
    host.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  const noQuadlet = [
    !(engine === "podman" && host.includes("generator")) &&
      "Quadlets require Podman 4.4 or later and its systemd generator. Install them in an earlier step, or remove the quadlet setting.",
    !host.includes("root") && "Installing a quadlet requires root privileges. Set become in the ssh block.",
    host.includes("service") &&
      "The host already has a systemd service with the same name as the container, so one unit would override the other. Choose a different name for the container.",
  ].find(Boolean);
  return [
    ...(quadlet && noQuadlet
      ? [errorAt("quadlet", "quadlet-unavailable", "Cannot run the container as a quadlet", noQuadlet)]
      : []),
    ...(engine === "podman" && knownEntries(planned.environment).some(([, value]) => value.includes("\r\n"))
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
    ),
    // Docker would create an empty directory in place of a missing bind source.
    ...reportUnknownNames("volumes", "file or directory", reported("missing"), []),
  ];
}

/** Checks whether the container exists and was created with settings that differ from the planned ones. */
export function isOutdated(planned: Planned<ContainerSettings>, facts: ContainerFacts): boolean {
  const { container, quadlet } = facts;
  if (container === undefined) return false;
  const variables = variablesOf(container);
  const hasSecrets = quadlet
    ? knownEntries(planned.secret_environment).every(([name, value]) => variables.get(name) === value)
    : sameEntries(secretsOf(container), planned.secret_environment);
  return (
    !hasSecrets || findUnmetSettings(containerSettings, planned, readDefinition(facts, planned)).length > 0
  );
}

/** Returns the operations that create, replace, start or stop the container. */
export function applyContainer({
  desired,
  facts,
  prior,
  changing,
  isSet,
}: ApplyRequest<ContainerSettings, ContainerFacts>): readonly Operation[] {
  const spec = { ...desired, isUserSet: isSet("user") };
  const { name, running } = spec;
  const mustRenew =
    isOutdated(spec, facts) || (prior !== undefined && !isDeepStrictEqual(prior.triggers, spec.triggers));
  if (facts.quadlet) return operateQuadlet(spec, facts, mustRenew, changing);
  if (prior?.quadlet === true)
    return [...prepare(spec, facts), removeQuadlet(name), create(spec, { ...facts, container: undefined })];
  if (facts.container === undefined || mustRenew) return [...prepare(spec, facts), create(spec, facts)];
  if (isRunning(facts, spec) === running) return [];
  return running
    ? [...checkVolumes(spec), engineOperation("start the container", start(facts, name), statusLegend)]
    : [engineOperation("stop the container", stop(facts, name))];
}

const checkVolumes = (spec: ContainerSpec): readonly Operation[] =>
  checkBindSources(spec, containerPaths(spec));

const prepare = (spec: ContainerSpec, facts: ContainerFacts): readonly Operation[] => [
  ...checkVolumes(spec),
  ...pull(spec, facts),
];

const pull = ({ image }: ContainerSpec, facts: ContainerFacts): readonly Operation[] =>
  imagesNamed(facts, image).length > 0
    ? []
    : [engineOperation("pull the image", script`${facts.engine} pull -q ${image}`)];

/**
 * Returns the operation that creates or replaces the container. If `environment` is externally managed, the values that
 * plans hide are copied from the old container.
 */
function create(spec: ContainerSpec, facts: ContainerFacts): Operation {
  const present = facts.container && variablesOf(facts.container);
  const variables = knownEntries(spec.environment).map(([name, value]) => [
    name,
    value === notShown ? (present?.get(name) ?? null) : value,
  ]);
  const settings = { ...spec, environment: Object.fromEntries(variables) };
  return {
    ...engineOperation("create the container", replace(settings, facts), statusLegend),
    work: `container ${spec.name}`,
  };
}

function operateQuadlet(
  spec: ContainerSpec,
  facts: ContainerFacts,
  mustRenew: boolean,
  changing?: Changing,
): readonly Operation[] {
  const files = facts.quadlet!;
  const isEdited =
    changing?.changes.some(({ path }) => definition.some((name) => name === topName(path))) ?? true;
  // `rendered` is null if the drift block ignores the unit file. The host's version is then kept until the step is
  // edited.
  const text =
    spec.rendered ??
    (isEdited || files.unit.content === undefined ? renderQuadlet(spec) : getFileText(files.unit));
  const writes = writeQuadlet(spec, files, text);
  const { name, running } = spec;
  if (writes.length === 0 && !mustRenew && isRunning(facts, spec) === running) return [];
  return [
    ...prepare(spec, facts),
    ...writes,
    running
      ? engineOperation(
          "start the quadlet",
          restartQuadlet(name),
          `To see the container's log, run journalctl -u ${name} on the host.`,
        )
      : engineOperation("stop the quadlet", stopQuadlet(name)),
  ];
}

export function removeContainer({
  prior: { name },
  facts,
}: DeleteRequest<ContainerSettings, ContainerFacts>): readonly Operation[] {
  if (facts.quadlet) return [removeQuadlet(name)];
  return facts.container ? [engineOperation("remove the container", remove(facts, name))] : [];
}
