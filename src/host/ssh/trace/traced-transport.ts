/** @module Wraps an SSH transport so that connection attempts, disconnects and new channels are logged. */
import { describeErrorLocation } from "../../../diagnostics/internal-error.ts";
import { HostError } from "../host-error.ts";
import { ChannelRefusedError, type Connection, type Transport } from "../transport/transport.ts";
import { type HostEventReporter, hostLogName } from "./host-event.ts";

export const tracedTransport = (transport: Transport, report: HostEventReporter): Transport => ({
  async connect(login, signal) {
    const { address, port, user, become, becomeUser, becomeMethod } = login;
    const host = hostLogName(login);
    const began = performance.now();
    const becomes = become ? { becomes: `${becomeUser} with ${becomeMethod}` } : {};
    report({ host, kind: "connecting", address, port, user, ...becomes });
    try {
      const connection = await transport.connect(login, signal);
      report({ host, kind: "connected", milliseconds: performance.now() - began });
      connection.ended.then((error) =>
        report({ host, kind: "disconnected", ...(error && { error: error.message }) }),
      );
      return tracedConnection(connection, host, report);
    } catch (error) {
      const milliseconds = performance.now() - began;
      report({ host, kind: "not_connected", milliseconds, error: describeError(error) });
      throw error;
    }
  },
});

const tracedConnection = (connection: Connection, host: string, report: HostEventReporter): Connection => ({
  ...connection,
  async open(command, events, terminal) {
    const began = performance.now();
    const opened = (error?: string): void =>
      report({
        host,
        kind: "channel",
        command,
        milliseconds: performance.now() - began,
        ...(error === undefined ? {} : { error }),
      });
    try {
      const channel = await connection.open(command, events, terminal);
      opened();
      return channel;
    } catch (error) {
      opened(describeError(error));
      throw error;
    }
  },
});

/** Formats an error for the log, including the suggested fix if there is one. */
export function describeError(error: unknown): string {
  if (error instanceof ChannelRefusedError) return error.message;
  if (!(error instanceof HostError)) return describeErrorLocation(error);
  return error.advice === "" ? error.message : `${error.message}\n${error.advice}`;
}
