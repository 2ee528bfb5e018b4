/** @module Translates all plays of a project into the files of a configuration, without writing them. */

import { dirname, join, relative } from "node:path";
import { reference } from "./expression/expr.ts";
import type { Decisions, Run } from "./frame.ts";
import { abandon, attempt } from "./migration-error.ts";
import { nameRepeatedConditions } from "./output/name-repeated-conditions.ts";
import { type DirectoryContent, listMemberValues, listUsedInputs } from "./output/print-directory.ts";
import type { Input } from "./output/unit.ts";
import { isProcedure } from "./plays/is-procedure.ts";
import { translatePlay } from "./plays/translate-play.ts";
import { type HclEvaluator, locateInventory, summarizeInventory } from "./project/inventory-summary.ts";
import type { Project } from "./project/project.ts";
import { isYamlName } from "./project/role.ts";
import { flattenBlocks } from "./project/task.ts";
import { listItems } from "./project/yaml-node.ts";
import { findReorderedVariables } from "./report/find-reordered-variables.ts";
import { markKeyOrderConflicts } from "./report/mark-key-order-conflicts.ts";
import { markPlaceholders } from "./report/mark-placeholders.ts";
import { Outcomes } from "./report/outcomes.ts";
import { vaultPasswordVariable } from "./variables/convert-value.ts";
import { parseOperatingSystem } from "./variables/operating-systems.ts";
import { replaceUnknown } from "./variables/unknown-values.ts";
import { vaultPasswordInput } from "./variables/variable-scope.ts";

export interface TranslationOptions {
  /** The absolute path of the output directory, from which the path of the inventory starts. */
  readonly out: string;
  readonly inventory: string | undefined;
  /** The operating systems of the hosts, such as `Debian-13`. */
  readonly systems: readonly string[];
  readonly inputs: Run["inputs"];
  readonly plays: "auto" | "circuits" | "procedures";
  readonly vaultPassword: string | undefined;
  readonly evaluate: HclEvaluator;
}

export interface Translation {
  /** The circuit files, by their path in the output. */
  readonly circuits: ReadonlyMap<string, DirectoryContent>;
  readonly copies: Run["copies"];
  readonly outcomes: Outcomes;
}

export const hostsVariable = `variable "hosts" {
description = "The hosts by name. To use an Ansible inventory instead, run the migration with -inventory."
type = map(object({
address = string
port = optional(number)
user = optional(string)
groups = optional(list(string), [])
}))
}
`;

/** The settings in `ansible.cfg` that a login may depend on, each with its equivalent. */
const untranslatedSettings = [
  ["private_key_file", "private_key_file"],
  ["remote_port", "port"],
  ["connection_password_file", "password"],
  ["become_password_file", "become_password"],
] as const;

const countDecisions = (decisions: Decisions): number =>
  Object.values(decisions).reduce((sum, { size }) => sum + size, 0);

/** Translates the project again until it yields no new decisions. Decisions are never revoked, so this ends. */
export function translateProject(
  project: Project,
  options: TranslationOptions,
  decisions: Decisions,
): Translation {
  for (;;) {
    const before = countDecisions(decisions);
    const translation = translateOnce(project, options, decisions);
    if (countDecisions(decisions) === before) return translation;
  }
}

function translateOnce(project: Project, options: TranslationOptions, decisions: Decisions): Translation {
  const before = countDecisions(decisions);
  const { evaluate } = options;
  const inventory =
    options.inventory === undefined
      ? undefined
      : summarizeInventory(locateInventory(options.inventory, project, decisions.deferred), project, options);
  const run: Run = {
    project,
    inventory,
    systems: options.systems.map(parseOperatingSystem),
    inputs: inventory ? options.inputs : ["all"],
    evaluate: (source, define) => evaluate(source, define, (path) => project.files.checkGeneratedRead(path)),
    decisions,
    outcomes: new Outcomes(),
    plays: [],
    playFrames: [],
    modules: [],
    copies: new Map(),
    directories: [],
    removals: [],
    replaceUnknown,
    lookups: new Map(),
    progress: { tasks: 0 },
  };
  const inputs = new Map<string, Input>([[vaultPasswordVariable, vaultPasswordInput]]);
  for (const play of project.plays)
    translatePlay(
      run,
      play,
      inputs,
      !project.isBareRole && (options.plays === "auto" ? isProcedure(play) : options.plays === "procedures"),
    );
  if (run.plays.length === 0) abandon("The playbook has no plays.");
  // Until the other decisions are final, a variable may seem to have no definition.
  if (countDecisions(decisions) === before) recordExtraVariables(run, inputs);
  markUnreachedTasks(run);
  markKeyOrderConflicts(run, listUnits(run));
  markPlaceholders(run);
  markControllerPaths(run);
  addProjectNotes(run);
  // A local value is also evaluated on the hosts that skip its module, where a condition may fail.
  const unconditional = run.modules.filter(({ role }) => !decisions.conditional.has(role));
  for (const unit of listUnits({ ...run, modules: unconditional })) nameRepeatedConditions(unit);
  const hasHostKeyOrder = [...(inventory?.hosts.values() ?? [])].some(
    ({ vars }) => "conn3x_key_order" in vars,
  );
  const root: DirectoryContent = {
    header: project.isBareRole ? [" An example that applies the module to all hosts."] : [],
    units: run.plays,
    inventory: inventory?.toCall((path) => relative(options.out, path) || ".") ?? reference("var.hosts"),
    preamble: inventory ? undefined : hostsVariable,
    hasHostKeyOrder,
  };
  const modules = run.modules
    .filter(({ body }) => body.unit.members.length > 0)
    .map(({ role, body: { unit } }) => {
      const content = {
        header: [` Translated from the Ansible role ${role.name}.`],
        units: [unit],
        hasHostKeyOrder,
      };
      return [join(unit.directory, `${unit.name}.circuit.hcl`), content] as const;
    });
  return {
    circuits: new Map<string, DirectoryContent>([["main.circuit.hcl", root], ...modules]),
    copies: run.copies,
    outcomes: run.outcomes,
  };
}

