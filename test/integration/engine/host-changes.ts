/**
 * @module Generates circuits for common edits. They vary in their hosts, in how `hosts` is written, and in where the
 * login secret is set.
 */

/** Ways to write `hosts`. */
export const forms = {
  strings: "literal addresses",
  objects: "literal objects",
  iterated: "a `for` expression over a variable",
  variable: "a variable",
  typed: "a variable with a type",
  local: "a local value",
  module: "a module output",
  resource: "a resource's address",
  unknown: "objects with a value that is known only after apply",
} as const;
export type HostsForm = keyof typeof forms;

/** The places where the login secret can be set. */
export const secrets = {
  none: "no secrets",
  circuit: "set on the circuit",
  byHost: "set on the circuit, with one value per host",
  host: "set on the host",
  step: "set on each step",
  provider: "set on the provider",
} as const;
export type SecretLocation = keyof typeof secrets;

export interface HostScenario {
  /** The host addresses by name, or undefined if the configuration has no circuit. */
  readonly hosts: Readonly<Record<string, string>> | undefined;
  readonly form: HostsForm;
  readonly secret: SecretLocation;
  readonly steps: readonly string[];
}

/** The parts of the configuration that depend on the hosts and engine that a test uses. */
export interface ScenarioEnvironment {
  readonly password: string;
  /** Returns the kind block for the step with the given name. */
  readonly kind: (step: string) => string;
  /** The settings for the circuit's `ssh` block. */
  readonly ssh: string;
  /** Whether {@link resource} generates a Conn3x resource. */
  readonly usesConn3xResource: boolean;
  /** Returns a resource block, and an expression for its value that is unknown until the resource is created. */
  readonly resource: (name: string, value: string) => { readonly text: string; readonly value: string };
}

/**
 * Checks whether a combination can be written. Plain addresses cannot carry a secret, and hosts that depend on a Conn3x
 * resource cannot have per-host or per-step secrets.
 */
export const isPossible = (
  { form, secret }: Pick<HostScenario, "form" | "secret">,
  { usesConn3xResource: isOurs }: ScenarioEnvironment,
): boolean =>
  (secret !== "host" || !["strings", "typed", "resource"].includes(form)) &&
  (!isOurs || !["resource", "unknown"].includes(form) || !["host", "byHost", "step"].includes(secret));

/** Returns the contents of the scenario's configuration files, keyed by file name. */
export function generateFiles(
  edited: HostScenario,
  stage: ScenarioEnvironment,
): Readonly<Record<string, string>> {
  const { hosts, secret, steps } = edited;
  const password = "password = var.password";
  const variables = `variable "password" {
  default   = "${stage.password}"
  sensitive = true
}
variable "passwords" {
  default   = { ${names(hosts)
    .map((name) => `${name} = "${stage.password}"`)
    .join(", ")} }
  sensitive = true
}
`;
  const provider = secret === "provider" ? `provider "conn3x" {\n  ssh {\n    ${password}\n  }\n}\n` : "";
  if (hosts === undefined) return { "main.circuit.hcl": variables + provider };
  const written = generateHostsSource(edited, stage);
  const circuitSecret =
    secret === "circuit"
      ? password
      : secret === "byHost"
        ? "password = lookup(var.passwords, host.name, null)"
        : "";
  const step = (name: string) => `  step "${name}" {
    ${stage.kind(name)}
    ${secret === "step" ? `ssh {\n      ${password}\n    }` : ""}
  }
`;
  const circuit = `circuit "c" {
  hosts = ${written.hosts}
  ssh {
    ${stage.ssh}
    ${circuitSecret}
  }
${steps.map(step).join("")}}
`;
  return { "main.circuit.hcl": variables + provider + written.beside + circuit, ...written.files };
}

const names = (hosts: HostScenario["hosts"]): readonly string[] => Object.keys(hosts ?? {});

interface HostsSource {
  readonly hosts: string;
  readonly beside: string;
  readonly files: Readonly<Record<string, string>>;
}

