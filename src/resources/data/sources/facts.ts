/**
 * @module `data "conn3x_facts"`: facts about a host, outside of circuits.
 */
import { defineDataSource } from "../../framework/index.ts";
import { factsQuery } from "../facts/facts.ts";
import { factsSettings } from "../facts/schema.ts";

const { known_in_plan: _onlyForSteps, ...settings } = factsSettings;

export const factsData = defineDataSource({
  name: "facts",
  description:
    "Facts about a host. In circuits prefer `host.facts`, which keeps the stored facts of a host that is down.",
  example: `data "conn3x_facts" "db" {
  ssh {
    address = "db1.example.org"
  }
}`,
  settings,
  query: factsQuery,
  result: ({ facts: { known_in_plan: _unset, ...facts } }) => facts,
});
