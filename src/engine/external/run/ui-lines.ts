/**
 * @module Converts an external engine's machine-readable output, which has one JSON object per line, to events.
 * Source: https://opentofu.org/docs/internals/machine-readable-ui/
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { parseJson } from "../../../values/json/json-text.ts";
import type { Json, JsonObject } from "../../../values/json/json-tree.ts";
import { keyAt, objectAt, textAt } from "../../../values/json/json-tree.ts";
import { type Event, type EventSink, now } from "../../event.ts";
import type { Subjects } from "../plan/subjects.ts";
import type { ReadDiagnostic } from "../program/diagnostics.ts";
import { stateDump } from "./rescued-state.ts";

/** A parser for an engine's JSON output, together with the results that it has collected. */
export interface UiLines {
  /**
   * Processes the next line of output. A line that is not JSON is kept, because it may describe a failure that occurred
   * before the engine switched to JSON output.
   */
  add(line: string): void;
  readonly diagnostics: readonly Diagnostic[];
  /** The outputs that the engine reports at the end of an apply, in the form `{ name: { sensitive, type, value } }`. */
  readonly outputs: JsonObject;
  /** The state that the engine dumped because it could not save it, in the format of a state file. */
  readonly dumped: Json | undefined;
  /** The lines that were not valid JSON messages. */
  readonly other: readonly string[];
}

export interface UiOptions {
  readonly subjects: Subjects;
  readonly read: ReadDiagnostic;
  readonly events: EventSink;
}

type Acting = "create" | "update" | "delete";

export function readUiLines({ subjects, read, events }: UiOptions): UiLines {
  const diagnostics: Diagnostic[] = [];
  const other: string[] = [];
  const begun = new Map<string, number>();
  let outputs: JsonObject = {};
  let dumped: Json | undefined;

  const hook = (type: string, json: Json): Event | undefined => {
    const at = now();
    const resource = objectAt(json, "resource");
    const address = textAt(resource, "addr") ?? "";
    const subject = subjects({
      address,
      type: textAt(resource, "resource_type") ?? "",
      name: textAt(resource, "resource_name") ?? "",
      key: keyAt(resource, "resource_key"),
    });
    const action = actingOf(textAt(json, "action"));
    // IDs are omitted because they contain setting values, and these messages do not indicate which values are
    // sensitive.
    if (type === "refresh_start" || type === "refresh_complete") return { kind: type, subject, at };
    if (action === undefined) return undefined;
    if (type === "apply_start") {
      begun.set(`${action} ${address}`, at);
      return { kind: type, subject, action, at };
    }
    const elapsed = at - (begun.get(`${action} ${address}`) ?? at);
    if (type === "apply_complete") return { kind: type, subject, action, at, elapsed };
    return type === "apply_errored" ? { kind: type, subject, action, at, elapsed } : undefined;
  };

  /** The host-level diagnostics that have been reported. The engine repeats them for every instance on the host. */
  const ofHosts = new Set<string>();
  const wasReportedOfHost = ({ address, severity, summary, detail, host }: Diagnostic): boolean => {
    if (address !== undefined || host === undefined) return false;
    const key = JSON.stringify([severity, summary, detail, host]);
    const reported = ofHosts.has(key);
    ofHosts.add(key);
    return reported;
  };

  return {
    diagnostics,
    other,
    get outputs() {
      return outputs;
    },
    get dumped() {
      return dumped;
    },
    add(line) {
      const json = tryParse(line);
      const type = textAt(json, "type");
      if (textAt(json, "@message") === stateDump) {
        dumped = objectAt(json, "state");
        return;
      }
      if (json === undefined || type === undefined) {
        other.push(line);
        return;
      }
      if (type === "diagnostic") {
        const diagnostic = read(objectAt(json, "diagnostic"));
        if (isNoNews(diagnostic) || wasReportedOfHost(diagnostic)) return;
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
function actingOf(action: string | undefined): Acting | undefined {
  return action === "create" || action === "update" || action === "delete" ? action : undefined;
}

/**
 * Checks whether an engine diagnostic is redundant. Development overrides and interrupts are the user's own actions,
 * and Conn3x already reports that a plan is partial.
 */
const isNoNews = ({ severity, summary }: Diagnostic): boolean =>
  severity === "warning" ? oldNews.has(summary) : summary === "execution halted";

const oldNews: ReadonlySet<string> = new Set([
  "Provider development overrides are in effect",
  "Resource targeting is in effect",
  "Applied changes may be incomplete",
  // The plan already shows this for each affected instance.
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
