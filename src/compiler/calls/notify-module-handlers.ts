/**
 * @module Implements `notify = [module.NAME.handler.NAME]`.
 *
 * A step before the module triggers the module's own handler. A step after the module depends on that handler, so it
 * triggers a copy that runs with the circuit's handlers and takes its settings from the module's output.
 */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { getGeneratedSetting } from "../../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import {
  type CircuitDeclaration,
  type HandlerDeclaration,
  type HandlerNotification,
  type KindRegistry,
  listStepsAndCalls,
  type ModuleCallDeclaration,
  type StepOrModuleCall,
} from "../declare/declaration.ts";
import { getEffectiveBlockType } from "../declare/dynamic-block.ts";
import { checkBlockTypes } from "../declare/handler-checks.ts";
import { readModuleHandlerReference } from "../declare/step.ts";
import { hostsLocalName } from "../generated-names.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { Resource } from "../model.ts";
import { formatExposedHandlerKey } from "./exposed-handlers.ts";
import { handlersOutput, hostNameVariable } from "./module-interface-names.ts";
import { buildCircuitChanges } from "./notify-triggers.ts";

/** The public arguments that the compiler generates for every handler, and therefore does not copy. */
const generatedArguments = ["when", "triggers", "ssh", "restore_on_failure"];

const isBefore = (step: StepOrModuleCall, call: ModuleCallDeclaration): boolean =>
  step.block.start < call.block.start;

/**
 * Returns a circuit with a copy of each module handler that a later step notifies. Invalid references are reported and
 * removed.
 */
export function withModuleHandlers(
  circuit: CircuitDeclaration,
  kinds: KindRegistry,
  report: DiagnosticCallback,
): CircuitDeclaration {
  const copies = new Map<string, HandlerDeclaration>();
  const invalid = new Set<HandlerNotification>();
  for (const step of listStepsAndCalls(circuit)) {
    for (const notification of step.notify) {
      if (notification.exposed === undefined) continue;
      const found = findExposedHandler(step, notification, circuit, report);
      if (found === undefined) invalid.add(notification);
      else if (!isBefore(step, found.call) && !copies.has(notification.handler))
        copies.set(notification.handler, declareCopy(notification, found.call, found.resource, kinds));
    }
  }
  const resolve = <S extends StepOrModuleCall>(step: S): S => ({
    ...step,
    notify: step.notify
      .filter((notification) => !invalid.has(notification))
      .map((notification) => {
        const call = circuit.calls.find(({ name }) => name === notification.exposed?.module);
        return call !== undefined && isBefore(step, call)
          ? { ...notification, isForwarded: true }
          : notification;
      }),
    dependsOn: step.dependsOn.map((item) => {
      const name = readModuleHandlerReference(item)?.handler;
      return name !== undefined && copies.has(name) ? buildAt(item).path("handler", name) : item;
    }),
  });
  if (!listStepsAndCalls(circuit).some(({ notify }) => notify.some(({ exposed }) => exposed))) return circuit;
  return {
    ...circuit,
    steps: circuit.steps.map(resolve),
    calls: circuit.calls.map(resolve),
    handlers: [...copies.values(), ...circuit.handlers],
  };
}

function findExposedHandler(
  step: StepOrModuleCall,
  { exposed, range }: HandlerNotification,
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): { readonly call: ModuleCallDeclaration; readonly resource: Resource } | undefined {
  const { module, name } = exposed!;
  const fail = (code: string, summary: string, detail: string): undefined => {
    report(errorDiagnostic(code, summary, detail, { range }));
    return undefined;
  };
  const call = circuit.calls.find((one) => one.name === module);
  if (call === undefined) {
    const choices = suggestOrListChoices(
      module,
      circuit.calls.map((one) => one.name),
    );
    return fail(
      "invalid-notify",
      `Unknown module ${quoted(module)}`,
      `Circuit "${circuit.name}" has no module with this name. ${choices}`,
    );
  }
  if (call.call.configuration === undefined) {
    const detail = `The handlers of module "${module}" are not known, because it is not a local or ready-made module. Declare the handler in this circuit instead.`;
    return fail("invalid-notify", "Unsupported handler of a remote module", detail);
  }
  const handlers = call.call.configuration.resources.filter(
    ({ origin }) => origin?.role === "handler" && origin.circuit === call.circuit,
  );
  const resource = handlers.find(({ origin }) => origin!.member === name);
  if (resource?.origin?.isExposed !== true) {
    const names = handlers.flatMap(({ origin }) => (origin!.isExposed ? [origin!.member] : []));
    const advice =
      resource === undefined
        ? suggestOrListChoices(name, names)
        : "Add expose = true to the handler in the module.";
    return fail(
      "unknown-handler",
      `Unknown handler ${quoted(name)}`,
      `Module "${module}" exposes no handler with this name. ${advice}`,
    );
  }
  if (isBefore(step, call) || (call.forEach === undefined && !call.runOnce)) return { call, resource };
  const detail = `Module "${module}" sets for_each or run_once, so only earlier steps can notify its handlers. Move "${step.name}" before the module.`;
  return fail("handler-notified-too-late", `Handler "${name}" is notified after it has run`, detail);
}

