/** @module Builds the gRPC request messages for resource plug-ins. SSH credentials are never included (rule X12). */
import { secretSettings } from "../../host/login/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { listClaimedNames, type PlanContext } from "../../resources/framework/plan-context.ts";
import { kinds } from "../../resources/index.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../values/plain-data.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { Unknown } from "../../values/value.ts";
import { type PluginJsonValue, wireActions } from "./grpc-service.ts";
import type { Found as WireFound } from "./resource.generated.ts";

const loginBlock = "ssh";

/**
 * Checks whether an SSH connection setting is secret. Commands count as secret because their arguments may contain a
 * password.
 */
const isLoginSecret = (name: string): boolean =>
  secretSettings.includes(name) || name === "proxy_command" || name === "exec_command";

/** Returns a copy of an `ssh` block, or of any part of it, without the secret settings. */
function withoutSecrets(login: Plain): Plain {
  if (Array.isArray(login)) return login.map(withoutSecrets);
  if (!isPlainObject(login)) return login;
  const settings = Object.entries(login).filter(([name]) => !isLoginSecret(name));
  return Object.fromEntries(settings.map(([name, value]) => [name, withoutSecrets(value)]));
}

/** Encodes a key as one segment of a JSON Pointer (RFC 6901). */
const pointerStep = (key: unknown): string => `/${String(key).replaceAll("~", "~0").replaceAll("/", "~1")}`;

function encodeValue(plain: Plain): PluginJsonValue {
  const unknown: string[] = [];
  const write = (part: Plain, pointer: string): string => {
    const inner = (item: Plain, key: string | number) => write(item, pointer + pointerStep(key));
    if (part instanceof Unknown) {
      unknown.push(pointer);
      return "null";
    }
    if (Array.isArray(part)) return `[${part.map(inner)}]`;
    if (isPlainObject(part))
      return `{${Object.entries(part).map(([key, item]) => `${JSON.stringify(key)}:${inner(item, key)}`)}}`;
    return typeof part === "bigint" ? String(part) : JSON.stringify(part);
  };
  return { json: write(plain, ""), unknown };
}

/** Encodes a resource's attributes for a plug-in request. It fills in default values and removes SSH credentials. */
export function encodeObject({ attributes }: BlockSchema, object: PlainObject): PluginJsonValue {
  const settings = Object.entries(object).map(([name, value]) => [
    name,
    name === loginBlock ? withoutSecrets(value) : (value ?? attributes[name]?.default ?? null),
  ]);
  return encodeValue(Object.fromEntries(settings));
}

/** Returns the result of a successful read, given the facts that a hook receives. */
export const toReadResult = (facts: string | null): ReadResult<string> =>
  facts === null ? { state: "absent" } : { state: "present", facts };

export function encodeReadResult(found: ReadResult<string>): Pick<WireFound, "state"> {
  if (found.state === "present") return { state: { case: "factsJson", value: found.facts } };
  if (found.state === "unreadable") return { state: { case: "unreadable", value: found.why } };
  return { state: { case: "absent", value: true } };
}

export const encodeChanges = ({ changes = [], dependencies = [] }: Partial<ChangeContext> = {}) => ({
  changes: changes.flatMap(encodeChange),
  dependencies: dependencies.map(({ address, action }) => ({ address, action: wireActions[action] })),
});

function encodeChange({ path, before, after, sensitive }: ChangeContext["changes"][number]) {
  const steps = path.flatMap(Object.values);
  const isLogin = getRootName(path) === loginBlock;
  if (isLogin && steps.some(isLoginSecret)) return [];
  const side = (value: Plain | undefined) =>
    value === undefined ? undefined : encodeValue(isLogin ? withoutSecrets(value) : value);
  return [{ path: steps.map(pointerStep).join(""), before: side(before), after: side(after), sensitive }];
}

/**
 * Encodes the context for a plug-in's PlanCheck call, such as the prior state and the SSH user. The context's
 * `removals` field is left out, because executable plug-ins do not implement `sideEffects`.
 */
export function encodePlanContext(
  schema: BlockSchema,
  { prior, hasOtherChanges: others = false, login, plannedClaims }: Partial<PlanContext> = {},
) {
  const names = [...kinds.values()]
    .filter(({ role }) => role === "step")
    .map(({ type, name }) => [type, [...listClaimedNames(plannedClaims, name)].sort()] as const);
  return {
    prior: prior && encodeObject(schema, prior),
    others,
    login: login && {
      user: login.user,
      port: login.port,
      key: login.key ?? "",
      byPassword: login.key === null,
      sudo: login.sudo !== undefined,
      sudoHasPassword: login.sudo?.hasPassword ?? false,
    },
    providedJson: JSON.stringify(Object.fromEntries(names.filter(([, list]) => list.length > 0))),
  };
}
