/**
 * @module The page of the data sources.
 */
import { dataSources } from "../../resources/index.ts";
import { isConfigurable } from "../../values/schema/schema.ts";
import { code, fenced, page } from "./markdown.ts";
import { attributesTable, settingsTable } from "./settings.ts";

export const dataPage = (): string =>
  page(
    "# Data sources",
    "A `data` block reads from the host that its [`ssh`](ssh.md) block names. Every plan reads it, and fails when the host does not answer. Where a setting is not known yet, or something that it refers to or names in `depends_on` is to change, the apply reads it instead.",
    "OpenTofu and Terraform store a data source in the state, with its content and its `ssh` block: put login secrets into the provider's `ssh` block. The embedded engine stores none, so `console` does not know their values; and it reads all of them, whatever a run is limited to.",
    ...[...dataSources.values()].flatMap(({ type, schema, example }) => [
      `## ${code(type)}`,
      schema.describe,
      fenced("hcl", example),
      Object.values(schema.attributes).some(isConfigurable) ? settingsTable(schema) : "",
      attributesTable(schema),
    ]),
  );
