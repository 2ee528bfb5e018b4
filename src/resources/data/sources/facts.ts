/**
 * @module `data "conn3x_facts"`: facts about a host, outside of circuits.
 */
import { isConfigurable } from "../../../values/schema/schema.ts";
import { dataSchema, dataSource } from "../../framework/data-source.ts";
import { factsKind } from "../facts/facts.ts";

const attributes = Object.entries(factsKind.schema.attributes).filter(
  ([, one]) => one.observed && !isConfigurable(one),
);

export const factsData = dataSource({
  type: "conn3x_facts",
  example: `data "conn3x_facts" "db" {
  ssh {
    address = "db1.example.org"
  }
}`,
  schema: dataSchema(
    "Facts about a host. In circuits prefer `host.facts`, which keeps the stored facts of a host that is down.",
    Object.fromEntries(attributes),
  ),
  facts: factsKind.facts,
  result: (_, facts) => Object.fromEntries(attributes.map(([name]) => [name, facts[name] ?? null])),
});
