/**
 * @module The `conn3x_facts` step, which gathers facts about a host.
 *
 * Unlike Ansible's `setup` module, it does not access mount points. Accessing them hangs if an NFS server is down
 * (ansible/ansible#25046, #48312) and triggers automounts (#11005). This is tested in test/e2e/system/host.test.ts.
 */

import {
  defineStep,
  detectInitSystem,
  detectPackageManager,
  detectRebootRequired,
  type FactQuery,
  findConnection,
  omitRollbackSettings,
  type PartialValues,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import printAnsibleFacts from "./ansible/ansible-facts.sh";
import printFacts from "./facts.sh";
import { parseFacts } from "./parse.ts";
import { type FactsSettings, factsSettings } from "./schema.ts";

/** The script that prints the facts of a host. */
export const factsScript: Script = script`${detectPackageManager}
${detectInitSystem}
${raw(printFacts)}
${raw(printAnsibleFacts)}
(${findConnection}
echo "connection $connection")
printf 'reboot '; ${detectRebootRequired}`;

/**
 * The query that gathers host facts, such as the OS and IP addresses. It is shared by the `conn3x_facts` resource and
 * data source.
 */
export const factsQuery: FactQuery<PartialValues<FactsSettings>, null, unknown> = {
  subject: () => null,
  buildScript: () => factsScript,
  parse(stdout, subjects) {
    const facts = parseFacts(stdout.toString("utf8"));
    return subjects.map(() => ({ state: "present", facts }));
  },
};

const factsStep = defineStep({
  name: "facts",
  description:
    "Gathers facts about a host without modifying it. Every refresh reads the facts again. If the host is unreachable, the stored facts are kept. A malformed name, version or address becomes an empty string, or is omitted from its list. To define your own facts, use the `custom_facts` step.",
  example: `step "web" {
  package {
    name = host.facts.os.family == "rhel" ? "httpd" : "apache2"
  }
}`,
  settings: factsSettings,
  occupies: { id: { from: [], format: () => "facts" }, reach: "paths" },
  read: {
    query: factsQuery,
    values: ({ facts }) => facts,
    // Gathering facts does not manage anything on the host, so the plan must not claim that an existing resource is
    // being adopted.
    exists: () => "empty",
    // Do not report an error here if the facts cannot be read. The framework reads the host again after the apply and
    // reports the failure then.
    onFailure: () => [],
  },
  plan: { predict: ({ facts }) => facts ?? {} },
  apply: () => [],
});

export const factsKind = omitRollbackSettings(factsStep);
