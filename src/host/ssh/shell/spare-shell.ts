/**
 * @module Starts the shell of a command while earlier requests are still running, which hides the two round trips of a new
 * channel. The command opens a channel as usual if the shell is no longer usable.
 */
import type { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { SpareChannel } from "../session.ts";
import type { ChannelPool } from "./channel-pool.ts";
import type { ShellEvents } from "./output-marker-reader.ts";
import { openShell, type Shell } from "./shell.ts";
import type { ShellEnvironmentSetup } from "./shell-command-lines.ts";

/** The limit for the output of a shell that has not received a command, such as warnings from sudo. */
const maxIdleBytes = 256 * 1024;

/** A shell without a terminal that waits for one command. */
export class SpareShell implements SpareChannel {
  readonly #environment: ShellEnvironmentSetup;
  readonly #shell: Promise<Shell>;
  readonly #events: ShellEvents;
  #pool: ChannelPool | undefined;
  #state: "idle" | "claimed" | "closed" = "idle";

  constructor(pool: Promise<ChannelPool>, login: SshLoginSettings, environment: ShellEnvironmentSetup) {
    const end = () => this.#discard();
    this.#environment = environment;
    this.#events = { mark: end, maxBytes: () => maxIdleBytes, flooded: end, exited: end, ended: end };
    this.#shell = pool.then(async (channels) => {
      this.#pool = channels;
      if (this.#state === "idle") channels.spares.add(this);
      const shell = await openShell(
        channels.openSpare,
        login,
        { environment, terminal: false },
        this.#events,
      );
      // This sends the setup script, without which the start would time out.
      shell.write("");
      // A command reports a refusal of sudo through `up`, so that it is not attempted twice.
      shell.up.catch((error: HostError) => error.code === "become_refused" || end());
      return shell;
    });
    this.#shell.catch(end);
  }

  close(): void {
    if (this.#state === "idle") this.#discard();
  }

  /**
   * Hands the shell to a command, whose `events` replace those of the idle shell.
   * @param pool the current connection. A shell from before a new login may have outdated groups.
   * @returns undefined if the command needs a new channel
   */
  async claim(
    pool: ChannelPool,
    environment: ShellEnvironmentSetup,
    events: ShellEvents,
  ): Promise<Shell | undefined> {
    if (pool !== this.#pool || environment !== this.#environment) this.close();
    if (this.#state !== "idle") return undefined;
    this.#state = "claimed";
    pool.spares.delete(this);
    const shell = await this.#shell.catch(() => undefined);
    if (this.#state !== "claimed") return undefined;
    Object.assign(this.#events, events);
    return shell;
  }

  #discard(): void {
    this.#state = "closed";
    this.#pool?.spares.delete(this);
    this.#shell.then(
      (shell) => shell.close(),
      () => undefined,
    );
  }
}
