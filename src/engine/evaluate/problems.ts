/**
 * @module Collects diagnostics without duplicates: a faulty expression fails in the same way for every host.
 */

import type { Diagnostic, Report } from "../../diagnostics/diagnostic.ts";
import { sameOn } from "../../diagnostics/diagnostic.ts";
import { formatPath } from "../../values/path.ts";
import { compareText } from "../../values/set-order.ts";
import { failingOn, mistakeKey } from "./failing-hosts.ts";

interface Found {
  /** On the first of the hosts by name: hosts answer in any order. */
  diagnostic: Diagnostic;
  readonly otherHosts: Set<string>;
}

/** An error in an expression that is evaluated for each host. */
interface Mistake {
  readonly first: Diagnostic;
  readonly failing: Set<string>;
  readonly evaluated: ReadonlySet<string>;
  /** Whether it reads differently on some host. */
  varies: boolean;
}

/**
 * Two are the same when they say the same about the same location, on whatever hosts, or the same about the same host,
 * for whatever instances.
 */
export class Problems {
  readonly #found: Found[] = [];
  readonly #byLocation = new Map<string, Found>();
  readonly #byHost = new Map<string, Found>();
  readonly #mistakes = new Map<string, Mistake>();
  /** For which hosts each block was evaluated. */
  readonly #evaluated = new Map<object, Set<string>>();
  #failed = false;

  /** All that was reported, in order, without repetitions. What is the same on several hosts says so. */
  get all(): readonly Diagnostic[] {
    return this.#found.map(({ diagnostic, otherHosts }) =>
      otherHosts.size === 0
        ? this.#namingHosts(diagnostic)
        : {
            ...diagnostic,
            detail: sameOn(diagnostic.detail, [...otherHosts].sort(compareText)),
          },
    );
  }

  #namingHosts(diagnostic: Diagnostic): Diagnostic {
    const mistake = this.#mistakes.get(mistakeKey(diagnostic));
    if (mistake?.first !== diagnostic) return diagnostic;
    const { failing, evaluated, varies } = mistake;
    return varies || failing.size < evaluated.size ? failingOn(diagnostic, failing) : diagnostic;
  }

  /**
   * Notes that a block is evaluated for a host.
   *
   * @returns reports an error in one of its expressions: once, with the hosts, unless it fails alike on all of them
   */
  evaluating(block: object, host: string): Report {
    const evaluated = this.#evaluated.get(block) ?? new Set<string>();
    this.#evaluated.set(block, evaluated.add(host));
    return (error) => {
      const key = mistakeKey(error);
      const mistake = this.#mistakes.get(key) ?? {
        first: error,
        failing: new Set(),
        evaluated,
        varies: false,
      };
      this.#mistakes.set(key, mistake);
      const isNewHost = !mistake.failing.has(host);
      // All that the first host has to say is reported; the others are named.
      if (mistake.failing.add(host).size === 1) this.report(error);
      else if (isNewHost) mistake.varies ||= error.detail !== mistake.first.detail;
    };
  }

  /** Whether one of them is an error. */
  get failed(): boolean {
    return this.#failed;
  }

  /** @returns whether it is new */
  report(diagnostic: Diagnostic): boolean {
    this.#failed ||= diagnostic.severity === "error";
    const location = locationKey(diagnostic);
    const atLocation = this.#byLocation.get(location);
    if (atLocation !== undefined) {
      noteHost(atLocation, diagnostic);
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

  /** @returns whether none of them is an error */
  reportAll(diagnostics: readonly Diagnostic[]): boolean {
    for (const diagnostic of diagnostics) this.report(diagnostic);
    return diagnostics.every(({ severity }) => severity !== "error");
  }
}

/** Another host that has the same. */
function noteHost(found: Found, diagnostic: Diagnostic): void {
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

/** Without a range the instance is the location. */
function locationKey({ severity, summary, detail, range, attribute, address, host }: Diagnostic): string {
  const location =
    range === undefined
      ? [address, host, attribute === undefined ? "" : formatPath(attribute)]
      : [range.file.name, range.start, range.end];
  return JSON.stringify([severity, summary, detail, ...location]);
}

/** Undefined for what is not about a host as a whole. */
const hostKey = ({ severity, summary, detail, attribute, host }: Diagnostic): string | undefined =>
  host === undefined || attribute !== undefined
    ? undefined
    : JSON.stringify([severity, summary, detail, host]);