function generateHostsSource(
  { hosts = {}, form, secret }: HostScenario,
  stage: ScenarioEnvironment,
): HostsSource {
  const only = (text: string, beside = "", files = {}): HostsSource => ({ hosts: text, beside, files });
  const map = (value: (address: string) => string): string =>
    `{ ${Object.entries(hosts)
      .map(([name, address]) => `${name} = ${value(address)}`)
      .join(", ")} }`;
  const secretText = secret === "host" ? `, password = "${stage.password}"` : "";
  const secretValue = secret === "host" ? ", password = var.password" : "";
  const plain = secret === "host" ? map((address) => `{ address = "${address}"${secretText} }`) : map(quote);
  switch (form) {
    case "strings":
      return only(map(quote));
    case "objects":
      return only(map((address) => `{ address = "${address}"${secretValue} }`));
    case "iterated":
      return only(
        secret === "host"
          ? `{ for k, v in var.m : k => { address = v.ip${secretValue} } }`
          : "{ for k, v in var.m : k => v.ip }",
        `variable "m" {\n  default = ${map((address) => `{ ip = "${address}" }`)}\n}\n`,
      );
    case "variable":
      return only("var.hosts", `variable "hosts" {\n  default = ${plain}\n}\n`);
    case "typed":
      return only("var.hosts", `variable "hosts" {\n  type = map(string)\n  default = ${plain}\n}\n`);
    case "local":
      return only("local.hosts", `locals {\n  hosts = ${plain}\n}\n`);
    case "module":
      return only("module.inventory.hosts", 'module "inventory" {\n  source = "./inventory"\n}\n', {
        "inventory/main.tf": `output "hosts" {\n  value = ${plain}\n}\n`,
      });
    case "resource": {
      const made = Object.entries(hosts).map(([name, address]) => stage.resource(name, address));
      const values = Object.keys(hosts).map((name, i) => `${name} = ${made[i]!.value}`);
      return only(`{ ${values.join(", ")} }`, made.map(({ text }) => text).join(""));
    }
    case "unknown": {
      const { text, value } = stage.resource("any", "any");
      return only(
        map((address) => `{ address = "${address}"${secretValue}, vars = { any = ${value} } }`),
        text,
      );
    }
  }
}

const quote = (text: string): string => `"${text}"`;

/** The edits to test, keyed by test title. */
export const changes = {
  "a host is added": ({ hosts, ...rest }) => ({ ...rest, hosts: { ...hosts, h3: "a3" } }),
  "a host is removed": ({ hosts, ...rest }) => ({ ...rest, hosts: { h1: hosts!.h1! } }),
  "a host is renamed": ({ hosts, ...rest }) => ({ ...rest, hosts: { h1: hosts!.h1!, r2: hosts!.h2! } }),
  "all hosts are removed": (before) => ({ ...before, hosts: {} }),
  "the circuit is removed": (before) => ({ ...before, hosts: undefined }),
  "a step is removed": (before) => ({ ...before, steps: ["s1"] }),
  "the form is changed": (before, stage) => ({ ...before, form: nextForm(before, stage) }),
  "the secret is moved": (before) => ({ ...before, secret: "provider" }),
} as const satisfies Record<string, (before: HostScenario, stage: ScenarioEnvironment) => HostScenario>;
export type Change = keyof typeof changes;

function nextForm({ form, secret }: HostScenario, stage: ScenarioEnvironment): HostsForm {
  const possible = (Object.keys(forms) as HostsForm[]).filter((other) =>
    isPossible({ form: other, secret }, stage),
  );
  return possible[(possible.indexOf(form) + 1) % possible.length]!;
}

/** Returns the hosts that must refuse the login because the edit removed their secret along with them. */
export function listHostsWithoutSecret(
  { hosts = {} }: HostScenario,
  { secret }: HostScenario,
  change: Change,
): readonly string[] {
  const withHost = secret === "host" || secret === "byHost";
  switch (change) {
    case "a host is removed":
      return withHost ? ["h2"] : [];
    case "all hosts are removed":
      return withHost ? Object.keys(hosts) : [];
    case "the circuit is removed":
      return withHost || secret === "circuit" || secret === "step" ? Object.keys(hosts) : [];
    default:
      return [];
  }
}
