/**
 * @module Generates the provider's documentation in the format of the OpenTofu and Terraform registries.
 * Source: https://developer.hashicorp.com/terraform/registry/providers/docs
 */

import { providerSource } from "../../../compiler/index.ts";
import { describeImportIdentity, providerSchema } from "../../../core/index.ts";
import type { ProviderFunction } from "../../../host/inventory/provider-function.ts";
import { providerFunctions } from "../../../host/inventory/provider-functions.ts";
import type { Kind } from "../../../resources/framework/kind.ts";
import { dataSources, kinds } from "../../../resources/index.ts";
import { ephemeralResourceTypes } from "../../../secrets/index.ts";
import type { BlockSchema } from "../../../values/schema/schema.ts";
import { code, codeBlock, page } from "../markdown.ts";
import { firstSentence } from "../resource-type-page.ts";
import { convertToResources } from "./resource-example.ts";
import { formatType, renderSchemaSections } from "./schema-sections.ts";

/** Returns the content of each page, keyed by its path relative to the registry's `docs` directory. */
export function registryPages(): ReadonlyMap<string, string> {
  const getFileName = (type: string): string => `${type.replace(/^conn3x_/, "")}.md`;
  const pages: [string, string][] = [
    ["index.md", renderIndexPage()],
    ...[...kinds.values()].map((kind): [string, string] => [
      `resources/${getFileName(kind.type)}`,
      page(
        ...renderTypeSections("Resource", kind.type, kind.schema, convertToResources(kind.example ?? "")),
        ...renderImportSection(kind),
      ),
    ]),
    ...[...dataSources.values()].map(({ type, schema, example }): [string, string] => [
      `data-sources/${getFileName(type)}`,
      page(...renderTypeSections("Data Source", type, schema, example)),
    ]),
    ...[...ephemeralResourceTypes.values()].map(({ type, schema, example }): [string, string] => [
      `ephemeral-resources/${getFileName(type)}`,
      page(...renderTypeSections("Ephemeral Resource", type, schema, example)),
    ]),
    ...providerFunctions.map((definition): [string, string] => [
      `functions/${definition.name}.md`,
      renderFunctionPage(definition),
    ]),
  ];
  return new Map(pages.map(([path, text]) => [path, removeRelativeLinks(text)]));
}

/** Replaces links to Conn3x's own documentation with their text, because a registry does not have those pages. */
const removeRelativeLinks = (text: string): string =>
  text.replace(/\[([^\]]+)\]\((?!https:)[^)]+\.md(?:#[^)]*)?\)/g, "$1");

/** Renders the front matter, title, description and example of a page. A JSON string is also a YAML string. */
const renderIntroduction = (
  pageTitle: string,
  heading: string,
  description: string,
  example: string,
): readonly string[] => [
  `---\npage_title: ${JSON.stringify(pageTitle)}\ndescription: ${JSON.stringify(firstSentence(description).replaceAll("`", ""))}\n---`,
  `# ${heading}`,
  description,
  "## Example Usage",
  codeBlock("terraform", example),
];

const renderTypeSections = (
  category: "Resource" | "Data Source" | "Ephemeral Resource",
  type: string,
  schema: BlockSchema,
  example: string,
): readonly string[] => [
  ...renderIntroduction(`${type} ${category} - conn3x`, `${type} (${category})`, schema.description, example),
  ...renderSchemaSections(schema),
];

function renderImportSection(kind: Kind): readonly string[] {
  if (kind.role !== "step" || kind.import === undefined) return [];
  return [
    "## Import",
    `The import ID has the form ${code("ssh://USER@ADDRESS:PORT/IDENTITY")}. The user and the port are optional, and the provider's ${code("ssh")} block supplies the other login settings. ${code("IDENTITY")} is ${describeImportIdentity(kind)}. An absolute path shares its leading slash with the URL.`,
  ];
}

function renderFunctionPage({ name, description, example, params, variadic }: ProviderFunction): string {
  const parameters = variadic === undefined ? params : [...params, variadic];
  const signature = parameters.map(
    (parameter) =>
      `${parameter.name} ${formatType(parameter.type).toLowerCase()}${parameter === variadic ? "..." : ""}`,
  );
  const items = parameters.map(
    (parameter) =>
      `1. ${code(parameter.name)} (${parameter === variadic ? "Variadic, " : ""}${formatType(parameter.type)}) ${parameter.description}`,
  );
  return page(
    ...renderIntroduction(`${name} function - conn3x`, `function: ${name}`, description, example),
    "## Signature",
    codeBlock("text", `${name}(${signature.join(", ")}) dynamic`),
    "## Arguments",
    items.join("\n"),
  );
}

const indexDescription = `The Conn3x provider configures Linux hosts over SSH, without an agent. It manages files, packages, services, accounts and other objects, and reports changes that were made on a host as drift.

You can write the resources by hand, or generate them from circuits with \`conn3x compile\`. A circuit is an ordered list of steps and handlers for a group of hosts. On these pages, a *step* is a resource, and a *handler* is a resource that runs when its \`triggers\` change.`;

const indexExample = `terraform {
  required_providers {
    conn3x = {
      source = "${providerSource}"
    }
  }
}

provider "conn3x" {
  ssh {
    user   = "deploy"
    become = true
  }
}

resource "conn3x_file" "motd" {
  path    = "/etc/motd"
  content = "Welcome\\n"

  ssh = {
    address = "web1.example.com"
  }
}`;

const renderIndexPage = (): string =>
  page(
    ...renderIntroduction("Conn3x Provider", "Conn3x Provider", indexDescription, indexExample),
    ...renderSchemaSections(providerSchema.provider),
  );
