/** @module Writes a circuit that runs an unchanged playbook. */
import { basename, relative, resolve } from "node:path";
import { sanitizeLine, wrap } from "../../diagnostics/terminal-text.ts";
import { formatPrinted } from "../../lang/hcl/print/print.ts";
import { quote } from "../../lang/hcl/print/quote.ts";
import { literal, reference } from "../expression/expr.ts";
import { or } from "../expression/logic.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import { printInput } from "../output/print-directory.ts";
import { printExpr } from "../output/print-expr.ts";
import { toIdentifier } from "../output/unit.ts";
import { filterHosts, matchHosts } from "../plays/host-pattern.ts";
import { type InventorySummary, locateInventory, summarizeInventory } from "../project/inventory-summary.ts";
import type { Project, ProjectOptions } from "../project/project.ts";
import { findNamedPath } from "../project/project-files.ts";
import { getScalar, listItems, locate } from "../project/yaml-node.ts";
import { escapeMarkdown, reportFile } from "../report/format-report.ts";
import { isLocalhost } from "../steps/step-keywords.ts";
import { hostsVariable, type TranslationOptions } from "../translate-project.ts";
import { vaultPasswordInput } from "../variables/variable-scope.ts";

/** The parts of a playbook from which no circuit can be derived, each with its next step. */
const constructs = {
  remote_user: "All plays use the login of the step. Set the user in the inventory, or in an ssh block.",
  "unknown hosts":
    "The hosts of the play are computed or selected by position, or its playbook was not found. Replace the call of manual in the circuit, and pass extra variables in vars.",
} as const;

type Construct = keyof typeof constructs;

type Report = (construct: Construct, location: string) => void;

/** Returns the files of the output, the report for the terminal, and the number of constructs that need a review. */
export function keepPlaybook(
  project: Project,
  options: ProjectOptions & TranslationOptions & { width: number },
) {
  const { files, settings, settingsDirectory } = project;
  if (project.isBareRole)
    abandon("-keep-playbook needs a playbook. For a single role, write an ansible step.");
  const configured = settings.has("inventory") && resolve(settingsDirectory, settings.get("inventory")!);
  const path = options.inventory ?? (configured && files.typeOf(configured) ? configured : undefined);
  const source = path === undefined ? undefined : locateInventory(path, project, new Set());
  const isLocked = source?.needsPassword && options.vaultPassword === undefined;
  const inventory = source && !isLocked ? summarizeInventory(source, project, options) : undefined;

  const found = new Map(Object.keys(constructs).map((name) => [name as Construct, new Set<string>()]));
  const report: Report = (construct, location) => void found.get(construct)!.add(location);
  const hosts = filterHosts(
    reference(source ? "local.inventory" : "var.hosts"),
    matchPlays(project, inventory, report),
  );

  const toOutputPath = (one: string) => relative(options.out, one) || ".";
  const key = settings.get("private_key_file");
  const login = printSettings({
    user: findRemoteUser(project, inventory, report),
    port: Number(settings.get("remote_port")),
    private_key_file: key && (/^[~/]/.test(key) ? key : toOutputPath(resolve(settingsDirectory, key))),
  });
  const step = printSettings({
    playbook: toOutputPath(findNamedPath(options.path)!),
    inventory: options.inventory && toOutputPath(findNamedPath(options.inventory)!),
    directory: settingsDirectory !== project.directory && toOutputPath(settingsDirectory),
  });
  const name = quote(toIdentifier(basename(options.path).replace(/\.\w+$/, ""), "playbook"));
  const circuit = [
    source?.needsPassword && printInput(vaultPasswordInput, false),
    source
      ? `locals {\ninventory = ${withKeyDirectory(printExpr(source.toCall(toOutputPath).source, false), inventory, toOutputPath(settingsDirectory))}\n}\n`
      : hostsVariable,
    found.get("unknown hosts")!.size > 0 &&
      `locals {\nmanual_hosts = manual("List the names of the hosts that ${reportFile} reports as unknown.")\n}\n`,
    `circuit ${name} {\nhosts = ${printExpr(hosts.source, false)}\n`,
    login && `ssh {\n${login}}\n`,
    `step ${name} {\nansible {\n${step}}\n}\n}\n`,
  ];

  const sections = [...found].filter(([, locations]) => locations.size > 0);
  const title = `The circuit runs the playbook with ansible-playbook.${sections.length > 0 ? " These parts need a review:" : ""}`;
  const format = (heading: (text: string) => string, item: (text: string) => string) =>
    sections
      .map(
        ([one, locations]) =>
          `\n${heading(`${one}: ${constructs[one]}`)}\n${[...locations].map(item).join("")}`,
      )
      .join("");
  const fill = (text: string) => wrap(text, Math.max(40, options.width)).join("\n");
  const markdown = format(
    (text) => `${escapeMarkdown(text)}\n`,
    (text) => `- ${escapeMarkdown(text)}\n`,
  );
  return {
    texts: new Map([
      ["main.circuit.hcl", formatPrinted(circuit.filter(Boolean).join("\n"))],
      [reportFile, `# Migration report\n\n${title}\n${markdown}`],
    ]),
    report: `${fill(title)}\n${format(fill, (text) => `  ${sanitizeLine(text)}\n`)}`,
    findings: sections.length,
  };
}