/** Declares a handler whose settings, checks and login refer to the instance of a module's handler on the same host. */
function declareCopy(
  { handler: name, range }: HandlerNotification,
  call: ModuleCallDeclaration,
  { type, body, origin }: Resource,
  kinds: KindRegistry,
): HandlerDeclaration {
  const build = buildAt(range);
  const kind = kinds.get(type)!;
  const key = formatExposedHandlerKey(origin!.circuit, origin!.member);
  const exposed = build.index(
    build.path("module", call.name, handlersOutput, key),
    build.path("host", "name"),
  );
  const instance = build.attributeOf(exposed, "instance");
  const isGenerated = (setting: string): boolean =>
    generatedArguments.includes(setting) ||
    getGeneratedSetting(kind.schema.attributes[setting]) !== undefined;
  const settings = body.items.flatMap((item) =>
    item.kind === "attribute" && !isGenerated(item.name)
      ? [build.attribute(item.name, build.attributeOf(instance, item.name))]
      : [],
  );
  const checks = checkBlockTypes
    .filter((type) =>
      body.items.some((item) => item.kind === "block" && getEffectiveBlockType(item) === type),
    )
    .map((type) => buildBlockCopies(type, kind.schema.blocks[type]!, instance, range));
  const isSuppressed =
    "suppressed" in kind.schema.attributes ? build.attributeOf(instance, "suppressed") : build.nullValue();
  const conditions = [
    build.call("coalesce", build.attributeOf(exposed, "when"), build.keyword(true)),
    build.not(build.call("coalesce", isSuppressed, build.keyword(false))),
  ];
  return {
    name,
    nameRange: range,
    block: build.block("handler", []),
    kind,
    settings: build.block(kind.name, settings),
    allowances: origin!.allowances,
    ssh: undefined,
    runOn: undefined,
    when: build.call("alltrue", build.tuple(conditions)),
    isExposed: false,
    restoreOnFailure: findAttribute(body, "restore_on_failure") && range,
    restoresByDefault:
      origin!.restoreUser !== undefined &&
      !findAttribute(body, "restore_on_failure") &&
      (kind.name === "service" ? "files" : "network"),
    checks,
    login: build.attributeOf(instance, "ssh"),
  };
}

/** Builds a `dynamic` block that repeats all blocks of one type in an object, including their nested blocks. */
function buildBlockCopies(type: string, schema: BlockSchema, owner: Expression, range: SourceRange): Block {
  const build = buildAt(range);
  const value = build.path(type, "value");
  const content = build.block("content", [
    ...Object.keys(schema.attributes).map((name) => build.attribute(name, build.attributeOf(value, name))),
    ...Object.entries(schema.blocks).map(([name, inner]) => buildBlockCopies(name, inner, value, range)),
  ]);
  const block = build.block("dynamic", [
    build.attribute("for_each", build.attributeOf(owner, type)),
    content,
  ]);
  const { file, start, end } = block;
  return { ...block, labels: [{ value: type, quoted: true, file, start, end }] };
}

/**
 * Builds the value of the `conn3x_notify` input variable, with one entry for each handler of the module that the
 * circuit notifies. Returns undefined if there is none.
 */
export function buildNotifyValue(
  call: ModuleCallDeclaration,
  circuit: CircuitDeclaration,
): Expression | undefined {
  const all = listStepsAndCalls(circuit).flatMap(({ notify }) => notify);
  const names = new Set(all.flatMap(({ exposed }) => (exposed?.module === call.name ? [exposed.name] : [])));
  if (names.size === 0) return undefined;
  const build = buildAt(call.nameRange);
  const entries = [...names].map((name) => {
    const notifies = ({ notify }: StepOrModuleCall): boolean =>
      notify.some(
        ({ exposed, isForwarded }) => isForwarded && exposed?.module === call.name && exposed.name === name,
      );
    const earlier = {
      ...circuit,
      steps: circuit.steps.filter(notifies),
      calls: circuit.calls.filter(notifies),
      handlers: [],
    };
    return [formatExposedHandlerKey(call.circuit!, name), buildChangesByHost(earlier, build)];
  });
  return build.object(Object.fromEntries(entries));
}

function buildChangesByHost(circuit: CircuitDeclaration, build: SyntaxNodeBuilder): Expression {
  const { revisions, applied } = buildCircuitChanges(build.path(hostNameVariable), [circuit], build);
  return build.forObject({
    keyName: hostNameVariable,
    valueName: "host",
    collection: build.path("local", hostsLocalName(circuit.name)),
    key: build.path(hostNameVariable),
    value: build.object({ revisions, applied }),
  });
}
