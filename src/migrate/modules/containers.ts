/** @module Translates the modules for Docker. */
import { type Expr, hcl, list } from "../expression/expr.ts";
import { equals, mapValue, not } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator, Settings, StepDraft } from "./module-translator.ts";
import {
  branch,
  hasSample,
  isPossible,
  onlyIf,
  takeDefaults,
  takeRequired,
  takeState,
} from "./parameters/choices.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { outline } from "./parameters/strings.ts";

/** Returns the step for a Docker object, or the command that removes it. */
function objectSteps(
  kind: string,
  object: string,
  name: Expr,
  state: Expr,
  settings: Settings,
): readonly StepDraft[] {
  const isAbsent = equals(state, "absent");
  const remove = conditionalCommand(
    sh`docker ${object} rm -f ${name}`,
    sh`! docker ${object} inspect ${name}`,
    name,
  );
  return [
    ...branch(not(isAbsent), () => [{ kind, settings: { name, engine: "docker", ...settings } }]),
    ...branch(isAbsent, () => [{ ...remove, suffix: isPossible(not(isAbsent)) ? "absent" : undefined }]),
  ];
}

function takeCommand(task: ModuleTask): Expr | undefined {
  const command = task.take("command");
  if (command === undefined || command.type === "list") return command;
  if (/["'\\]/.test(outline(command)) || hasSample(task, command, /["'\\]/))
    task.manual("The command of the container has quotes. Write it as a list.");
  return mapValue(command, (one) => hcl("list")`regexall("\\S+", ${one})`);
}

const container: ModuleTranslator = {
  names: ["docker_container"],
  becomes: "`container`",
  translate(task) {
    takeDefaults(task, { detach: true, recreate: false, restart: false, privileged: false });
    const state = takeState(task, ["started", "stopped", "absent"]);
    const networks = task.takeList("networks");
    const mode = task.takeString("network_mode");
    if (isPossible(not(equals(state, "absent"))))
      task.differ(
        "complete-list",
        "The container is recreated if any setting differs, including one that the task omits.",
      );
    return objectSteps("container", "container", takeRequired(task, "name"), state, {
      image: task.takeString("image"),
      command: takeCommand(task),
      environment: task.take("env"),
      ports: task.takeList("published_ports", "ports"),
      volumes: task.takeList("volumes"),
      networks: networks
        ? mapValue(networks, (all) => hcl("list")`[for network in ${all} : network.name]`)
        : mode && mapValue(mode, (one) => list([one])),
      labels: task.take("labels"),
      user: task.takeString("user"),
      restart: task.takeString("restart_policy"),
      running: onlyIf(equals(state, "stopped"), false),
    });
  },
};

const takeDriver = (task: ModuleTask): Settings => ({
  driver: task.takeString("driver"),
  options: task.take("driver_options"),
  labels: task.take("labels"),
});

const network: ModuleTranslator = {
  names: ["docker_network"],
  becomes: "`container_network`",
  translate: (task) =>
    objectSteps("container_network", "network", takeRequired(task, "name", "network_name"), takeState(task), {
      ...takeDriver(task),
      internal: task.takeBool("internal"),
    }),
};

const volume: ModuleTranslator = {
  names: ["docker_volume"],
  becomes: "`container_volume`",
  translate: (task) =>
    objectSteps(
      "container_volume",
      "volume",
      takeRequired(task, "volume_name", "name"),
      takeState(task),
      takeDriver(task),
    ),
};

export const containerTranslators: readonly ModuleTranslator[] = [container, network, volume];
