/**
 * @module Options of a run by another engine.
 */

import type { VariableInput } from "../../evaluate/variables/variable-input.ts";
import type { EventSink } from "../../event.ts";
import type { Plan } from "../../plan.ts";
import type { SelectionNames } from "../../select/names.ts";
import type { SessionOptions } from "../program/session.ts";
import type { RunSettings } from "./plan-run.ts";

export interface ExternalRunOptions extends SessionOptions, RunSettings, SelectionNames {
  /** Values of variables, for what is evaluated here: how circuits go through their hosts. Lowest precedence first. */
  readonly inputs: readonly VariableInput[];
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  /** Addresses of instances to be replaced whatever they are like. */
  readonly replace?: readonly string[];
  readonly events: EventSink;
}
