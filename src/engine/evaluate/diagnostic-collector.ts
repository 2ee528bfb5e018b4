/**
 * @module Collects diagnostics and removes duplicates, which are common because an invalid expression fails in the same
 * way for every host.
 */

import type { Diagnostic, DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { appendAffectedHosts } from "../../diagnostics/diagnostic.ts";
import { formatPath } from "../../values/path.ts";
import { compareText } from "../../values/set-order.ts";
import { appendFailingHosts, expressionErrorKey } from "./add-hosts-to-errors.ts";

interface CollectedDiagnostic {
  /**
   * The diagnostic from the host whose name sorts first. Choosing by name keeps the output stable, since hosts can
   * respond in any order.
   */
  diagnostic: Diagnostic;
  readonly otherHosts: Set<string>;
}

/** An error in an expression that is evaluated once per host. */
interface ExpressionError {
  readonly first: Diagnostic;
  readonly failing: Set<string>;
  readonly evaluated: ReadonlySet<string>;
  /** Whether the error's detail differs between hosts. */
  varies: boolean;
}

/**
 * A deduplicated collection of diagnostics. A message is reported only once per source location, even if it occurs on
 * several hosts. It is also reported only once per host, even if it affects several instances.
 */
export class DiagnosticCollector {
  readonly #found: CollectedDiagnostic[] = [];
  readonly #byLocation = new Map<string, CollectedDiagnostic>();
  readonly #byHost = new Map<string, CollectedDiagnostic>();
  readonly #mistakes = new Map<string, ExpressionError>();
  /** Maps each configuration block to the names of the hosts that it has been evaluated for. */
  readonly #evaluated = new Map<object, Set<string>>();
  #failed = false;

  /** The hosts that have caused an error, as opposed to the configuration. See `blameHost`. */
  readonly failedHosts = new Set<string>();

  /**
   * The unique diagnostics in the order in which they were reported. A diagnostic that occurred on several hosts lists
   * those hosts.
   */
  get all(): readonly Diagnostic[] {
    return this.#found.map(({ diagnostic, otherHosts }) =>
      otherHosts.size === 0
        ? this.#addFailingHosts(diagnostic)
        : {
            ...diagnostic,
            detail: appendAffectedHosts(diagnostic.detail, [...otherHosts].sort(compareText)),
          },
    );
  }

  #addFailingHosts(diagnostic: Diagnostic): Diagnostic {
    const mistake = this.#mistakes.get(expressionErrorKey(diagnostic));
    if (mistake?.first !== diagnostic) return diagnostic;
    const { failing, evaluated, varies } = mistake;
    return varies || failing.size < evaluated.size ? appendFailingHosts(diagnostic, failing) : diagnostic;
  }

  /**
   * Records that a configuration block is being evaluated for a host.
   *
   * @returns a callback for reporting errors in the block's expressions. Each error is reported once, with a list of
   *   the affected hosts. The list is omitted if all hosts have the same error.
   */
  evaluating(block: object, host: string): DiagnosticCallback {
    const evaluated = this.#evaluated.getOrInsertComputed(block, () => new Set());
    evaluated.add(host);
    return (error) => {
      const key = expressionErrorKey(error);
      const mistake = this.#mistakes.getOrInsertComputed(key, () => ({
        first: error,
        failing: new Set(),
        evaluated,
        varies: false,
      }));
      const isNewHost = !mistake.failing.has(host);
      // Only the errors of the first failing host are reported in full. Later hosts are listed by name.
      if (mistake.failing.add(host).size === 1) this.report(error);
      else if (isNewHost) mistake.varies ||= error.detail !== mistake.first.detail;
    };
  }

  /** Whether any reported diagnostic is an error. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Adds a diagnostic. Returns false if it duplicates an earlier one. */
  report(diagnostic: Diagnostic): boolean {
    this.#failed ||= diagnostic.severity === "error";
    const location = locationKey(diagnostic);
    const atLocation = this.#byLocation.get(location);
    if (atLocation !== undefined) {
      addAffectedHost(atLocation, diagnostic);
      return false;
    }
    const aboutHost = hostKey(diagnostic);
    if (aboutHost !== undefined && this.#byHost.has(aboutHost)) return false;
    const found = { diagnostic, otherHosts: new Set<string>() };
    this.#found.push(found);
    this.#byLocation.set(location, found);
    if (aboutHost !== undefined) this.#byHost.set(aboutHost, found);
    return true;
  }

  /** Adds an error, and withdraws the warning with which the same problem was reported earlier. */
  escalate(error: Diagnostic): void {
    const warning = this.#byLocation.get(locationKey({ ...error, severity: "warning" }));
    if (warning !== undefined && this.#found.includes(warning))
      this.#found.splice(this.#found.indexOf(warning), 1);
    this.report(error);
  }

  /** Withdraws the matching warnings, except for those that were also reported for another host. */
  withdrawWarnings(matches: (warning: Diagnostic) => boolean): void {
    const withdrawn = this.#found.filter(
      ({ diagnostic, otherHosts }) =>
        diagnostic.severity === "warning" && otherHosts.size === 0 && matches(diagnostic),
    );
    for (const warning of withdrawn) this.#found.splice(this.#found.indexOf(warning), 1);
  }

  /** Adds several diagnostics. Returns true if none of them is an error. */
  reportAll(diagnostics: readonly Diagnostic[]): boolean {
    for (const diagnostic of diagnostics) this.report(diagnostic);
    return diagnostics.every(({ severity }) => severity !== "error");
  }
}

/** Records that an existing diagnostic also occurred on another host. */
function addAffectedHost(found: CollectedDiagnostic, diagnostic: Diagnostic): void {
  const { host } = found.diagnostic;
  if (diagnostic.host === undefined || diagnostic.host === host) return;
  if (host === undefined || compareText(host, diagnostic.host) < 0) {
    found.otherHosts.add(diagnostic.host);
    return;
  }
  found.otherHosts.delete(diagnostic.host);
  found.otherHosts.add(host);
  found.diagnostic = diagnostic;
}

/**
 * Returns the key that identifies duplicate diagnostics at the same location. The location is the source range or, if
 * that is missing, the resource address, host and attribute.
 */
function locationKey({ severity, summary, detail, range, attribute, address, host }: Diagnostic): string {
  const location =
    range === undefined
      ? [address, host, attribute === undefined ? "" : formatPath(attribute)]
      : [range.file.name, range.start, range.end];
  return JSON.stringify([severity, summary, detail, ...location]);
}

/**
 * Returns the key that identifies duplicate diagnostics on the same host. Returns undefined if the diagnostic is not
 * tied to a host or concerns a specific attribute.
 */
const hostKey = ({ severity, summary, detail, attribute, host }: Diagnostic): string | undefined =>
  host === undefined || attribute !== undefined
    ? undefined
    : JSON.stringify([severity, summary, detail, host]);
