/**
 * @module Simulates hosts in memory behind the real provider, with two test step kinds and the built-in service kinds.
 * Tests use it to exercise the compiler, the engine and the provider together.
 */

import { isDeepStrictEqual } from "node:util";
import { createProvider } from "../../core/create-provider.ts";
import type { Provider } from "../../core/provider.ts";
import { printFreeze } from "../../host/shell/freeze-file.ts";
import { script } from "../../host/shell/script.ts";
import { HostError } from "../../host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../host/ssh/login/login.ts";
import { resolveLogin } from "../../host/ssh/login/login-defaults.ts";
import type { CommandResult, Session } from "../../host/ssh/session.ts";
import { noAccess } from "../../host/ssh/testing/no-access.ts";
import { maintenanceActionKind } from "../../resources/control/maintenance_action/maintenance-action.ts";
import { factsKind, factsScript } from "../../resources/data/facts/facts.ts";
import { defineStep } from "../../resources/framework/define-step.ts";
import { emptyQuery, type ReadResult } from "../../resources/framework/fact-query.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { onRemove } from "../../resources/framework/settings.ts";
import { stepTriggers } from "../../resources/framework/triggers.ts";
import { serviceKind } from "../../resources/services/service/service.ts";
import { serviceActionKind } from "../../resources/services/service_action/service-action.ts";
import { string } from "../../values/schema/schema.ts";

const text = { description: "" };

/** A test kind that manages a named string on a host. */
const thingKind = defineStep({
  name: "thing",
  description: "For tests.",
  settings: {
    name: string({ ...text, required: true, identity: true }),
    content: string({ ...text, required: true, observed: true }),
    on_remove: onRemove,
  },
  occupies: { id: { from: ["name"], format: ({ settings }) => String(settings.name) } },
  import: { parse: ({ id }) => ({ name: id.slice(1) }) },
  read: {
    query: {
      subject: ({ name }) => String(name),
      buildScript: (names) => script`look ${names}`,
      parse: (stdout: Buffer, names: readonly string[]): ReadResult<string>[] => {
        const found = new Map(Object.entries(JSON.parse(stdout.toString("utf8")) as Record<string, string>));
        return names.map((name) => {
          const facts = found.get(name);
          return facts === undefined ? { state: "absent" } : { state: "present", facts };
        });
      },
    },
    absent: null,
    values: ({ facts }) => ({ content: facts }),
  },
  apply: ({ desired: { name, content }, facts }) =>
    facts === content
      ? []
      : [
          {
            do: "script",
            script: script`put ${String(name)} ${String(content)}`,
            purpose: "put",
            dedicatedChannel: false,
          },
        ],
  delete: ({ prior: { name } }) => [
    { do: "script", script: script`drop ${String(name)}`, purpose: "drop", dedicatedChannel: false },
  ],
});

/** A test kind that runs when it is created and whenever a trigger changes. */
const runnerKind = defineStep({
  name: "runner",
  description: "For tests.",
  settings: {
    name: string({ ...text, required: true }),
    triggers: stepTriggers,
  },
  occupies: { id: { from: ["name"], format: ({ settings }) => String(settings.name) } },
  read: { query: emptyQuery, values: () => ({}) },
  apply: ({ desired: { name, triggers }, prior }) =>
    prior !== undefined && isDeepStrictEqual(triggers, prior.triggers)
      ? []
      : [{ do: "script", script: script`run ${String(name)}`, purpose: "run", dedicatedChannel: false }],
});

/**
 * The kinds available on in-memory hosts, keyed by resource type: `thing`, `runner`, the built-in `service` step and
 * handler, the record of a `maintenance` block, and `facts`.
 */
export const memoryKinds: ReadonlyMap<string, Kind> = new Map(
  [thingKind, runnerKind, serviceKind, serviceActionKind, maintenanceActionKind, factsKind].map((kind) => [
    kind.type,
    kind,
  ]),
);

/** Simulates the output of `systemctl show` for the units in a script. Every unit can be reloaded. */
const simulateSystemctlShow = (command: string, isStopped = false): string => {
  const state = isStopped ? "ActiveState=inactive\nSubState=dead" : "ActiveState=active\nSubState=running";
  const units = [...new Set(command.match(/\bunit\d+\b/g))];
  return [
    "systemd\nlinks",
    ...units.map(
      (unit) => `Id=${unit}.service\nLoadState=loaded\n${state}\nUnitFileState=enabled\nCanReload=yes`,
    ),
  ].join("\n\n");
};

