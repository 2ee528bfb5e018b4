/** @module Generates configurations that grow in different directions, for the `commands` benchmark. */
import { simulatedCircuit } from "./simulated-circuit.ts";

/** A family of configurations with one size parameter. */
export interface Shape {
  /** The plural noun for the things that the size counts. */
  readonly name: string;
  readonly usualSize: number;
  /** Returns the content of each file by its relative path. The root module is in `main.circuit.hcl`. */
  readonly generate: (size: number) => Readonly<Record<string, string>>;
}

const repeat = (count: number, print: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => print(index)).join("");

const printBlock = (header: string, ...lines: readonly string[]): string =>
  `${header} {\n${lines.join("\n").trimEnd().replace(/^/gm, "  ")}\n}\n`;

const printStep = (name: string, kind: string, settings: readonly string[], ...others: readonly string[]) =>
  printBlock(`step "${name}"`, ...others, printBlock(kind, ...settings));

/** Prints ten members that install one application. They include a loop, a handler and edits of shared files. */
function printApplication(index: number): string {
  const app = `app${index}`;
  const notify = `notify = [handler.${app}]`;
  return [
    printStep(`${app}_package`, "package", [`name = "${app}"`]),
    printStep(`${app}_user`, "user", [`name = "${app}"`]),
    printStep(`${app}_directory`, "directory", [`path = "/etc/${app}"`, `owner = step.${app}_user.name`]),
    printStep(`${app}_config`, "file", [`path = "/etc/${app}/main.conf"`, "content = host.name"], notify),
    printStep(`${app}_edit`, "line", [`path = "/etc/${app}/main.conf"`, 'line = "port 80"'], notify),
    printStep(`${app}_shared`, "line", ['path = "/etc/applications"', `line = "${app}"`]),
    printStep(
      `${app}_sites`,
      "file",
      [`path = "/etc/${app}/\${each.key}.site"`, "content = each.key"],
      'for_each = toset(["a", "b", "c"])',
    ),
    printStep(
      `${app}_setup`,
      "command",
      [`run = "${app} setup"`, `creates = "/var/lib/${app}"`],
      `depends_on = [step.${app}_config]`,
    ),
    printStep(`${app}_service`, "service", [`name = "${app}"`, "running = true"]),
    printBlock(`handler "${app}"`, printBlock("service", `name = "${app}"`, 'action = "restart"')),
  ].join("");
}

const hosts = 'hosts = { web1 = "192.0.2.1", web2 = "192.0.2.2" }';

const printFleet = (size: number): string =>
  printBlock(
    "hosts =",
    repeat(size, (index) => `web${index} = "web${index}.bench.test"\n`),
  );

const applicationModule =
  printBlock('variable "name"', "type = string") +
  printBlock('circuit "application"', printApplication(0).replace(/(?<== "[^"\n]*)app0/g, `\${var.name}`));

export const fleetShape: Shape = {
  name: "hosts with 40 files",
  usualSize: 1000,
  generate: (size) => ({ "main.circuit.hcl": simulatedCircuit(size, 40) }),
};

export const shapes: readonly Shape[] = [
  {
    name: "steps in one circuit",
    usualSize: 200,
    generate: (size) => ({
      "main.circuit.hcl": printBlock('circuit "main"', hosts, repeat(Math.ceil(size / 10), printApplication)),
    }),
  },
  {
    name: "chained circuits",
    usualSize: 30,
    generate: (size) => ({
      "main.circuit.hcl": repeat(size, (index) =>
        printBlock(
          `circuit "c${index}"`,
          hosts,
          `depends_on = [${index === 0 ? "" : `circuit.c${index - 1}`}]`,
          printApplication(index),
        ),
      ),
    }),
  },
  {
    name: "module calls",
    usualSize: 20,
    generate: (size) => ({
      "application/main.circuit.hcl": applicationModule,
      "main.circuit.hcl": printBlock(
        'circuit "main"',
        hosts,
        repeat(size, (index) =>
          printBlock(`module "m${index}"`, 'source = "./application"', `name = "app${index}"`),
        ),
      ),
    }),
  },
  fleetShape,
  {
    name: "hosts with 40 mixed steps",
    usualSize: 100,
    generate: (size) => ({
      "main.circuit.hcl": printBlock('circuit "main"', printFleet(size), repeat(4, printApplication)),
    }),
  },
];
