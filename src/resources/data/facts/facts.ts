/**
 * @module `conn3x_facts`: facts about a host.
 *
 * Faults of Ansible's `setup` that it avoids (test/e2e/system/host.test.ts): it enters every mount point, so that it hangs on
 * an NFS server that is down (ansible/ansible#25046, #48312) and sets off automounts (#11005).
 */
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { askFacts } from "./ask.ts";
import { parseFacts } from "./parse.ts";
import { factsSchema } from "./schema.ts";

export const factsKind: StepKind<PlainObject, null> = {
  role: "step",
  name: "facts",
  type: "conn3x_facts",
  example: `step "web" {
  package {
    name = host.facts.os.family == "rhel" ? "httpd" : "apache2"
  }
}`,
  schema: factsSchema,
  id: { from: [], of: () => "facts" },
  facts: {
    subject: () => null,
    ask: () => askFacts,
    parse(stdout, subjects) {
      const facts = parseFacts(stdout.toString("utf8"));
      return subjects.map(() => ({ state: "present", facts }));
    },
  },
  observe: (facts, object) => ({ ...object, ...facts }),
  // A host always has facts: there is nothing that could be taken over.
  isThere: () => false,
  predict: (found) => (found.state === "present" ? found.facts : {}),
  operate: () => [],
  remove: () => [],
};