export interface MemoryHost {
  /** The contents of the host's `thing` objects, keyed by name. */
  readonly things: Map<string, string>;
  isDown: boolean;
  /** Whether the units are reported as stopped instead of running. */
  hasStoppedUnits?: boolean;
  /** The prefix of the commands that should fail, such as `put t0` or `service unit0`. */
  fails?: string;
  /** The password that logins must provide. If it is undefined, every login succeeds. */
  password?: string;
  /** The content of `/etc/machine-id`, which has 32 hexadecimal digits. */
  machineId?: string;
}

export interface MemoryHosts {
  /** The hosts, keyed by address. */
  readonly hosts: ReadonlyMap<string, MemoryHost>;
  /** The changes made so far, in order, such as `h0 put t0 x`, `h0 run last` or `h0 service unit0`. */
  readonly done: string[];
  /** The reads made so far, in order, such as `h0 look t0 t1`. */
  readonly reads: string[];
  /** Opens a session to a host. */
  session(login: SshLoginSettings): Session;
  /** Creates a new provider for one run. */
  provider(): Provider;
}

export function memoryHosts(addresses: readonly string[]): MemoryHosts {
  const hosts = new Map(
    addresses.map((address): [string, MemoryHost] => [address, { things: new Map(), isDown: false }]),
  );
  const done: string[] = [];
  const reads: string[] = [];
  const execute = (address: string, command: string): string => {
    const { things, machineId, hasStoppedUnits } = hosts.get(address)!;
    const [verb, name, content] = command.split(" ");
    switch (verb) {
      case "look":
        reads.push(`${address} ${command}`);
        return JSON.stringify(Object.fromEntries(things));
      case "put":
        things.set(name!, content!);
        done.push(`${address} ${command}`);
        return "";
      case "drop":
        things.delete(name!);
        done.push(`${address} ${command}`);
        return "";
      // The check of privilege escalation.
      case ":":
        return "";
      case "run":
        done.push(`${address} ${command}`);
        return "";
      default:
        // Actions have no object on a host (rule C10), but planning a reload reads the status of the service.
        if (command.includes("systemctl show")) return simulateSystemctlShow(command, hasStoppedUnits);
        if (command === factsScript.text) return `uname ${address} 6.1 x86_64\nreboot no\n`;
        if (command === printFreeze.text) return "";
        if (!command.includes("/etc/machine-id")) throw new Error(`Unexpected command: ${command}`);
        return machineId === undefined ? "" : `machine ${machineId},,\n`;
    }
  };
  const session = (login: SshLoginSettings): Session => {
    const { address } = login;
    const respond = async (reported: () => string, doing = ""): Promise<CommandResult> => {
      const { isDown, fails, password = login.password } = hosts.get(address)!;
      if (isDown) throw new HostError("unreachable", address, "no answer");
      if (login.password !== password)
        throw new HostError("login_refused", address, "wrong password", login.refusalAdvice);
      if (fails !== undefined && doing.startsWith(fails))
        return { status: 1, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
      return { status: 0, stdout: Buffer.from(reported()), stderr: Buffer.alloc(0) };
    };
    return {
      login: resolveLogin(login),
      counters: { flushes: 0, requests: 0, channels: 0 },
      query: (command) => respond(() => execute(address, command.text)),
      mutate: (command) => respond(() => execute(address, command.text), command.text),
      // Only service actions use a separate channel here. Their units have names like `unit0`, and monitoring a unit is
      // a no-op.
      run: (command) => {
        if (!command.script.includes("daemon-reload")) return respond(() => "", "watch");
        const doing = `service ${/\bunit\d+\b/.exec(command.script)![0]}`;
        return respond(() => {
          done.push(`${address} ${doing}`);
          return "";
        }, doing);
      },
      access: noAccess,
      findOrphanedCommand: async () => undefined,
      put: async () => undefined,
      putNew: async (files) => ({ placed: files.length }),
      reset: async () => undefined,
    };
  };
  return {
    hosts,
    done,
    reads,
    session,
    provider: () => {
      const sessions = new Map<string, Session>();
      const pool = (login: SshLoginSettings): Session => {
        const key = JSON.stringify(login);
        return sessions.getOrInsertComputed(key, () => session(login));
      };
      return createProvider({
        kinds: memoryKinds,
        sessions: { session: pool, close: async () => undefined },
      });
    },
  };
}
