/**
 * @module The reference of step kinds and commands, made from the definitions that the program itself uses.
 */
import { sshBlock } from "../../host/login/index.ts";
import type { KindReference } from "../../resources/framework/kind.ts";
import { driftBlock } from "../../resources/framework/settings.ts";
import { documentedKinds } from "../../resources/index.ts";
import { commandSet } from "../commands.ts";
import { commandPage, commandPath } from "./command-page.ts";
import { dataPage } from "./data-page.ts";
import { functionsPage } from "./functions-page.ts";
import { firstSentence, isFacts, kindPage, kindPath, kindTitle } from "./kind-page.ts";
import { code, page, table } from "./markdown.ts";
import { rulePages } from "./rule-pages.ts";
import { blockSections, settingsTable } from "./settings.ts";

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
      page("# The `ssh` block", sshBlock.describe, settingsTable(sshBlock), ...blockSections(sshBlock)),
    ],
    ["drift.md", page("# The `drift` block", driftBlock.describe, settingsTable(driftBlock))],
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
        .map((kind) => [`[${kindTitle(kind)}](${kindPath(kind)})`, firstSentence(kind.schema.describe)]),
    ),
    "Every step can have a [`drift`](drift.md) block and an [`ssh`](ssh.md) block; the circuit's `ssh` block has the same settings. [The circuit language](../language.md) describes everything around them.",
    "[`host.facts`](facts.md) are what is found on a host: no step is needed for them.",
    "[Data sources](data.md) read files, output and facts from hosts. [Functions of the provider](functions.md) read hosts from Ansible inventories and `ssh_config` files.",
    "[Rules](rules.md) are what `conn3x lint` and the shipped analyzers check.",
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
