/** @module Declares the options of `conn3x worker` and `conn3x dev-fleet`, and those that `conn3x runs attach` and `approve` share. */
import { checkPositiveInteger, type OptionSpec } from "../command-line/option.ts";
import { flag, planDisplayOptions, variableOptions } from "../command-line/shared-options.ts";

const zone = {
  kind: "list",
  name: "zone",
  value: "NAME",
  check: (text: string) => (/^[\w-]+$/.test(text) ? undefined : `must be the name of a zone, not "${text}"`),
} as const;

export const workerOptions = [
  { ...zone, description: 'Serve the hosts of this zone (default "default"). Can be repeated' },
  {
    kind: "value",
    name: "allowed-signers",
    value: "FILE",
    description:
      "Accept runs and approvals from the SSH keys in this file, which has the format of ssh-keygen (required)",
  },
  flag("require-second-approver", "Refuse an approval from the person who started the run"),
  flag(
    "allow-unencrypted-state",
    "Start without enforced state encryption. Everyone who can write to the backend can then run commands on the hosts",
  ),
  {
    kind: "value",
    name: "concurrency",
    value: "N",
    check: checkPositiveInteger,
    description: "Maximum number of shards to plan or apply at the same time (default 1)",
  },
  {
    kind: "value",
    name: "listen",
    value: "HOST:PORT",
    check: (text) =>
      /^\S*:\d{1,5}$/.test(text) ? undefined : `must be an address such as 127.0.0.1:9464, not "${text}"`,
    description: "Serve /healthz and /metrics over HTTP at this address",
  },
  flag("no-exec", "Do not let runs start programs on the worker or load plug-ins"),
  flag("v", "Log the requests and responses of each host, with secrets masked"),
  ...variableOptions,
  { ...flag("child-process", "Execute the activities of one run for the parent worker"), hidden: true },
] as const satisfies readonly OptionSpec[];

export type WorkerOption = (typeof workerOptions)[number];

const port = {
  kind: "value",
  value: "PORT",
  check: (text: string) =>
    /^[1-9]\d*$/.test(text) && Number(text) < 65536 ? undefined : `must be a port number, not "${text}"`,
} as const;

export const devFleetOptions = [
  { ...zone, description: 'Serve the hosts of this zone in addition to "default". Can be repeated' },
  {
    kind: "value",
    name: "dir",
    value: "DIR",
    description:
      "Keep the databases, keys and logs in this directory, which must be outside the configuration (default ~/.local/state/conn3x/dev-fleet)",
  },
  { ...port, name: "port", description: "Port of Temporal on 127.0.0.1 (default 7233)" },
  { ...port, name: "ui-port", description: "Port of Temporal's web interface on 127.0.0.1 (default 8233)" },
] as const satisfies readonly OptionSpec[];

export type DevFleetOption = (typeof devFleetOptions)[number];

export const followOptions = [
  ...variableOptions,
  ...planDisplayOptions,
  flag("compact-warnings", "Show only the summary and location of each warning"),
  flag("json", "Print JSON lines in the format of OpenTofu's machine-readable UI"),
] as const satisfies readonly OptionSpec[];

export type FollowOption = (typeof followOptions)[number];
