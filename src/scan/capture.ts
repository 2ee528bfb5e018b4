/** @module Defines the steps that reproduce one host, before they are merged with those of other hosts. */
import { compareText } from "../values/set-order.ts";

/** A value that must not be written in clear text. It becomes a sensitive variable, or an entry of a sops file. */
export interface Secret {
  /** The suggested name of the variable. */
  readonly name: string;
  readonly value: string;
  /** The file on the host that contains the value. */
  readonly path: string;
  /** The place of the value in that file, such as `line 3`. It is undefined for a whole file in Base64. */
  readonly place?: string | undefined;
}

export type Literal = string | number | boolean | readonly string[] | ReadonlyMap<string, string>;

export type Setting =
  | Literal
  /** Content, which is written into the circuit or into a file next to it. `path` is its path on the host. */
  | { readonly content: Buffer; readonly path: string }
  /** A secret, with the public text around it. */
  | { readonly secret: Secret; readonly before?: string; readonly after?: string }
  /** The variables of a template. */
  | { readonly secrets: Readonly<Record<string, Secret>> };

export const isLiteral = (setting: Setting): setting is Literal =>
  typeof setting !== "object" || Array.isArray(setting) || setting instanceof Map;

/** The parts of a circuit with their headings, in the order in which a fresh host needs them. */
export const phases = {
  repositories: "Package repositories",
  accounts: "Groups and users",
  packages: "Packages",
  access: "Access, and accounts that need packages",
  mounts: "Mounts",
  directories: "Directories",
  system: "System settings",
  disabled: "Units that must not start",
  packaged: "Service",
  custom: "Service",
  enabled: "Other units",
  kernel: "Kernel parameters",
  cron: "Scheduled jobs",
  firewall: "Firewall",
  firewallPolicy: "Firewall",
} as const;

/** A group of steps under one heading. */
export interface Section {
  readonly phase: keyof typeof phases;
  /** The name of the service or package, in the phases `packaged` and `custom`. */
  readonly service?: string;
}

export interface Handler {
  readonly name: string;
  readonly kind: "service" | "command";
  readonly settings: Readonly<Record<string, string>>;
}

export interface CapturedStep {
  readonly kind: string;
  /** Identifies the step among those of its kind, on any host. */
  readonly id: string;
  /** The suggested name, which may contain any character. */
  readonly name: string;
  readonly section: Section;
  readonly settings: Readonly<Record<string, Setting | undefined>>;
  readonly notify?: readonly Handler[];
}

/** An object that was seen but not captured. */
export interface Omission {
  /** The object, as a string from the host. */
  readonly subject: string;
  /** One or more sentences that contain no string from the host. */
  readonly reason: string;
}

export type Result = CapturedStep | Omission;

export interface Capture {
  readonly host: string;
  readonly steps: readonly CapturedStep[];
  readonly omissions: readonly Omission[];
}

/** The kinds in the order in which they appear within a section. Other kinds come between directories and units. */
const kindRanks: Readonly<Record<string, number>> = {
  group: -3,
  user: -2,
  directory: -1,
  firewall_rule: -1,
  link: 1,
  permissions: 1,
  capabilities: 2,
  alternatives: 2,
  systemd_unit: 3,
  service: 4,
};

/** Orders steps for the circuit. Steps of the same rank keep their order, which matters for the edits of a file. */
export function compareSteps(a: CapturedStep, b: CapturedStep): number {
  const order = Object.keys(phases);
  return (
    order.indexOf(a.section.phase) - order.indexOf(b.section.phase) ||
    compareText(a.section.service ?? "", b.section.service ?? "") ||
    (kindRanks[a.kind] ?? 0) - (kindRanks[b.kind] ?? 0) ||
    (a.kind === "directory" ? compareText(a.id, b.id) : 0) ||
    // A unit may start only when its drop-ins and the units that it activates exist.
    Number("enabled" in a.settings) - Number("enabled" in b.settings)
  );
}

/** Steps are merged if they manage the same object in the same way, which includes the places of their secrets. */
export function getMergeKey({ kind, id, settings }: CapturedStep): string {
  const forms = Object.entries(settings).flatMap(([name, value]) =>
    value === undefined || isLiteral(value)
      ? []
      : [name, "secrets" in value ? Object.keys(value.secrets) : []],
  );
  return JSON.stringify([kind, id, forms]);
}
