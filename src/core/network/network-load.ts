/** @module Decides whether an action loads the network or firewall configuration under the rollback timer (rule C27). */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { defaultRollbackTimeout, type NetworkService } from "../../resources/framework/network-services.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { writeOnlySettings } from "../../values/schema/attribute-flags.ts";
import { isNull } from "../../values/value.ts";
import { canLoseHost, getCurrentAddress } from "../guards/pending-change.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import type { ApplyRequest } from "../provider.ts";

export interface NetworkLoad {
  readonly services: readonly NetworkService[];
  /** The time without a new login after which the host rolls back. */
  readonly seconds: number;
  /** The address to which the action moves the host. */
  readonly newAddress: string | undefined;
  /** Whether the action may also leave the host at its old address. Defaults to false. */
  readonly mayStay?: boolean;
}

/** Returns the settings of an action's rollback, or undefined if it has opted out or cannot cut the connection. */
export function getRollbackSettings(
  session: ReadOnlySession,
  { rollback_timeout: timeout, new_address: address }: PlainObject,
): Omit<NetworkLoad, "services"> | undefined {
  if (timeout === 0 || !canLoseHost(session)) return undefined;
  return {
    seconds: typeof timeout === "number" ? timeout : defaultRollbackTimeout,
    newAddress: findNewAddress(session, address),
  };
}

/** Returns the value of `new_address`, unless it is unset or the session already uses it. */
export const findNewAddress = (session: ReadOnlySession, address: unknown): string | undefined =>
  typeof address === "string" && address !== getCurrentAddress(session) ? address : undefined;

/**
 * Returns how an action is protected, or undefined if it loads nothing or has no rollback.
 *
 * @param changed the services whose files the action's steps have changed
 */
export function findNetworkLoad(
  session: ReadOnlySession,
  settings: PlainObject,
  operations: readonly Operation[],
  changed: readonly NetworkService[] = [],
): NetworkLoad | undefined {
  const scripts = operations.filter((one) => one.do === "script" || one.do === "command");
  const listLoaded = (one: Operation) => (one.do === "script" ? (one.loads ?? []) : []);
  const services = [...new Set(scripts.flatMap((one) => [...changed, ...listLoaded(one)]))];
  if (services.length === 0) return undefined;
  const rollback = getRollbackSettings(session, settings);
  return rollback && { services, ...rollback };
}

/** Returns the error for a handler that the host cannot repeat. */
export const unrepeatableError = (reason: string): Diagnostic =>
  errorDiagnostic(
    "handler-not-repeatable",
    "Handler cannot be rolled back",
    `A handler that a network or firewall file notifies must be one that the host can repeat by itself, but ${reason}. Change that, or set rollback_timeout = 0 in the handler's action to run it without a rollback.`,
  );

/** Returns an error if the action of a handler has secrets, which a rollback would have to store on the host. */
export function checkRepeatable(
  kind: Kind,
  { config, sensitivePaths = [] }: Pick<ApplyRequest, "config" | "sensitivePaths">,
): Diagnostic | undefined {
  const isInBlock = ([step]: Path): boolean =>
    step !== undefined && "attribute" in step && step.attribute in kind.schema.blocks;
  const own = sensitivePaths.filter((path) => !isInBlock(path));
  const hasSecrets =
    hasUndeclaredSecrets(kind.schema, { sensitivePaths: own }) ||
    writeOnlySettings(kind.schema).some(({ name }) => !isNull(getFields(config)?.get(name) ?? config));
  return hasSecrets ? unrepeatableError("this handler has secrets or standard input") : undefined;
}
