/**
 * @module Monitors a plug-in for crashes, timeouts and unexpected output. The first failure stops the plug-in and fails
 * all pending and future calls. A plug-in is never restarted within a run.
 */
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { PluginChildProcess } from "./child-process.ts";
import type { PluginLaunchOptions } from "./launch-options.ts";
import { type PluginError, pluginError, protocolError } from "./plugin-error.ts";

export class PluginSupervisor {
  readonly #launch: PluginLaunchOptions;
  readonly #child: PluginChildProcess;
  readonly #waiting = new Set<{ readonly during: string; readonly reject: (error: PluginError) => void }>();
  #fault: PluginError | undefined;
  #hasStarted = false;
  /** Whether the plug-in has received data from the configuration or a host, which may include secrets. */
  hasReceivedValues = false;

  constructor(launch: PluginLaunchOptions, child: PluginChildProcess) {
    this.#launch = launch;
    this.#child = child;
    void child.ended.then((how) => {
      // Add a hint for startup failures. If the binary is for another CPU architecture, execvp(3) runs it as a shell
      // script, which fails with a misleading syntax error.
      const advice = this.#hasStarted
        ? ""
        : ` Check that it is built for ${process.platform} on ${process.arch} and that its dependencies are installed.`;
      const detail = `${launch.path} ${how} ${this.#when()}.${advice}${this.formatOutput(child.output())}`;
      this.#fail(pluginError(launch.name, "crashed", detail));
    });
  }

  /** Records that the handshake is complete. Any further data on standard output is a protocol violation. */
  markStarted(): void {
    this.#hasStarted = true;
    void this.#child.strayOutput.then(() => {
      const detail = `The plug-in wrote to standard output ${this.#when()}. Plug-ins must write logs to standard error.`;
      this.#fail(protocolError(this.#launch.name, detail + this.formatOutput(this.#child.output())));
    });
  }

  /**
   * Runs an operation that depends on the plug-in, subject to the plug-in's timeout.
   *
   * @param during the name of the method, or `startup`, for error messages
   * @throws PluginError if the plug-in has already failed or fails before the operation completes
   */
  watch<T>(during: string, work: () => Promise<T>): Promise<T> {
    if (this.#fault !== undefined) return Promise.reject(this.#fault);
    const { name, timeout } = this.#launch;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        const detail = `The plug-in was stopped after ${timeout} s without a response during ${during}. If it needs more time, raise its "timeout" in conn3x.json.`;
        this.#fail(pluginError(name, "did not respond", detail + this.formatOutput(this.#child.output())));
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

  /**
   * Formats plug-in output for the end of an error message. The output is hidden if it may contain secrets, because
   * stack traces and exceptions often include values.
   */
  formatOutput(text: string): string {
    if (text.trim() === "") return "";
    if (this.hasReceivedValues && !this.#launch.showsOutput)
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
