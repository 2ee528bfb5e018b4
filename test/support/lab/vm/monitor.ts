/** @module A client for the QEMU Machine Protocol (QMP), which controls a running virtual machine. */
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { LabError } from "../run.ts";

interface Response {
  readonly id?: string;
  readonly return?: { readonly status?: string };
  readonly error?: { readonly desc: string };
}

/**
 * Runs one command on a new connection.
 * @returns the command's result, or undefined if QEMU is not running or exits before it responds
 * @throws LabError if QEMU rejects the command
 */
export function runMonitorCommand(
  socketPath: string,
  execute: string,
  parameters: Readonly<Record<string, unknown>> = {},
): Promise<Response["return"]> {
  return new Promise((resolve, reject) => {
    const socket = connect(socketPath);
    socket.on("close", () => resolve(undefined));
    const lines = createInterface({ input: socket });
    // The interface repeats the errors of the socket, which closes after each of them.
    lines.on("error", () => {});
    lines.on("line", (line) => {
      const response: Response = JSON.parse(line);
      if (response.id !== execute) return;
      if (response.error) reject(new LabError(`QEMU rejected ${execute}: ${response.error.desc}`));
      else resolve(response.return);
      socket.destroy();
    });
    socket.write(JSON.stringify({ execute: "qmp_capabilities" }));
    socket.write(JSON.stringify({ execute, arguments: parameters, id: execute }));
  });
}
