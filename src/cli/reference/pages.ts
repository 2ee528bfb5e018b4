/**
 * @module The reference of step kinds and commands, made from the definitions that the program itself uses.
 */

import { type ProviderFunction, providerFunctions } from "../../host/inventory/functions.ts";
import { sshBlock } from "../../host/login/index.ts";
import type { KindReference } from "../../resources/framework/kind.ts";
import { driftBlock } from "../../resources/framework/settings.ts";
import { dataSources, documentedKinds } from "../../resources/index.ts";
import { isConfigurable } from "../../values/schema/schema.ts";
import { commandSet } from "../commands.ts";
import { commandPage, commandPath } from "./command-page.ts";
import { firstSentence, isFacts, kindPage, kindPath, kindTitle } from "./kind-page.ts";
import { code, fenced, page, table } from "./markdown.ts";
import { rulePages } from "./rule-pages.ts";
import { attributesTable, blockSections, settingsTable } from "./settings.ts";

/** Says at the head of each page where it comes from. */
const notice = "<!-- Written by `npm run docs` from the program's own definitions: edit those. -->\n";

/** Texts by their paths in `docs/reference`. */
export function referencePages(): ReadonlyMap<string, string> {
  const all = documentedKinds();
  const { commands, globals } = commandSet;
  const pages: [string, string][] = [
    ["README.md", indexPage(all)],
    [
      "ssh.md",
      page("# The `ssh` block", sshBlock.description, settingsTable(sshBlock), ...blockSections(sshBlock)),
    ],
    ["drift.md", page("# The `drift` block", driftBlock.description, settingsTable(driftBlock))],
    ...rulePages(),
    ["data.md", dataPage()],
    ["functions.md", functionsPage()],
    ...all.map((kind): [string, string] => [kindPath(kind), kindPage(kind)]),
    ...commands.map((command): [string, string] => [commandPath(command), commandPage(command, globals)]),
  ];
  return new Map(pages.map(([path, text]) => [path, notice + text]));
}

function indexPage(all: readonly KindReference[]): string {
  return page(
    "# Reference",
    "## Steps and handlers",
    table(
      ["kind", "what it is"],
      all
        .filter((kind) => !isFacts(kind))
        .map((kind) => [`[${kindTitle(kind)}](${kindPath(kind)})`, firstSentence(kind.schema.description)]),
    ),
    "Every step can have a [`drift`](drift.md) block and an [`ssh`](ssh.md) block; the circuit's `ssh` block has the same settings. [The circuit language](../language.md) describes everything around them.",
    "[`host.facts`](facts.md) are what is found on a host: no step is needed for them.",
    "[Data sources](data.md) read files, output and facts from hosts. [Functions of the provider](functions.md) read hosts from Ansible inventories and `ssh_config` files.",
    "[Rules](rules.md) are what `conn3x lint` and the shipped analyzers check. [Diagnostic codes](diagnostics.md) identify errors and warnings in `-json` output.",
    "## Commands",
    table(
      ["command", "what it does"],
      commandSet.commands.map((command) => [
        `[${code(command.name)}](${commandPath(command)})`,
        `${command.summary}.`,
      ]),
    ),
    "Exit codes: 0 done, 1 error, 2 changes (`plan -detailed-exitcode`, `drift`), 3 none in what was read, and a host could not be read (the same two), or not formatted (`fmt -check`). `apply`, `destroy` and `refresh` exit with 1 where a host could not be read. Options are written with one dash or two.",
  );
}

/** Renders the reference page of the data sources. */
const dataPage = (): string =>
  page(
    "# Data sources",
    "A `data` block reads from the host that its [`ssh`](ssh.md) block names. Every plan reads it, and fails when the host does not answer. Where a setting is not known yet, or something that it refers to or names in `depends_on` is to change, the apply reads it instead.",
    "OpenTofu and Terraform store a data source in the state, with its content and its `ssh` block: put login secrets into the provider's `ssh` block. The embedded engine stores none, so `console` does not know their values; and it reads all of them, whatever a run is limited to.",
    ...[...dataSources.values()].flatMap(({ type, schema, example }) => [
      `## ${code(type)}`,
      schema.description,
      fenced("hcl", example),
      Object.values(schema.attributes).some(isConfigurable) ? settingsTable(schema) : "",
      attributesTable(schema),
    ]),
  );

/** Renders the reference page of the provider's functions. */
const functionsPage = (): string =>
  page(
    "# Functions of the provider",
    "The embedded engine, OpenTofu 1.7 and Terraform 1.8 and newer call them alike. Each returns a value for a circuit's `hosts`; `merge`, `for` and `if` do the rest. Relative paths start at the root module's directory.",
    "Such hosts cannot have login secrets of their own, since OpenTofu configures a provider before it calls its functions: set these in the circuit's `ssh` block.",
    ...providerFunctions.flatMap(section),
  );

function section({ name, description, example, params, variadic }: ProviderFunction): readonly string[] {
  const rows = params.map((parameter) => [code(parameter.name), parameter.description]);
  if (variadic !== undefined) rows.push([`${code(variadic.name)}, optional`, variadic.description]);
  return [
    `## ${code(`provider::conn3x::${name}`)}`,
    description,
    fenced("hcl", example),
    table(["parameter", "what it is"], rows),
  ];
}
