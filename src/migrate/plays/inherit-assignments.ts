/** @module Passes the variables from `set_fact`, `register` and `include_vars` on to the later plays on the same hosts. */
import { type Expr, hcl, literal, literalValue } from "../expression/expr.ts";
import { and, firstValid } from "../expression/logic.ts";
import type { Assignment, Binding, Frame, Layer, Scope } from "../frame.ts";
import type { Unit } from "../output/unit.ts";
import { isLocalhost } from "../steps/step-keywords.ts";
import { undefinedBinding, withFallback } from "../variables/binding.ts";
import { exportBinding, inheritedLayers, rewrite } from "../variables/shared-values.ts";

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
    enter: (frame) => scope.enter(frame),
    lookup: (name) => copyBinding(name, scope.lookup(name), scope.frame.body.unit, unit),
  });
  const inherit =
    (name: string, assign: Assignment): Assignment =>
    (scope, next) => {
      const original = assign(enterEarlier(scope), () => undefinedBinding);
      const copy = copyBinding(name, original, unit, scope.frame.body.unit, literalValue(applies) !== true);
      const defined = and(applies, copy.defined);
      if (literalValue(defined) === true) return copy;
      // A fallback would hide the attributes of a registered result.
      return copy.ran
        ? { ...copy, defined, ran: and(applies, copy.ran) }
        : withFallback({ ...copy, defined }, next());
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
  const copies = new Map<string, string>();
  const copyLocal = (local: string, value: Expr): string =>
    copies.getOrInsertComputed(local, () => {
      const isPartial =
        hasOtherHosts && (from.mentions(value, /\bhost\.(vars|facts)/) || from.dependsOnSteps(value));
      const copy = rewrite(value, from, "host", copyLocal);
      return to.defineLocal(local, isPartial ? firstValid(copy, null) : copy).source;
    });
  const { value, defined, ran, mayFail, presumed } = exportBinding(name, binding, from, to);
  const copy = (expr: Expr) => rewrite(expr, from, "host", copyLocal);
  return { value: copy(value), defined: copy(defined), ran: ran && copy(ran), mayFail, presumed };
}
