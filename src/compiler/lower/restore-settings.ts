/**
 * @module Builds the settings that link a handler that restores files to its notifying steps. The link is a name
 * instead of a reference, because the handler already depends on the steps.
 */
import { isDeepStrictEqual } from "node:util";
import { printExpression } from "../../lang/hcl/print/print.ts";
import { type Attribute, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import {
  isNetworkPath,
  networkOnlySuffix,
  remoteHandlerName,
} from "../../resources/framework/network-services.ts";
import { resolveModuleArgument } from "../calls/module-call-scope.ts";
import { callVariable } from "../calls/module-interface-names.ts";
import type {
  CircuitDeclaration,
  HandlerDeclaration,
  HandlerNotification,
  ModuleCallDeclaration,
  SshDeclaration,
  StepDeclaration,
  StepOrModuleCall,
} from "../declare/declaration.ts";
import type { ResourceOrigin } from "../model.ts";
import { buildCallPath, buildModulePath } from "./removal-settings.ts";
import type { StepCompileContext } from "./step-compile-context.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";

type RestoreUser = ResourceOrigin["restoreUser"];

/** Returns the source text of the SSH settings that select the effective user. Later declarations take precedence. */
const describeUser = (...declarations: readonly (SshDeclaration | undefined)[]): NonNullable<RestoreUser> =>
  Object.fromEntries(
    declarations.flatMap((ssh) =>
      ["user", "become", "become_user"].flatMap((name) => {
        const isInObject = ssh?.form === "object" && (ssh.attributes?.has(name) ?? true);
        const value = isInObject ? ssh.object : ssh?.settings.get(name);
        return value === undefined ? [] : [[name, printExpression(value)]];
      }),
    ),
  );

/** Checks whether a step may change a file of the network or the firewall, as far as the start of its path shows. */
function mayChangeNetwork(step: StepOrModuleCall): boolean {
  if ("call" in step) return true;
  const path = findAttribute(step.settings?.body, "path")?.expression;
  if (path?.kind !== "template") return path !== undefined;
  const [first] = path.parts;
  return first?.kind !== "literal" || isNetworkPath(first.value, path.parts.length > 1);
}

/** Returns the user of a handler that restores files. A procedure ignores the setting in the modules that it calls. */
export const findRestoreUser = (handler: HandlerDeclaration, circuit: CircuitDeclaration): RestoreUser =>
  (handler.restoreOnFailure || handler.restoresByDefault) && !handler.runOn && !circuit.isInProcedure
    ? describeUser(circuit.ssh, handler.ssh)
    : undefined;

const getNameSuffix = (isNetworkOnly: boolean): string => (isNetworkOnly ? networkOnlySuffix : "");

/** Builds a name such as `web/reload` or `web/nginx/reload`. A module that is called outside a circuit has no path. */
function buildRestoreName(
  handler: string,
  circuit: CircuitDeclaration,
  build: SyntaxNodeBuilder,
): Expression {
  const own = `${circuit.name}/`;
  return circuit.isCalled
    ? build.template(build.call("coalesce", buildCallPath(build), build.string(own)), handler)
    : build.string(own + handler);
}

/** Builds the `restore_on_failure` and `restore_name` settings of a handler that restores files. */
export function buildRestoreSettings(
  handler: HandlerDeclaration,
  circuit: CircuitDeclaration,
): readonly Attribute[] {
  if (findRestoreUser(handler, circuit) === undefined) return [];
  const build = buildAt(handler.nameRange);
  return [
    ...(handler.restoreOnFailure ? [build.attribute("restore_on_failure", build.keyword(true))] : []),
    build.attribute(
      "restore_name",
      buildRestoreName(handler.name + getNameSuffix(handler.restoresByDefault === "network"), circuit, build),
    ),
  ];
}

/** Returns the notifications of handlers that restore files, each with the handler's user and its module, if any. */
const listRestoringHandlers = (step: StepOrModuleCall, circuit: CircuitDeclaration) =>
  step.notify.flatMap((notification) => {
    const { exposed, handler: name } = notification;
    const call = circuit.calls.find((one) => one.name === exposed?.module);
    const own = circuit.handlers.find((one) => one.name === name);
    const called = call?.call.configuration?.resources.find(
      ({ origin }) => origin?.isExposed && origin.circuit === call.circuit && origin.member === exposed!.name,
    );
    const user = call ? called?.origin?.restoreUser : own && findRestoreUser(own, circuit);
    const isExplicit = called ? findAttribute(called.body, "restore_on_failure") : own?.restoreOnFailure;
    const isNetworkOnly = !isExplicit && (called?.type ?? own?.kind?.type) === "conn3x_command_action";
    if (isNetworkOnly && !mayChangeNetwork(step)) return [];
    return user
      ? [
          {
            notification,
            call,
            isExplicit,
            suffix: getNameSuffix(isNetworkOnly),
            user: { ...describeUser(circuit.ssh), ...user },
          },
        ]
      : [];
  });

/** Builds the `restored_by` setting of a step that may notify a handler that restores files. */
export function buildRestoredBy(step: StepDeclaration, context: StepCompileContext): Attribute | undefined {
  const names = step.kind?.role === "step" ? buildRestoringNames(step, context) : undefined;
  return names && buildAt(step.nameRange).attribute("restored_by", names);
}

/**
 * Builds the names of the restoring handlers that a step or module call notifies, directly or through the calls that lead
 * to it. It omits a handler that runs on another host or as another user, because that handler could not read the saved
 * files. The value is null if a module's caller notifies no such handler.
 */
export function buildRestoringNames(
  step: StepOrModuleCall,
  context: StepCompileContext,
): Expression | undefined {
  const { circuit } = context;
  const build = buildAt(step.nameRange);
  const ownUser = "runOn" in step && step.runOn ? undefined : describeUser(circuit.ssh, step.ssh);
  const inherited =
    circuit.isCalled && !circuit.isInProcedure && isDeepStrictEqual(ownUser, {})
      ? build.path("var", callVariable, "restored_by")
      : undefined;
  const handlers = listRestoringHandlers(step, circuit);
  const names = handlers
    .filter(({ user }) => isDeepStrictEqual(user, ownUser))
    .map(({ notification, call, suffix }) =>
      call && notification.isForwarded
        ? buildExposedNames(notification, call, suffix, context)
        : buildRestoreName(notification.handler + suffix, circuit, build),
    );
  const isRemote = ({ name, runOn, restoresByDefault }: HandlerDeclaration) =>
    runOn && restoresByDefault && step.notify.some(({ handler }) => handler === name);
  if (ownUser && circuit.handlers.some(isRemote) && mayChangeNetwork(step))
    names.push(build.string(remoteHandlerName));
  // An empty list makes the plan report that an explicit request cannot be met.
  if (names.length === 0 && !handlers.some(({ isExplicit }) => isExplicit)) return inherited;
  if (inherited)
    return build.call("flatten", build.tuple([...names, build.call("coalesce", inherited, build.tuple([]))]));
  return names.some(({ kind }) => kind === "for")
    ? build.call("flatten", build.tuple(names))
    : build.tuple(names);
}

/** Builds the `restore_name` of a module's own handler, or a list of them if the module sets `for_each`. */
function buildExposedNames(
  { exposed, range }: HandlerNotification,
  call: ModuleCallDeclaration,
  suffix: string,
  context: StepCompileContext,
): Expression {
  const build = buildAt(range);
  const value = build.template(
    ...buildModulePath(call, context.circuit, build.path("key")),
    exposed!.name + suffix,
  );
  if (call.forEach === undefined) return value;
  // Errors in `for_each` are reported when the call itself is compiled.
  const collection = resolveModuleArgument(call.forEach, "for_each", call, {
    ...context,
    report: () => undefined,
  });
  return build.forTuple({ keyName: "key", valueName: "value", collection, value });
}
