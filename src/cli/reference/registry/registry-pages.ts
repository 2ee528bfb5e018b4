/**
 * @module Generates the provider's documentation in the format of the OpenTofu and Terraform registries.
 * Source: https://developer.hashicorp.com/terraform/registry/providers/docs
 */

import { providerSource } from "../../../compiler/index.ts";
import { providerSchema } from "../../../core/index.ts";
import type { ProviderFunction } from "../../../host/inventory/provider-function.ts";
import { providerFunctions } from "../../../host/inventory/provider-functions.ts";
import type { Kind } from "../../../resources/framework/kind.ts";
import { dataSources, findCategory, kinds } from "../../../resources/index.ts";
import { ephemeralResourceTypes } from "../../../secrets/index.ts";
import type { BlockSchema } from "../../../values/schema/schema.ts";
import { code, codeBlock, page } from "../markdown.ts";
import { renderFrontMatter } from "./front-matter.ts";
import { guidePages } from "./guide-pages.ts";
import { renderImportSection } from "./import-section.ts";
import { convertToResources } from "./resource-example.ts";
import { rewriteLinks } from "./rewrite-links.ts";
import { formatType, renderSchemaSections } from "./schema-sections.ts";

/**
 * Returns the content of each page, keyed by its path relative to the registry's `docs` directory.
 *
 * @param readPage returns a page of Conn3x's own documentation, given its path below `docs`
 */
export function registryPages(readPage: (path: string) => string): ReadonlyMap<string, string> {
  const getFileName = (type: string): string => `${type.replace(/^conn3x_/, "")}.md`;
  const pages: [string, string][] = [
    ["index.md", renderIndexPage()],
    ...guidePages(readPage),
    ...[...kinds.values()].map((kind): [string, string] => [
      `resources/${getFileName(kind.type)}`,
      page(
        ...renderTypeSections("Resource", kind.type, kind.schema, convertToResources(kind.example ?? "")),
        ...renderTriggersSection(kind),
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
  const paths = new Set(pages.map(([path]) => path));
  return new Map(pages.map(([path, text]) => [path, rewriteLinks(text, path, paths)]));
}

/** Renders the front matter, title, description and example of a page. */
const renderIntroduction = (
  pageTitle: string,
  heading: string,
  description: string,
  example: string,
  subcategory?: string,
): readonly string[] => [
  renderFrontMatter(pageTitle, description, subcategory),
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
  ...renderIntroduction(
    `${type} ${category} - conn3x`,
    `${type} (${category})`,
    schema.description,
    example,
    category === "Ephemeral Resource" ? "Secrets" : (findCategory(type) ?? "Other"),
  ),
  ...renderSchemaSections(schema, {
    ssh: "(Attributes) The `address` of the host, and any [SSH settings](../guides/ssh.md) that differ from the provider's.",
  }),
];

function renderTriggersSection({ role, schema }: Kind): readonly string[] {
  if (!("triggers" in schema.attributes)) return [];
  return [
    "## Triggers",
    role === "action"
      ? "This resource is a handler, so `triggers` is a **list**, such as `[conn3x_file.config.revision]`. A changed entry replaces the resource: destroying it does nothing on the host, and creating it runs the action. Other resources, such as [`conn3x_reboot`](reboot.md), take a map and are updated in place."
      : "On this resource, `triggers` is a **map** with keys of your choice, such as `{ config = conn3x_file.config.revision }`. A changed value updates the resource in place. Handlers, such as [`conn3x_service_action`](service_action.md), take a list and are replaced.",
    "See [Run an action after a change](../guides/triggers.md).",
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

You can write the resources by hand, or generate them from circuits with \`conn3x compile\`. A circuit is an ordered list of steps and handlers for a group of hosts. On these pages, a *step* is a resource, and a *handler* is a resource that runs when its \`triggers\` change.

Start with the [ten-minute tutorial](guides/plain-resources.md), which also covers the ready-made modules. Other guides cover [SSH settings](guides/ssh.md), [handlers and triggers](guides/triggers.md) and [existing objects](guides/existing-objects.md).`;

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
    address = "web1.example.org"
  }
}`;

const renderIndexPage = (): string =>
  page(
    ...renderIntroduction("Conn3x Provider", "Conn3x Provider", indexDescription, indexExample),
    ...renderSchemaSections(providerSchema.provider, {
      ssh: "(Block) The default [SSH settings](guides/ssh.md) of all resources and data sources.",
    }),
  );
