/** @module Formats the READMEs of the published modules from those of the ready-made circuits. */
import { type Configuration, isInternalName, type VariableBlock } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { formatModuleExample } from "./module-example.ts";

const fence = (code: string): string => `\`\`\`hcl\n${code.trimEnd()}\n\`\`\``;
const getSummary = (page: string): string => page.split("\n\n")[1]!.replaceAll("\n", " ");
const getSourceText = ({ file, start, end }: SourceRange): string => file.text.slice(start, end);

/** Joins paragraphs, and removes the links to files that the package does not contain. */
const formatPage = (...paragraphs: readonly string[]): string =>
  `${paragraphs.join("\n\n").replace(/\[([^\]]+)\]\((\.\.\/\.\.\/[^)]+|#[^)]+|\w+\.circuit\.hcl)\)/g, "$1")}\n`;

/**
 * Formats the README at the root of the package.
 *
 * @param requirements the `terraform` block that a caller needs
 * @param pages the README of each circuit by name
 */
export const formatPackageReadme = (
  version: string,
  requirements: string,
  pages: ReadonlyMap<string, string>,
): string =>
  formatPage(
    "# Conn3x modules",
    "These modules configure Debian and Ubuntu hosts over SSH. They require `become = true`. Use the provider source below under both OpenTofu and Terraform.",
    fence(`${requirements}\n${formatModuleExample("nginx", version)}`),
    [...pages].map(([name, page]) => `- [\`${name}\`](modules/${name}): ${getSummary(page)}`).join("\n"),
    "The files are generated from the ready-made circuits of Conn3x. Inputs and outputs whose names start with `conn3x_` are internal.",
  );

/**
 * Formats the README of one module.
 *
 * @param page the README of the circuit
 */
export function formatModuleReadme(
  name: string,
  version: string,
  page: string,
  { variables, outputs }: Configuration,
): string {
  const isPublic = (one: { readonly name: string }) => !isInternalName(one.name);
  return formatPage(
    `# ${name}`,
    getSummary(page),
    fence(formatModuleExample(name, version)),
    ...listNotes(page),
    "## Inputs",
    ...[...variables.values()].filter(isPublic).flatMap(describeVariable),
    "## Outputs",
    ...[...outputs.values()].filter(isPublic).map((one) => `- \`${one.name}\`: ${one.description}`),
  );
}

/** Returns the list items and the paragraph about removal, except those about the circuit language or its examples. */
const listNotes = (page: string): readonly string[] =>
  page
    .replace(/^```[\s\S]*?^```$/gm, "")
    .split(/\n\n+|\n(?=- )/)
    .filter((text) => /^(- |\*\*)/.test(text) && !/`(notify|host\.)|[Tt]he example|:$/.test(text));

function describeVariable(variable: VariableBlock): readonly string[] {
  // The default of `hosts` is valid only in a call from a circuit.
  const isRequired = variable.default === undefined || variable.name === "hosts";
  const heading = `### \`${variable.name}\`${isRequired ? " (required)" : ""}`;
  if (variable.isGenerated) return [heading, variable.description];
  const settings = Object.entries({ type: variable.type, default: variable.default }).flatMap(
    ([name, value]) => (value ? `${name} = ${getSourceText(value).replaceAll("\n  ", "\n")}` : []),
  );
  return [heading, variable.description, fence(settings.join("\n"))];
}
