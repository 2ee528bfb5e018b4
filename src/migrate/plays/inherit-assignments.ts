/** @module Passes the variables from `set_fact`, `register` and `include_vars` on to the later plays on the same hosts. */
import { type Expr, hcl, literal, literalValue } from "../expression/expr.ts";
import { and, firstValid } from "../expression/logic.ts";
import { dependsOnChange } from "../expression/placeholders.ts";
import type { Assignment, Binding, Frame, Layer, Scope } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import type { Unit } from "../output/unit.ts";
import { undefinedBinding, withFallback } from "../variables/binding.ts";
import { isLocalhost } from "./host-pattern.ts";

const inheritedLayers = new WeakSet<Layer>();

/** Adds the assignments of the earlier plays to the body of a new play. */
export function inheritAssignments(frame: Frame): void {
  for (const earlier of frame.run.playFrames) {
    const applies = testMembership(earlier, frame);
    if (literalValue(applies) === false) continue;
    for (const kind of ["facts", "included"] as const) {
      const own = earlier.body[kind].filter((layer) => !inheritedLayers.has(layer));
      frame.body[kind].unshift(...own.map((layer) => inheritLayer(earlier, layer, applies)));
    }
  }
}

/** Builds the condition that a host of a play was also part of an earlier play. */
function testMembership({ play: earlier, body }: Frame, { play, run }: Frame): Expr {
  if (earlier.pattern === play.pattern || (earlier.pattern === "all" && !isLocalhost(play.pattern)))
    return literal(true);
  const shared = play.hostNames.filter((name) => earlier.hostNames.includes(name));
  if (run.inventory && shared.length === 0) return literal(false);
  if (run.inventory && shared.length === play.hostNames.length && !/[{~[]/.test(earlier.pattern))
    return literal(true);
  return hcl("bool")`contains(keys(${body.unit.options.get("hosts")!}), host.name)`;
}

function inheritLayer(earlier: Frame, layer: Layer, applies: Expr): Layer {
  const { unit } = earlier.body;
  // The values in a file of variables are evaluated with the variables of the task that uses them.
  const enterEarlier = (scope: Scope): Scope => ({
    frame: earlier,
    isGuarded: scope.isGuarded,
    guarded: () => enterEarlier(scope.guarded()),
    lookup: (name) => copyBinding(name, scope.lookup(name), scope.frame.body.unit, unit),
  });
  const inherit =
    (name: string, assign: Assignment): Assignment =>
    (scope, next) => {
      const original = assign(enterEarlier(scope), () => undefinedBinding);
      const copy = copyBinding(name, original, unit, scope.frame.body.unit, literalValue(applies) !== true);
      const defined = and(applies, copy.defined);
      return literalValue(defined) === true ? copy : withFallback({ ...copy, defined }, next());
    };
  const inherited = new Map([...layer].map(([name, entry]) => [name, inherit(name, entry as Assignment)]));
  inheritedLayers.add(inherited);
  return inherited;
}

/**
 * Copies a value to another circuit, with the local values that it needs.
 *
 * @param hasOtherHosts whether that circuit has further hosts, on which the local values must not fail
 */
function copyBinding(name: string, binding: Binding, from: Unit, to: Unit, hasOtherHosts = false): Binding {
  const { value, defined, ran, mayFail, presumed } = binding;
  if ([value, defined].some((one) => from.dependsOnSteps(one) || dependsOnChange(one)))
    abandon(`It uses ${name}, which depends on the result of a task in another play. Repeat that step here.`);
  for (const order of from.keyOrders) to.keyOrders.add(order);
  for (const order of from.sortedKeys) to.sortedKeys.add(order);
  const copies = new Map<string, string>();
  const copyLocal = (text: string, local: string): string => {
    const found = from.locals.get(local)?.value;
    if (found && !copies.has(local)) {
      const isPartial = hasOtherHosts && from.mentions(found, /\bhost\.(vars|facts)/);
      copies.set(
        local,
        to.defineLocal(local, isPartial ? firstValid(copy(found), null) : copy(found)).source,
      );
    }
    return copies.get(local) ?? text;
  };
  const copy = (expr: Expr): Expr => {
    if (literalValue(expr) !== undefined) return expr;
    const { shape: _, ...description } = expr;
    const source = expr.source.replace(/(?<![\w./])local\.(\w+)/g, copyLocal);
    return source === expr.source ? expr : { ...description, source };
  };
  return { value: copy(value), defined: copy(defined), ran: ran && copy(ran), mayFail, presumed };
}