/** Records the input variables that the plays use and the project does not define. */
function recordExtraVariables(
  { plays, decisions, project, outcomes }: Run,
  inputs: ReadonlyMap<string, Input>,
): void {
  const used = new Set(plays.flatMap((unit) => [...listUsedInputs(unit)]));
  for (const [name, input] of inputs) {
    if (!used.has(input.name) || decisions.supplied.has(name) || /\W/.test(name)) continue;
    decisions.extra.add(name);
    for (const role of project.roles.filter(({ defaults }) => defaults.has(name)))
      outcomes.notes.add(
        `Unlike an extra variable, var.${input.name} does not override the default of the role ${role.name}. To override it, set ${name} in the inventory and run the migration again.`,
      );
  }
}

/** Lists the tasks in the files of roles that no include has reached. */
function markUnreachedTasks({ project, outcomes }: Run): void {
  for (const role of project.roles)
    for (const path of ["tasks", "handlers"]
      .flatMap((folder) => project.files.list(join(role.directory, folder)))
      .filter(isYamlName))
      attempt(() => {
        for (const node of flattenBlocks(listItems(project.files.readYaml(path))))
          if (node.kind === "map")
            outcomes.record(node, role.name, "left out", "No task includes its file on these hosts.");
      });
}

const listUnits = ({ plays, modules }: Run) => [...plays, ...modules.map(({ body }) => body.unit)];

/** Reports the steps and module calls in which `playbook_dir` or `role_path` has left an absolute path. */
function markControllerPaths(run: Run): void {
  const { plays, roles } = run.project;
  const paths = [...plays.map(({ path }) => dirname(path)), ...roles.map(({ directory }) => directory)];
  for (const unit of listUnits(run))
    for (const member of unit.members) {
      const sources = [...unit.withDependencies(...listMemberValues(member).map(({ source }) => source))];
      if (!sources.some((source) => paths.some((path) => source.includes(path)))) continue;
      if (member.type === "module") run.outcomes.record(member.task, member.name, "translated");
      run.outcomes.differ(member.task, "controller-path");
    }
}

function addProjectNotes(run: Run): void {
  const { project, inventory } = run;
  const { notes } = run.outcomes;
  const { files, directory, settings } = project;
  if (!project.isBareRole && run.outcomes.all.some(({ status }) => /manual|placeholder/.test(status)))
    notes.add(
      "To let Ansible run the playbook until the manual work is done, run the migration with -keep-playbook.",
    );
  if (!inventory && settings.has("inventory"))
    notes.add(
      "The inventory that ansible.cfg names was not read, so its hosts and variables are missing. To use them, run the migration with -inventory.",
    );
  else if (!inventory && ["group_vars", "host_vars"].some((name) => files.typeOf(join(directory, name))))
    notes.add(
      "The variables in group_vars and host_vars were not read. To use them, run the migration with -inventory.",
    );
  if (inventory && project.roles.length > 0)
    notes.add(
      run.inputs.includes("all")
        ? "Each module receives the variables that the inventory defines now. If you add one to the inventory later, also pass it in the module block."
        : "The variables of roles that the project does not set became constants, and the tasks that they disable were left out. To keep some as input variables, run the migration with -inputs.",
    );
  if (
    run.systems.length === 0 &&
    project.roles.some(({ yamlText }) => /os_family|distribution/.test(yamlText))
  )
    notes.add(
      "The output has the tasks for all operating systems. To shorten it, run the migration with -os.",
    );
  for (const name of inventory ? findReorderedVariables(inventory, listUnits(run)) : [])
    notes.add(
      `A dictionary in the inventory variable ${name} has the same keys as one in a role or play, in another order. Jinja iterates over both in the order of the role or play. If the order matters, write the keys in the same order in both.`,
    );
  for (const [name, replacement] of untranslatedSettings)
    if (settings.has(name))
      notes.add(
        `The setting ${name} in ansible.cfg was not translated. Set ${replacement} in the ssh block of each circuit.`,
      );
  if (settings.get("hash_behaviour") === "merge")
    notes.add(
      "ansible.cfg sets hash_behaviour = merge, but a dictionary replaces those of lower precedence in the translation.",
    );
  for (const role of project.roles)
    if (files.typeOf(join(role.directory, "meta", "argument_specs.yml")))
      notes.add(`The module for ${role.name} does not check the rules in meta/argument_specs.yml.`);
}
