/**
 * @module A multi-phase scenario on two hosts that can run with any engine. It records the plan, the hosts and the
 * state after each phase.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { conn3x } from "../conn3x.ts";
import { maskRevisions, readComparableState } from "./comparable-state.ts";

export interface LabFixture {
  readonly lab: Lab;
  readonly hosts: readonly [LabHost, LabHost];
}

/** The parameters of the circuit in one phase. */
interface CircuitParameters {
  /** The text that each host's service serves, by host name. Hosts without an entry are left out of the circuit. */
  readonly greetings: Readonly<Record<string, string>>;
  readonly pages: readonly string[];
  /** An optional command that validates the new configuration file. */
  readonly validate?: string;
}

interface Phase {
  readonly name: string;
  readonly parameters: CircuitParameters;
  /** Modifies the hosts before the phase runs. */
  readonly before?: (stage: LabFixture) => Promise<unknown>;
  /** Whether to run only a plan, because a host is unreachable. */
  readonly planOnly?: boolean;
  readonly after?: (stage: LabFixture) => Promise<unknown>;
}

const first = "web1";
const second = "web2";
const initial: CircuitParameters = { greetings: { [first]: "hello", [second]: "hello" }, pages: ["a", "b"] };
const morning: CircuitParameters = {
  ...initial,
  greetings: { ...initial.greetings, [first]: "good morning" },
};
const other: CircuitParameters = { ...initial, greetings: { [first]: "other", [second]: "other" } };

/** The path of a systemd drop-in that prevents the service from starting. */
const refusal = "/run/systemd/system/lab-web.service.d/refuse.conf";
const refuse = `mkdir -p $(dirname ${refusal}); printf '[Unit]\\nAssertPathExists=/nowhere\\n' >${refusal}; systemctl daemon-reload`;
const allow = `rm ${refusal}; systemctl daemon-reload`;
const onBoth =
  (command: string) =>
  ({ hosts }: LabFixture) =>
    Promise.all(hosts.map((host) => host.must(command)));

export const phases: readonly Phase[] = [
  { name: "create", parameters: initial },
  { name: "nothing to do", parameters: initial },
  { name: "an edit for one host", parameters: morning },
  {
    name: "drift is reverted and triggers the handler",
    parameters: morning,
    before: ({ hosts }) => hosts[1].must("echo by hand >>/etc/lab-web/config"),
  },
  {
    name: "deleted files are recreated",
    parameters: morning,
    before: ({ hosts }) => hosts[0].must("rm -r /etc/lab-web/config /srv/site/a"),
  },
  { name: "for_each keys are added and removed", parameters: { ...morning, pages: ["b", "c"] } },
  {
    name: "a host is unreachable",
    parameters: { ...morning, pages: ["b", "c", "d"] },
    before: ({ hosts }) => hosts[1].cut(),
    planOnly: true,
    after: ({ hosts }) => hosts[1].mend(),
  },
  { name: "a step fails", parameters: { ...other, validate: "! grep other %s" } },
  { name: "a handler fails", parameters: other, before: onBoth(refuse) },
  { name: "the failed handler is still pending", parameters: other },
  { name: "the pending handler succeeds", parameters: other, before: onBoth(allow) },
  { name: "a host is removed", parameters: { ...initial, greetings: { [first]: "hello" } } },
];

/** The results of one phase that are compared between engines. */
export interface PhaseResult {
  readonly chapter: string;
  readonly planStatus: number;
  readonly plan: readonly string[];
  readonly applyStatus: number | undefined;
  readonly hosts: readonly string[];
  readonly state: unknown;
}

/** Returns the CLI options that select the engine for a phase. */
export type EngineOptions = (chapter: number) => readonly string[];