/** Makes the relative key paths of an inventory start in Ansible's directory, instead of the configuration's. */
function withKeyDirectory(call: string, inventory: InventorySummary | undefined, directory: string): string {
  if (![...(inventory?.hosts.values() ?? [])].some((host) => host.hasRelativeKey)) return call;
  const key = `format("%s/%s", ${quote(directory)}, path) if key == "private_key_file" && can(regex("^[^~/]", path))`;
  return `{\nfor name, host in ${call} :\nname => merge(host, { for key, path in host : key => ${key} })\n}`;
}

/** Prints the settings that have a value. */
const printSettings = (settings: Record<string, string | number | false | undefined>): string =>
  Object.entries(settings)
    .map(([name, value]) => (value ? `${name} = ${literal(value).source}\n` : ""))
    .join("");

/** Returns the user as which all plays log in to the hosts that have no `ansible_user`. */
function findRemoteUser(
  { plays, settings }: Project,
  inventory: InventorySummary | undefined,
  report: Report,
) {
  if (inventory && [...inventory.hosts.values()].every(({ login }) => login.user)) return undefined;
  const nodes = plays
    .filter(({ keywords }) => !isLocalhost(getScalar(keywords.get("hosts"))))
    .map(({ keywords }) => keywords.get("remote_user") ?? keywords.get("user"));
  const [user, ...others] = new Set(
    nodes.map((node) => String(getScalar(node) ?? settings.get("remote_user") ?? "")),
  );
  if (others.length === 0 && !user?.includes("{{")) return user;
  for (const node of nodes) if (node) report("remote_user", locate(node));
  return undefined;
}

/** Returns the condition under which some play selects a host. */
function matchPlays({ plays }: Project, inventory: InventorySummary | undefined, report: Report) {
  const patterns = plays.map(({ keywords }) =>
    listItems(keywords.get("hosts"))
      .map(getScalar)
      .join(",")
      .replace(/\{\{ *\w+ *\| *d(?:efault)?\((["'])([^"']*)\1\) *\}\}/g, "$2"),
  );
  const conditions = plays.map(({ node, keywords }, at) => {
    const [pattern, location] = [patterns[at]!, locate(keywords.get("hosts") ?? node)];
    if (isLocalhost(pattern))
      return inventory?.hosts.has(pattern) === false ? undefined : matchHosts(pattern, inventory, literal);
    const group = pattern.replace(/\[[-\d:]+\]$/, "");
    if (group !== pattern && patterns.includes(group)) return undefined;
    const condition = /^$|\{[{%]/.test(pattern)
      ? undefined
      : attempt(() => matchHosts(pattern, inventory, literal));
    if (condition && !(condition instanceof MigrationError)) return condition;
    if (patterns.includes("all")) return undefined;
    report("unknown hosts", location);
    return reference("contains(local.manual_hosts, name)", "bool");
  });
  return or(literal(false), ...conditions);
}
