/** @module Builds plans and planned changes for tests. */
import type { Plan, PlannedChange } from "../../../engine/plan.ts";
import type { Decision } from "../../../revision/plan-decision.ts";
import { dynamicType } from "../../../values/type.ts";
import { nullValue, objectValue, stringValue, type Value } from "../../../values/value.ts";

type Attributes = Readonly<Record<string, Value | string>>;

export const nullObject = nullValue(dynamicType);

export const object = (attributes: Attributes): Value =>
  objectValue(
    Object.fromEntries(
      Object.entries(attributes).map(([name, value]) => [
        name,
        typeof value === "string" ? stringValue(value) : value,
      ]),
    ),
  );

export interface ChangeOptions {
  readonly host?: string;
  readonly member?: string;
  readonly kind?: string;
  readonly key?: string;
  readonly before?: Attributes;
  readonly after?: Attributes;
  readonly unread?: boolean;
  readonly movedFrom?: string;
  readonly decision: Partial<Decision> & Pick<Decision, "action">;
}

/** Builds a planned change in the circuit `web`. It defaults to the step `config` of kind `file` on the host `web1`. */
export function change({
  host = "web1",
  member = "config",
  kind = "file",
  key,
  ...options
}: ChangeOptions): PlannedChange {
  const handler = kind.endsWith("_action");
  const instance = key === undefined ? host : `${host}/${key}`;
  return {
    address: `conn3x_${kind}.web__${member}[${JSON.stringify(instance)}]`,
    type: `conn3x_${kind}`,
    name: `web__${member}`,
    key: instance,
    circuit: "web",
    member,
    role: handler ? "handler" : "step",
    host,
    ...(key === undefined ? {} : { ownKey: key }),
    ...(options.unread ? { unread: true } : {}),
    ...(options.movedFrom === undefined ? {} : { movedFrom: options.movedFrom }),
    decision: { reasons: [], edits: [], drift: [], requiresReplace: [], ...options.decision },
    before: options.before === undefined ? nullObject : object(options.before),
    after: options.after === undefined ? nullObject : object(options.after),
  };
}

export const plan = (changes: readonly PlannedChange[], more: Partial<Plan> = {}): Plan => ({
  mode: "normal",
  changes,
  outputs: [],
  diagnostics: [],
  stateChanged: false,
  ...more,
});
