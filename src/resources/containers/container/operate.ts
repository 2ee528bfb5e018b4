/**
 * @module Decides whether a container is created anew, started, stopped, or left alone.
 */
import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { script } from "../../../host/shell/script.ts";
import { topName } from "../../../revision/comparison.ts";
import type { Changing } from "../../../revision/decide.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { unmetSettings } from "../../framework/observed-settings.ts";
import { obstacle, unknownNames } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { entriesOf, stringsOf } from "../../framework/plain-settings.ts";
import { textOf } from "../../framework/text/text-file.ts";
import { checkBindSources, containerPaths } from "./bind-sources.ts";
import { engineOperation, sameEntries } from "./engine.ts";
import type { ContainerFacts } from "./facts.ts";
import { definitionOf, imagesNamed, isRunning, notShown, secretsOf, variablesOf } from "./observe.ts";
import { removeQuadlet, renderQuadlet, restartQuadlet, stopQuadlet, writeQuadlet } from "./quadlet.ts";
import { containerSchema, definition, isNetworkMode } from "./schema.ts";
import { remove, replace, start, statusLegend, stop } from "./scripts.ts";

const crlfAdvice =
  'Podman changes CR LF to LF in a variable that it gets as an argument. Write replace(VALUE, "\\r\\n", "\\n"), or move the variable to secret_environment.';

export function obstacles(
  want: PlainObject,
  { engine, quadlet, host = [] }: ContainerFacts,
): readonly Diagnostic[] {
  const reported = (word: string) =>
    host.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  const noQuadlet = [
    !(engine === "podman" && host.includes("generator")) &&
      "Quadlets need Podman 4.4 or newer, with its generator for systemd. Remove quadlet, or install that.",
    !host.includes("root") && "Only root can install a quadlet: set become in the ssh block.",
    host.includes("service") &&
      "The host has a service of the container's name already, and one would hide the other. Choose another name.",
  ].find(Boolean);
  return [
    ...(quadlet && noQuadlet
      ? [obstacle("quadlet", "quadlet-unavailable", "Container cannot be a quadlet", noQuadlet)]
      : []),
    ...(engine === "podman" && entriesOf(want.environment).some(([, value]) => value.includes("\r\n"))
      ? [
          obstacle(
            "environment",
            "unsupported-variable-line-ending",
            "Unsupported line ending in a variable",
            crlfAdvice,
          ),
        ]
      : []),
    ...unknownNames(
      "networks",
      "network",
      stringsOf(want.networks).filter((name) => !isNetworkMode(name)),
      ["bridge", ...reported("network")],
    ),
    // Docker would make an empty directory of a missing file.
    ...unknownNames("volumes", "file or directory", reported("missing"), []),
  ];
}

/** Whether there is a container, and it was created from something else than is wanted. */
export function isOutdated(want: PlainObject, facts: ContainerFacts): boolean {
  const { container, quadlet } = facts;
  if (container === undefined) return false;
  const variables = variablesOf(container);
  const hasSecrets = quadlet
    ? entriesOf(want.secret_environment).every(([name, value]) => variables.get(name) === value)
    : sameEntries(secretsOf(container), want.secret_environment!);
  return !hasSecrets || unmetSettings(containerSchema, want, definitionOf(facts, want)).length > 0;
}

export function operate(
  want: PlainObject,
  facts: ContainerFacts,
  prior?: PlainObject,
  changing?: Changing,
): readonly Operation[] {
  const name = String(want.name);
  const mustRenew =
    isOutdated(want, facts) || (prior !== undefined && !isDeepStrictEqual(prior.triggers, want.triggers));
  if (facts.quadlet) return operateQuadlet(want, facts, mustRenew, changing);
  if (prior?.quadlet === true)
    return [...prepare(want, facts), removeQuadlet(name), create(want, { ...facts, container: undefined })];
  if (facts.container === undefined || mustRenew) return [...prepare(want, facts), create(want, facts)];
  const running = want.running !== false;
  if (isRunning(facts, want) === running) return [];
  return running
    ? [...checkVolumes(want), engineOperation("start the container", start(facts, name), statusLegend)]
    : [engineOperation("stop the container", stop(facts, name))];
}

const checkVolumes = (want: PlainObject): readonly Operation[] =>
  checkBindSources(want, containerPaths(want));

const prepare = (want: PlainObject, facts: ContainerFacts): readonly Operation[] => [
  ...checkVolumes(want),
  ...pull(want, facts),
];

const pull = ({ image }: PlainObject, facts: ContainerFacts): readonly Operation[] =>
  imagesNamed(facts, String(image)).length > 0
    ? []
    : [engineOperation("pull the image", script`${facts.engine} pull -q ${String(image)}`)];

/** Where somebody else owns the environment, the values that no plan shows are carried over. */
function create(want: PlainObject, facts: ContainerFacts): Operation {
  const present = facts.container && variablesOf(facts.container);
  const variables = entriesOf(want.environment).map(([name, value]) => [
    name,
    value === notShown ? present?.get(name) : value,
  ]);
  const settings = { ...want, environment: Object.fromEntries(variables) };
  return {
    ...engineOperation("create the container", replace(settings, facts), statusLegend),
    work: `container ${want.name}`,
  };
}

function operateQuadlet(
  want: PlainObject,
  facts: ContainerFacts,
  mustRenew: boolean,
  changing?: Changing,
): readonly Operation[] {
  const files = facts.quadlet!;
  const isEdited = changing?.changes.some(({ path }) => definition.includes(topName(path))) ?? true;
  // Without a planned text, the drift block leaves the file to the host until the step is edited.
  const text =
    want.rendered ??
    (isEdited || files.unit.content === undefined ? renderQuadlet(want) : textOf(files.unit));
  const writes = writeQuadlet(want, files, String(text));
  const [name, running] = [String(want.name), want.running !== false];
  if (writes.length === 0 && !mustRenew && isRunning(facts, want) === running) return [];
  return [
    ...prepare(want, facts),
    ...writes,
    running
      ? engineOperation(
          "start the quadlet",
          restartQuadlet(name),
          `On the host, journalctl -u ${name} has its log.`,
        )
      : engineOperation("stop the quadlet", stopQuadlet(name)),
  ];
}

export function removeContainer({ name }: PlainObject, facts: ContainerFacts): readonly Operation[] {
  if (facts.quadlet) return [removeQuadlet(String(name))];
  return facts.container ? [engineOperation("remove the container", remove(facts, String(name)))] : [];
}
