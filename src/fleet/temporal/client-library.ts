/** @module The parts of the Temporal client that Conn3x uses. This file is a separate bundle, which is loaded on demand. */
export {
  ApplicationFailure,
  Client,
  Connection,
  ScheduleNotFoundError,
  WorkflowNotFoundError,
} from "@temporalio/client";
