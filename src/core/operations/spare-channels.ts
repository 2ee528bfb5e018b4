/** @module Opens the channels of operations while the requests that precede them are still running. */
import type { SpareChannel } from "../../host/ssh/index.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import type { HostWriter } from "./host-writer.ts";

/** Opens the channel of the first operation, if it needs one. A later operation must see the effects of the first. */
export function prepareChannel(writer: HostWriter, [first]: readonly Operation[]): SpareChannel | undefined {
  if (first === undefined || !needsOwnChannel(first)) return undefined;
  return writer.prepareChannel?.(first.do !== "command");
}

function needsOwnChannel(operation: Operation): boolean {
  if (operation.do === "put") return operation.validate !== undefined && !operation.isValidationBuiltIn;
  if (operation.do === "script") return operation.dedicatedChannel && !operation.isContained;
  return operation.do === "command";
}

/** Returns a writer whose first request on a separate channel uses `spare`. */
export const withSpareChannel = (writer: HostWriter, spare: SpareChannel | undefined): HostWriter =>
  spare === undefined
    ? writer
    : {
        ...writer,
        run: (request) => writer.run({ ...request, spare }),
        put: (request) => writer.put({ ...request, spare }),
      };

/** The channels for the checks and the action of a handler. */
export type HandlerChannels = ReturnType<typeof prepareHandlerChannels>;

export function prepareHandlerChannels(
  writer: HostWriter,
  checks: readonly Operation[],
  run: readonly Operation[],
) {
  const check = prepareChannel(writer, checks);
  // A user's command may depend on a side effect that a check has on the login.
  const action = checks.length === 0 || run[0]?.do === "script" ? prepareChannel(writer, run) : undefined;
  const close = (): void => {
    check?.close();
    action?.close();
  };
  return { check, action, close };
}
