/**
 * @module Converts an external engine's machine-readable output, which has one JSON object per line, to events.
 * Source: https://opentofu.org/docs/internals/machine-readable-ui/
 */
import { isBarrier } from "../../../compiler/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { parseJson } from "../../../values/json/json-text.ts";
import type { Json, JsonObject } from "../../../values/json/json-tree.ts";
import { keyAt, objectAt, textAt } from "../../../values/json/json-tree.ts";
import { type Event, type EventSink, now } from "../../event.ts";
import type { InstanceIdentityResolver } from "../plan/instance-identities.ts";
import type { JsonDiagnosticParser } from "../program/diagnostics.ts";
import { stateDumpMessage } from "./recover-unsaved-state.ts";

/** A parser for an engine's JSON output, together with the results that it has collected. */
export interface JsonOutputParser {
  /**
   * Processes the next line of output. A line that is not JSON is kept, because it may describe a failure that occurred
   * before the engine switched to JSON output.
   */
  add(line: string): void;
  readonly diagnostics: readonly Diagnostic[];
  /** The outputs that the engine reports at the end of an apply, in the form `{ name: { sensitive, type, value } }`. */
  readonly outputs: JsonObject;
  /** The state that the engine dumped because it could not save it, in the format of a state file. */
  readonly dumpedState: Json | undefined;
  /** The lines that were not valid JSON messages. */
  readonly unparsedLines: readonly string[];
}

export interface JsonOutputParserOptions {
  readonly subjects: InstanceIdentityResolver;
  readonly read: JsonDiagnosticParser;
  readonly events: EventSink;
}

type ModifyingAction = "create" | "update" | "delete";

export function createJsonOutputParser({
  subjects,
  read,
  events,
}: JsonOutputParserOptions): JsonOutputParser {
  const diagnostics: Diagnostic[] = [];
  const unparsedLines: string[] = [];
  const startTimes = new Map<string, number>();
  let outputs: JsonObject = {};
  let dumpedState: Json | undefined;

  const hook = (type: string, json: Json): Event | undefined => {
    const at = now();
    const resource = objectAt(json, "resource");
    if (isBarrier(textAt(resource, "resource_type"), textAt(resource, "resource_name"))) return undefined;
    const address = textAt(resource, "addr") ?? "";
    const subject = subjects({
      address,
      type: textAt(resource, "resource_type") ?? "",
      name: textAt(resource, "resource_name") ?? "",
      key: keyAt(resource, "resource_key"),
    });
    const action = toModifyingAction(textAt(json, "action"));
    // IDs are omitted because they contain setting values, and these messages do not indicate which values are
    // sensitive.
    if (type === "refresh_start" || type === "refresh_complete") return { kind: type, subject, at };
    if (action === undefined) return undefined;
    if (type === "apply_start") {
      startTimes.set(`${action} ${address}`, at);
      return { kind: type, subject, action, at };
    }
    const elapsed = at - (startTimes.get(`${action} ${address}`) ?? at);
    if (type === "apply_complete") return { kind: type, subject, action, at, elapsed };
    return type === "apply_errored" ? { kind: type, subject, action, at, elapsed } : undefined;
  };

  /**
   * The host-wide diagnostics, such as connection errors, that were already reported. OpenTofu repeats them for every
   * resource on the host, so duplicates are dropped.
   */
  const reportedHostDiagnostics = new Set<string>();
  const isRepeatedHostDiagnostic = ({ address, severity, summary, detail, host }: Diagnostic): boolean => {
    if (address !== undefined || host === undefined) return false;
    const key = JSON.stringify([severity, summary, detail, host]);
    const reported = reportedHostDiagnostics.has(key);
    reportedHostDiagnostics.add(key);
    return reported;
  };

  return {
    diagnostics,
    unparsedLines,
    get outputs() {
      return outputs;
    },
    get dumpedState() {
      return dumpedState;
    },
    add(line) {
      const json = tryParse(line);
      const type = textAt(json, "type");
      if (textAt(json, "@message") === stateDumpMessage) {
        dumpedState = objectAt(json, "state");
        return;
      }
      if (json === undefined || type === undefined) {
        unparsedLines.push(line);
        return;
      }
      if (type === "diagnostic") {
        const diagnostic = read(objectAt(json, "diagnostic"));
        if (isRedundantDiagnostic(diagnostic) || isRepeatedHostDiagnostic(diagnostic)) return;
        diagnostics.push(diagnostic);
        events({ kind: "diagnostic", diagnostic, at: now() });
      } else if (type === "outputs") {
        outputs = objectAt(json, "outputs");
      } else {
        const event = hook(type, objectAt(json, "hook"));
        if (event !== undefined) events(event);
      }
    },
  };
}

/** Returns the action if it modifies an object, or undefined for `read` and other actions. */
function toModifyingAction(action: string | undefined): ModifyingAction | undefined {
  return action === "create" || action === "update" || action === "delete" ? action : undefined;
}

/**
 * Checks whether an engine diagnostic can be hidden because the user already knows about it. Examples are the warnings
 * about development overrides and `-target`, and the error after Ctrl-C.
 */
const isRedundantDiagnostic = ({ severity, summary }: Diagnostic): boolean =>
  severity === "warning" ? redundantWarnings.has(summary) : summary === "execution halted";

const redundantWarnings: ReadonlySet<string> = new Set([
  "Provider development overrides are in effect",
  "Resource targeting is in effect",
  "Applied changes may be incomplete",
  // Conn3x's plan output already lists each instance that is removed from the state, so these warnings are redundant.
  "Resource will be removed from the state",
  "Some objects will no longer be managed by Terraform",
]);

function tryParse(line: string): Json | undefined {
  try {
    return parseJson(line);
  } catch {
    return undefined;
  }
}
