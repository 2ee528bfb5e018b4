/**
 * @module Generates the variable and the output through which a module exposes handlers to its caller.
 *
 * Steps before the module pass their revisions in through the variable. Later steps cannot, because they depend on the
 * module. The caller therefore repeats the handler with the settings from the output (see `notify-module-handlers.ts`).
 */
import { jumpHostSecrets, secretSettings } from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration, HandlerDeclaration } from "../declare/declaration.ts";
import { getEffectiveBlockType } from "../declare/dynamic-block.ts";
import { hostsLocalName, resourceName } from "../generated-names.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { buildCanEvaluate } from "../per-host/host-map.ts";
import { combineWithCallerCondition, hostNameVariable, notifyVariable } from "./module-interface-names.ts";

/** Returns the handlers that the circuits of a module expose. */
export const listExposedHandlers = (circuits: readonly CircuitDeclaration[]) =>
  circuits.flatMap((circuit) =>
    circuit.handlers
      .filter(({ isExposed, kind }) => isExposed && kind)
      .map((handler) => ({ circuit, handler })),
  );

/** Returns the key of an exposed handler in the generated variable and output. */
export const formatExposedHandlerKey = resourceName;

/**
 * Builds the `applied` flag that the caller's earlier steps have on the host of a handler, and a list of the entries that
 * they add to its `triggers`. The list is empty if the caller does not notify the handler.
 */
export function buildCallerChanges(
  circuit: CircuitDeclaration,
  handler: HandlerDeclaration,
  build: SyntaxNodeBuilder,
): Readonly<Record<"entries" | "applied", Expression>> {
  const key = formatExposedHandlerKey(circuit.name, handler.name);
  const changes = build.index(build.path("var", notifyVariable, key), build.path("each", "key"));
  const revisions = build.attributeOf(changes, "revisions");
  return {
    // With `try`, an unknown revision would make the length of the list unknown, and thus all other triggers.
    entries: build.forTuple({
      valueName: "_",
      collection: build.tuple([build.number(1)]),
      value: revisions,
      condition: buildCanEvaluate([revisions], build),
    }),
    applied: build.call("try", build.attributeOf(changes, "applied"), build.keyword(false)),
  };
}

/** Builds the output that describes each exposed handler on each host. It is empty for handlers that are not notified. */
export const buildExposedHandlers = (
  circuits: readonly CircuitDeclaration[],
  build: SyntaxNodeBuilder,
): Expression =>
  build.object(
    Object.fromEntries(
      listExposedHandlers(circuits).map(({ circuit, handler }) => {
        const key = formatExposedHandlerKey(circuit.name, handler.name);
        const byHost = build.forObject({
          keyName: hostNameVariable,
          valueName: "host",
          collection: build.path("local", hostsLocalName(circuit.name)),
          key: build.path(hostNameVariable),
          value: describeHandler(circuit, handler, build),
          condition: build.call(
            "contains",
            build.call("keys", build.path("var", notifyVariable)),
            build.string(key),
          ),
        });
        return [key, byHost];
      }),
    ),
  );

function describeHandler(
  circuit: CircuitDeclaration,
  handler: HandlerDeclaration,
  build: SyntaxNodeBuilder,
): Expression {
  const name = build.path(hostNameVariable);
  const resource = build.path(handler.kind!.type, resourceName(circuit.name, handler.name));
  // With -target, OpenTofu evaluates the output even for hosts on which the handler has no instance.
  const orNull = (value: Expression) => build.call("try", value, build.nullValue());
  const written = handler.settings!.body.items.flatMap((item) =>
    item.kind === "attribute" ? [item.name] : [],
  );
  const { attributes, blocks } = handler.kind!.schema;
  const checks = handler.checks.map(getEffectiveBlockType);
  const settings = [...new Set([...written, "suppressed", "verify", ...checks, "ssh"])].filter(
    (one) => one in attributes || one in blocks,
  );
  // Each setting has its own `try`, whose result is unknown if any part of its argument is.
  const instance = build.object(
    Object.fromEntries(
      settings.map((one) => {
        const value = build.attributeOf(build.index(resource, name), one);
        return [one, orNull(one === "ssh" ? withoutSecrets(value, build) : value)];
      }),
    ),
  );
  return build.object({ instance, when: orNull(combineWithCallerCondition(undefined, name, build)) });
}

/** Replaces the secrets of a stored login. They are null, but would still make the module's output sensitive. */
function withoutSecrets(login: Expression, build: SyntaxNodeBuilder): Expression {
  const unset = (names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, build.nullValue()]));
  const bastion = build.forTuple({
    valueName: "hop",
    collection: build.attributeOf(login, "bastion"),
    value: build.call("merge", build.path("hop"), build.object(unset(jumpHostSecrets))),
  });
  return build.call("merge", login, build.object({ ...unset(secretSettings), bastion }));
}
