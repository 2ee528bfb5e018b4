/**
 * @module Watches a plug-in while something is expected of it. Its first fault ends it, and fails all that waits or comes later:
 * it is never started again within a run.
 */
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { Child } from "./child.ts";
import type { Launch } from "./launch.ts";
import { type PluginError, pluginError, protocolError } from "./plugin-error.ts";

export class Supervisor {
  readonly #launch: Launch;
  readonly #child: Child;
  readonly #waiting = new Set<{ readonly during: string; readonly reject: (error: PluginError) => void }>();
  #fault: PluginError | undefined;
  #hasStarted = false;
  /** Whether it was sent anything of a configuration or a host. */
  knowsValues = false;

  constructor(launch: Launch, child: Child) {
    this.#launch = launch;
    this.#child = child;
    void child.ended.then((how) => {
      // execvp(3) hands a program for another processor to sh, whose syntax error explains nothing.
      const advice = this.#hasStarted
        ? ""
        : ` Check that it is built for ${process.platform} on ${process.arch} and that its dependencies are installed.`;
      const detail = `${launch.path} ${how} ${this.#when()}.${advice}${this.quote(child.output())}`;
      this.#fail(pluginError(launch.name, "crashed", detail));
    });
  }

  /** After its first line, anything on its standard output is a fault. */
  markStarted(): void {
    this.#hasStarted = true;
    void this.#child.strayOutput.then(() => {
      const detail = `The plug-in wrote to standard output ${this.#when()}. Plug-ins must write logs to standard error.`;
      this.#fail(protocolError(this.#launch.name, detail + this.quote(this.#child.output())));
    });
  }

  /**
   * @param during a method's name, or `startup`
   * @throws PluginError when the plug-in has had a fault, or has one before the work is done
   */
  watch<T>(during: string, work: () => Promise<T>): Promise<T> {
    if (this.#fault !== undefined) return Promise.reject(this.#fault);
    const { name, timeout } = this.#launch;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        const detail = `The plug-in was stopped after ${timeout} s without a response during ${during}. If it needs more time, raise its "timeout" in conn3x.json.`;
        this.#fail(pluginError(name, "did not respond", detail + this.quote(this.#child.output())));
      }, timeout * 1000);
      const settling =
        <V>(settle: (value: V) => void) =>
        (value: V) => {
          clearTimeout(timer);
          this.#waiting.delete(waiter);
          settle(value);
        };
      const waiter = { during, reject: settling<unknown>(reject) };
      this.#waiting.add(waiter);
      work().then(settling<T>(resolve), waiter.reject);
    });
  }

  /** A text of the plug-in for the end of a detail, unless it may hold secrets: traces and exceptions quote values. */
  quote(text: string): string {
    if (text.trim() === "") return "";
    if (this.knowsValues && !this.#launch.showsOutput)
      return " The plug-in's output is hidden because it may contain secrets. Set CONN3X_PLUGIN_OUTPUT=show to display it.";
    return ` Plug-in output:\n${sanitizeText(text.trimEnd()).replace(/^/gm, "  ")}`;
  }

  #when(): string {
    const [oldest] = this.#waiting;
    return oldest === undefined ? "between two calls" : `during ${oldest.during}`;
  }

  #fail(error: PluginError): void {
    this.#fault ??= error;
    for (const { reject } of this.#waiting) reject(this.#fault);
    void this.#child.end();
  }
}