/** Runs the scenario. Returns one record for each phase and one for the final destroy. */
export async function runScenario(stage: LabFixture, engine: EngineOptions): Promise<readonly PhaseResult[]> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-story-"));
  const records: PhaseResult[] = [];
  try {
    for (const [index, chapter] of phases.entries()) {
      for (const [path, text] of Object.entries(render(stage, chapter.parameters))) {
        mkdirSync(dirname(join(directory, path)), { recursive: true });
        writeFileSync(join(directory, path), text);
      }
      await chapter.before?.(stage);
      const record = await runPhase(stage, directory, chapter, engine(index));
      // The engine that has left a handler pending decides whether it is replaced or created (rule C17). Only a replaced
      // handler has old triggers to await (rule C28).
      const addresses = record.plan.flatMap((line) => /^ *# ([a-z]\S+)/.exec(line)?.[1] ?? []);
      records.push(
        records.at(-1)?.applyStatus === 1
          ? { ...record, plan: addresses, state: readComparableState(directory, withoutAwaited) }
          : record,
      );
      await chapter.after?.(stage);
    }
    const destroyed = await conn3x(
      directory,
      "destroy",
      "-auto-approve",
      "-format=resources",
      "-expand",
      ...engine(phases.length),
    );
    records.push({
      chapter: "destroy",
      ...extractPlan(destroyed.output),
      applyStatus: destroyed.status,
      hosts: await Promise.all(stage.hosts.map(snapshotHost)),
      state: readComparableState(directory),
    });
    return records;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Drops private data that consists only of the revisions that a handler awaits. */
const withoutAwaited = (encoded?: string): string | undefined =>
  /^\{"awaited":\[[^\]]*\]\}$/.test(atob(encoded ?? "")) ? undefined : encoded;

async function runPhase(
  stage: LabFixture,
  directory: string,
  { name, planOnly }: Phase,
  options: readonly string[],
): Promise<PhaseResult> {
  const command = planOnly ? ["plan"] : ["apply", "-auto-approve"];
  const { status, output } = await conn3x(directory, ...command, "-format=resources", "-expand", ...options);
  return {
    chapter: name,
    ...extractPlan(output),
    applyStatus: planOnly ? undefined : status,
    hosts: planOnly ? [] : await Promise.all(stage.hosts.map(snapshotHost)),
    state: readComparableState(directory),
  };
}

/**
 * Extracts the plan from a command's output and masks its revisions. Also returns the status that
 * `plan -detailed-exitcode` would exit with.
 */
export function extractPlan(output: string): {
  readonly planStatus: number;
  readonly plan: readonly string[];
} {
  const start = output.search(/^(?:Conn3x will perform the following|No changes)/m);
  if (start === -1) return { planStatus: 1, plan: [] };
  const [text = ""] = maskRevisions(output.slice(start)).split(/\n+(?=\S.*: [\w ]+\.\.\.\n|Apply |Destroy )/);
  return { planStatus: text.startsWith("No changes") ? 0 : 2, plan: text.trim().split("\n") };
}

/** Returns a snapshot of the managed files and the number of times that the service started and stopped. */
async function snapshotHost(host: LabHost): Promise<string> {
  const files = "find /etc/lab-web /srv/site /srv/site.record /srv/note 2>/dev/null | sort";
  const each = 'while read -r f; do stat -c "%n %a %U %F" "$f"; test -d "$f" || cat "$f"; done';
  return host.must(`${files} | ${each}; cut -d' ' -f1 /run/lab-web/log 2>/dev/null | sort | uniq -c`);
}

interface Machine {
  readonly name: string;
  readonly address: string;
  readonly hostKey: string;
}

/** Renders the HCL entries for the circuit's `hosts` map and for the map of greetings. */
function renderHostEntries({ hosts }: LabFixture, { greetings }: CircuitParameters) {
  const members: readonly Machine[] = hosts.filter(({ name }) => name in greetings);
  return {
    hosts: members.map(
      ({ name, address, hostKey }) => `    ${name} = { address = "${address}", host_key = "${hostKey}" }`,
    ),
    texts: members.map(({ name }) => `    ${name} = ${JSON.stringify(greetings[name])}`),
  };
}

const login = ({ lab }: LabFixture): string => `
    user             = "deploy"
    private_key_file = "${lab.keyFile}"
    agent            = false
    become           = true
    connect_timeout  = 3
`;

/**
 * Renders the files of a phase, keyed by path. The circuit is in a `for_each` module and receives its login as a variable. A
 * second module writes the first module's output to a file.
 */
const render = (stage: LabFixture, wishes: CircuitParameters): Readonly<Record<string, string>> => {
  const { hosts, texts } = renderHostEntries(stage, wishes);
  return {
    "main.circuit.hcl": `
locals {
  hosts = {
${hosts.join("\n")}
  }
  login = {${login(stage)}  }
}

module "site" {
  source   = "./modules/site"
  for_each = { blog = ${JSON.stringify(wishes.pages)} }
  hosts    = local.hosts
  login    = local.login
  pages    = each.value
  greeting = {
${texts.join("\n")}
  }
}

module "record" {
  source     = "./modules/record"
  hosts      = local.hosts
  login      = local.login
  text       = join(" ", [for name in keys(local.hosts) : module.site["blog"].notes[name]])
  depends_on = [module.site]
}

output "greetings" {
  value = module.site["blog"].greetings
}

output "secret" {
  value     = module.site["blog"].secret
  sensitive = true
}
`,
    "modules/site/site.circuit.hcl": `
variable "hosts" {}

variable "login" {
  type = any
}

variable "pages" {
  type    = list(string)
  default = []
}

variable "greeting" {
  type = map(string)
  validation {
    condition     = alltrue([for text in values(var.greeting) : text != ""])
    error_message = "A greeting is empty."
  }
}

circuit "web" {
  hosts = var.hosts
  ssh   = var.login
${steps(wishes.validate)}
}

output "greetings" {
  value = var.greeting
}

output "notes" {
  value = { for name, file in conn3x_file.web__note : name => file.content }
}

output "secret" {
  value     = sensitive("not shown")
  sensitive = true
}
`,
    "modules/record/record.circuit.hcl": `
variable "hosts" {}

variable "login" {}

variable "text" {}

circuit "record" {
  hosts = var.hosts
  ssh   = var.login

  step "record" {
    file {
      path    = "/srv/site.record"
      content = var.text
    }
  }
}
`,
  };
};

const steps = (validate: string | undefined): string => `
  step "site" {
    directory {
      path = "/srv/site"
      mode = "0750"
    }
  }

  step "pages" {
    for_each = toset(var.pages)
    file {
      path    = "/srv/site/\${each.key}"
      content = "page \${each.key}\\n"
    }
  }

  step "config" {
    file {
      path    = "/etc/lab-web/config"
      content = sensitive("\${var.greeting[host.name]}\\n")
      mode    = "0640"
      ${validate === undefined ? "" : `validate = ${JSON.stringify(validate)}`}
    }
    notify = [handler.restart]
  }

  step "note" {
    file {
      path    = "/srv/note"
      content = "kept on \${host.name}: \${var.greeting[host.name]}\\n"
    }
  }

  handler "restart" {
    # The failed handler must be the only pending change.
    restore_on_failure = false
    service {
      name   = "lab-web"
      action = "restart"
    }
  }`;
